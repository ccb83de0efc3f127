package braid.directory.transport;

import braid.directory.transport.AddressBook.Entry;
import braid.port.Clock;
import braid.port.thread.Threads;
import java.io.DataInput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/// JGroups' TCP, which listens at several addresses and reaches each node by any of its own.
///
/// **A silent path.** Nodes with a choice of paths send each other a keepalive when they have
/// nothing else to send. After [#SILENCE_NANOS] without a byte, another connection is made, by
/// other addresses first. If that succeeds while the old one is still silent, it takes its place,
/// well before JGroups would suspect the node; JGroups repeats what was lost. A node that hangs or
/// is gone completes no handshake, and is left to JGroups' failure detection.
///
/// **No path.** Messages go through a third node meanwhile ([MessageRelay]).
///
/// A keepalive is a message that begins with `ff ff`, which is no version of JGroups. The sender's
/// line of the [AddressBook] follows when its addresses have changed.
///
/// **Thread**: any.
public final class MultipathTransport extends TCP {
  private static final long TICK_NANOS = 200_000_000;

  /// A connection is written to at least every two ticks, which is a tick less than the silence
  /// that nodes of all releases allow.
  private static final long KEEPALIVE_NANOS = TICK_NANOS;

  private static final long SILENCE_NANOS = 3 * TICK_NANOS;
  private static final long REPLACING_NANOS = 10 * TICK_NANOS;
  private static final long ANNOUNCE_NANOS = 15 * TICK_NANOS;

  /// How many nodes [#findNeighbours] dials at a time.
  private static final int NEIGHBOURS_TRIED = 3;

  private static final byte MARK = (byte) 0xff;
  private static final int MARK_BYTES = 2;

  /// The connection that JGroups is to get when it asks for a new socket.
  private static final ScopedValue<PathSocket> PREPARED = ScopedValue.newInstance();

  /// This node and its host.
  ///
  /// @param identity  `bind` of the directory; the host need not have this address
  /// @param listening the addresses to listen at; asked five times a second
  /// @param routed    whether it is worth trying this address of another node
  /// @param tls       the present certificates
  /// @param book      file for the addresses of other nodes; null for none
  /// @param sockets   makes unconnected sockets
  public record Settings(
      String node,
      InetSocketAddress identity,
      Supplier<List<InetAddress>> listening,
      Predicate<InetAddress> routed,
      Supplier<SSLContext> tls,
      @Nullable Path book,
      Supplier<Socket> sockets) {}

  private final Settings settings;
  private final AddressBook book;
  private final PathHandshake handshake;
  private final PathListener listener;
  private final DuplicateCheck duplicates;
  private final MessageRelay relay = new MessageRelay(new Neighbours());

  /// The connections that JGroups has, to nodes that told their addresses.
  private final Set<PathSocket> watched = ConcurrentHashMap.newKeySet();

  /// Attempts under way; each ends with the address under which JGroups has the connection.
  private final Map<Address, CompletableFuture<Optional<Address>>> dialing =
      new ConcurrentHashMap<>();

  /// Identities of the nodes that were found at configured addresses which are not theirs.
  private final Map<Address, Address> identities = new ConcurrentHashMap<>();

  /// Nodes to which a second connection was made, with the time of that. Either end may then close
  /// the old one, or one of two new ones, which is no reason to suspect the node.
  private final Map<Address, Long> replacing = new ConcurrentHashMap<>();

  private @Nullable Future<?> ticks;
  private volatile long tickedAt = Clock.SYSTEM.nanos();
  private long redialAt = tickedAt;
  private long announceAt = tickedAt;

  /// A transport that does not listen yet.
  public MultipathTransport(Settings settings) throws IOException {
    this.settings = settings;
    this.book = new AddressBook(settings.book());
    this.listener = new PathListener(settings.identity(), settings.listening(), this::greet);
    this.duplicates = new DuplicateCheck(Clock.SYSTEM, this::own, watched);
    this.handshake =
        new PathHandshake(settings.tls(), this::own, book, duplicates, this::dialledBy);
    // The number of the protocol that it replaces, so that the messages are the same.
    setId(ClassConfigurator.getProtocolId(TCP.class));
    setExternalAddr(settings.identity().getAddress());
    setSocketFactory(new Sockets());
  }

  /// Sets what gets each socket after its TLS handshake, and may close it at any time.
  public MultipathTransport onHandshake(Consumer<SSLSocket> listener) {
    handshake.secured = listener;
    return this;
  }

  /// Sets what is told of two machines with one identity, on any thread: again and again while the
  /// second one runs, but once only if this is the second.
  public void onDuplicate(Consumer<Duplicate> listener) {
    duplicates.listener = listener;
  }

  /// The identities of the nodes to which a connection works.
  public List<Address> neighbours() {
    return new Neighbours().all();
  }

  private Entry own() {
    return new Entry(settings.node(), settings.identity(), listener.addresses());
  }

  @Override
  public void start() throws Exception {
    super.start();
    ticks = timer.scheduleWithFixedDelay(this::tick, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
  }

  @Override
  public void stop() {
    if (ticks != null) {
      ticks.cancel(false);
    }
    super.stop();
    Util.close(listener);
  }

  @Override
  public void destroy() {
    book.close();
    super.destroy();
  }

  /// Counts attempts too: the search for the voters goes on while a node may still answer.
  @Override
  public int getOpenConnections() {
    return super.getOpenConnections() + dialing.size();
  }

  @Override
  public void send(Address dest, byte[] data, int offset, int length) throws Exception {
    if (srv == null || !srv.running()) {
      return;
    }
    Address to = identities.getOrDefault(dest, dest);
    boolean connected = to.equals(srv.localAddress()) || srv.connectionEstablishedTo(to);
    if (connected && !hasSilentConnectionTo(to)) {
      super.send(to, data, offset, length);
      return;
    }
    Address node = identityAt(to);
    if (relay.sendByRoute(node, data, offset, length)) {
      return;
    }
    Optional<Address> direct = connected ? Optional.of(to) : connect(dest, null);
    if ((connected || direct.isEmpty()) && !relay.sendByAny(node, data, offset, length)) {
      findNeighbours(node);
    }
    Address peer = direct.orElseThrow(() -> new ConnectException("no path to " + dest));
    super.send(peer, data, offset, length);
  }

  private Address identityAt(Address dest) {
    return book.find(socketAddress(dest))
        .<Address>map(entry -> new IpAddress(entry.identity()))
        .orElse(dest);
  }

  /// Dials a few known nodes. JGroups looks for the voters only, who may be out of reach.
  private void findNeighbours(Address except) {
    List<Entry> known = new ArrayList<>(book.newest(Integer.MAX_VALUE));
    Collections.shuffle(known);
    known.stream()
        .<Address>map(entry -> new IpAddress(entry.identity()))
        .filter(node -> !node.equals(except))
        .limit(NEIGHBOURS_TRIED)
        .forEach(this::connectLater);
  }

  /// A node may be configured to look for this one at any of its addresses.
  @Override
  public boolean unicastDestMismatch(Address dest) {
    boolean ours = dest instanceof IpAddress at && listener.addresses().contains(at.getIpAddress());
    return !ours && super.unicastDestMismatch(dest);
  }

  // Making connections

  /// Connects, or waits for the attempt that is under way.
  ///
  /// @param silent the connection to be replaced; null when there is none
  private Optional<Address> connect(Address dest, @Nullable PathSocket silent) {
    CompletableFuture<Optional<Address>> mine = new CompletableFuture<>();
    CompletableFuture<Optional<Address>> other = dialing.putIfAbsent(dest, mine);
    if (other != null) {
      return other.join();
    }
    Optional<Address> connected = Optional.empty();
    try {
      connected = Optional.of(adopt(dest, race(socketAddress(dest), silent), silent));
    } catch (Exception e) {
      log.debug("%s: no connection to %s: %s", local_addr, dest, e);
    } finally {
      dialing.remove(dest);
      mine.complete(connected);
    }
    return connected;
  }

  private void connectLater(Address node) {
    if (!dialing.containsKey(node) && !srv.connectionEstablishedTo(node)) {
      Threads.task("braid-directory-dial", () -> connect(node, null));
    }
  }

  private static InetSocketAddress socketAddress(Address address) {
    IpAddress ip = (IpAddress) address;
    return new InetSocketAddress(ip.getIpAddress(), ip.getPort());
  }

  private PathSocket race(InetSocketAddress dest, @Nullable PathSocket silent) throws IOException {
    Optional<Entry> known = book.find(dest);
    Stream<InetAddress> further =
        known.stream().flatMap(entry -> entry.addresses().stream()).filter(settings.routed());
    List<InetAddress> addresses =
        Stream.concat(Stream.of(dest.getAddress()), further)
            .distinct()
            .sorted(
                Comparator.comparing(
                        (InetAddress at) -> silent != null && at.equals(silent.getInetAddress()))
                    .thenComparing(settings.routed().negate()::test))
            .toList();
    return PathRace.first(
        addresses,
        address -> {
          PathSocket made = dial(new InetSocketAddress(address, dest.getPort()));
          Optional<InetSocketAddress> found = Optional.ofNullable(made.peer).map(Entry::identity);
          if (!address.equals(dest.getAddress()) && !found.equals(known.map(Entry::identity))) {
            made.close();
            throw new ConnectException("another node is at " + address);
          }
          return made;
        });
  }

  private PathSocket dial(InetSocketAddress at) throws IOException {
    Socket plain = settings.sockets().get();
    try {
      plain.connect(at, sock_conn_timeout);
      return handshake.exchange(plain, handshake.secure(plain, true));
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /// Gives a new connection to JGroups, unless that has one that works by now.
  private Address adopt(Address dest, PathSocket made, @Nullable PathSocket silent)
      throws Exception {
    Entry peer = made.peer;
    Address to = peer == null ? dest : new IpAddress(peer.identity());
    identities.compute(dest, (_, _) -> to.equals(dest) ? null : to);
    boolean replaces = silent != null && isSilent(silent, Clock.SYSTEM.nanos());
    if (silent != null && replaces) {
      retire(silent);
    }
    boolean used = false;
    try {
      if (srv.running() && !to.equals(srv.localAddress()) && !srv.connectionEstablishedTo(to)) {
        PathHandshake.choose(made, replaces);
        Connection connection = ScopedValue.where(PREPARED, made).call(() -> srv.getConnection(to));
        used = made.getLocalSocketAddress().equals(socketAddress(connection.localAddress()));
      }
    } finally {
      if (used) {
        watch(made);
      } else {
        made.close();
      }
    }
    return to;
  }

  // Accepting connections

  private Optional<PathSocket> greet(Socket plain) {
    try {
      SSLSocket secure;
      try {
        secure = handshake.secure(plain, false);
      } catch (IOException e) {
        return Optional.of(PathSocket.failed(plain, e));
      }
      PathSocket made = handshake.exchange(plain, secure);
      if (PathHandshake.chosen(made)) {
        retireOlder(made);
      }
      watch(made);
      return Optional.of(made);
    } catch (IOException e) {
      // A node of the cluster has chosen another path, or finds this one bad.
      log.debug("%s: connection from %s not used: %s", local_addr, plain, e);
      Util.close(plain);
      return Optional.empty();
    }
  }

  /// The other node may close its old connection as soon as it has our answer on the new one.
  private void dialledBy(Entry peer) {
    Address node = new IpAddress(peer.identity());
    if (watched.stream().anyMatch(old -> !old.isClosed() && identity(old).equals(node))) {
      replacing.put(node, Clock.SYSTEM.nanos());
    }
  }

  /// JGroups would refuse the new connection for the old one. A young one stays: both nodes have
  /// replaced theirs at the same moment, and JGroups picks the same of the two on both.
  private void retireOlder(PathSocket made) {
    for (PathSocket old : watched) {
      if (identity(old).equals(identity(made)) && made.madeAt() - old.madeAt() >= SILENCE_NANOS) {
        retire(old);
      }
    }
  }

  // Watching connections

  private void watch(PathSocket socket) {
    if (socket.peer != null) {
      socket.readAt = Clock.SYSTEM.nanos();
      watched.add(socket);
      if (duplicates.yielded()) {
        socket.close(); // its handshake was under way
      }
    }
  }

  private static Address identity(PathSocket socket) {
    return new IpAddress(Objects.requireNonNull(socket.peer).identity());
  }

  private static boolean isSilent(PathSocket socket, long now) {
    return now - socket.readAt >= SILENCE_NANOS;
  }

  /// Only then are keepalives sent, so that silence is a fault.
  private boolean hasChoice(PathSocket socket) {
    Entry peer = socket.peer;
    return listener.addresses().size() > 1 || (peer != null && peer.addresses().size() > 1);
  }

  private boolean hasFailed(PathSocket socket, long now) {
    return isSilent(socket, now) && hasChoice(socket);
  }

  private boolean hasSilentConnectionTo(Address node) {
    long now = Clock.SYSTEM.nanos();
    return watched.stream().anyMatch(each -> hasFailed(each, now) && identity(each).equals(node));
  }

  private void retire(PathSocket socket) {
    if (watched.remove(socket) && !socket.isClosed()) {
      replacing.put(identity(socket), Clock.SYSTEM.nanos());
      socket.close();
      srv.forAllConnections((node, connection) -> {
        if (connection.isClosed()) {
          srv.removeConnectionIfPresent(node, connection);
        }
      });
    }
  }

  @Override
  public void connectionClosed(Connection connection) {
    Address node = connection.peerAddress();
    if (!replacing.containsKey(node) && !relay.relayed().contains(node)) {
      super.connectionClosed(connection);
    }
  }

  private void tick() {
    long now = Clock.SYSTEM.nanos();
    boolean stalled = now - tickedAt > 2 * TICK_NANOS; // then our readers did not run either
    tickedAt = now;
    listener.follow();
    Entry own = own();
    watched.removeIf(PathSocket::isClosed);
    replacing.values().removeIf(since -> now - since > REPLACING_NANOS);
    boolean moved = !own.addresses().contains(own.identity().getAddress());
    if (now - announceAt >= 0 && (moved || duplicates.yielded())) {
      // The others may know no address that this host still has.
      announceAt = now + ANNOUNCE_NANOS;
      findNeighbours(new IpAddress(own.identity()));
      if (moved) {
        Threads.task("braid-directory-dial", this::callOwnIdentity);
      }
    }
    Set<Address> relayed = relay.relayed();
    if (now - redialAt >= 0) {
      redialAt = now + SILENCE_NANOS;
      relayed.forEach(this::connectLater);
    }
    for (PathSocket socket : watched) {
      boolean choice = hasChoice(socket);
      boolean news = !own.equals(socket.told);
      if ((news || (choice && now - socket.writtenAt >= KEEPALIVE_NANOS))
          && socket.writing.compareAndSet(false, true)) {
        Threads.task("braid-directory-keepalive", () -> keepalive(socket, own));
      }
      if (choice && !stalled && isSilent(socket, now) && now >= socket.retryAt) {
        socket.retryAt = now + SILENCE_NANOS;
        Threads.task("braid-directory-dial", () -> connect(identity(socket), socket));
      }
    }
  }

  /// If this host's disk is a copy, the original answers there, and the handshake finds that out.
  private void callOwnIdentity() {
    try {
      dial(settings.identity()).close();
    } catch (IOException e) {
      log.debug("%s: no node at its configured address: %s", local_addr, e);
    }
  }

  private void keepalive(PathSocket socket, Entry own) {
    String text = " ".repeat(MARK_BYTES) + (own.equals(socket.told) ? "" : own.line());
    byte[] message = text.getBytes(StandardCharsets.UTF_8);
    message[0] = MARK;
    message[1] = MARK;
    try {
      if (!socket.isClosed()) {
        srv.send(identity(socket), message, 0, message.length);
        socket.told = own;
      }
    } catch (Exception e) {
      log.debug("%s: no keepalive to %s: %s", local_addr, socket, e);
    } finally {
      socket.writing.set(false);
    }
  }

  @Override
  public void receive(Address sender, DataInput in, int length) throws Exception {
    byte[] message = new byte[length]; // limited by max_length
    in.readFully(message);
    if (relay.receive(sender, message)) {
      return;
    }
    if (length < MARK_BYTES || message[0] != MARK || message[1] != MARK) {
      receive(sender, message, 0, length);
    } else if (length > MARK_BYTES) {
      Entry entry =
          Entry.parse(new String(message, MARK_BYTES, length - MARK_BYTES, StandardCharsets.UTF_8));
      for (PathSocket socket : watched) {
        Entry before = socket.peer;
        if (before != null
            && identity(socket).equals(sender)
            && before.identity().equals(entry.identity())
            && before.node().equals(entry.node())) {
          socket.peer = entry;
          book.learn(entry, List.of());
        }
      }
    }
  }

  private final class Neighbours implements MessageRelay.Neighbours {
    @Override
    public List<Address> all() {
      long now = Clock.SYSTEM.nanos();
      return watched.stream()
          .filter(socket -> !socket.isClosed() && !hasFailed(socket, now))
          .map(MultipathTransport::identity)
          .distinct()
          .toList();
    }

    @Override
    public void send(Address neighbour, byte[] message) {
      try {
        srv.send(neighbour, message, 0, message.length);
      } catch (Exception e) {
        log.debug("%s: nothing relayed to %s: %s", local_addr, neighbour, e);
      }
    }

    @Override
    public void deliver(Address sender, byte[] message, int offset) {
      receive(sender, message, offset, message.length - offset);
    }
  }

  private final class Sockets extends DefaultSocketFactory {
    @Override
    public Socket createSocket(String service) throws IOException {
      return PREPARED.orElseThrow(() -> new ConnectException("the connection has just ended"));
    }

    @Override
    public ServerSocket createServerSocket(String service) {
      return listener;
    }
  }
}
