package braid.fabric;

import braid.pki.NodeIdentity;
import braid.pki.Revocations;
import braid.pki.SubjectNames;
import braid.port.thread.Threads;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Netty's side of the fabric: listens, dials, sets up TLS, and hands connections over.
///
/// **Thread**: [#dial] the worker's, the rest any; the [Landing] is called on I/O threads.
final class Sockets implements AutoCloseable {
  /// Gets the connections.
  interface Landing {
    /// The port's attempt succeeded.
    void dialed(PathDialer.Outcome port, Connection connection);

    /// The port's attempt failed.
    void failed(PathDialer.Outcome port, CloseReason why);

    /// A node connected, and TLS has proven its names.
    void accepted(Connection connection);

    /// Runs `answer` if a session of this number is established ([Lifeline]).
    void lifeline(long session, Runnable answer);

    /// A peer connected, but failed before that.
    void refused(String host, CloseReason why);
  }

  /// Connections whose TLS handshake is under way; more are closed at once.
  private static final int HANDSHAKES_MAX = 128;

  /// Bytes that the kernel queues beyond what is in flight: on a slow network, a continuity check
  /// waits behind them.
  private static final long UNSENT_MAX = 128 << 10;

  /// The same with an I/O thread, whose channel holds further bytes that CoDel cannot see.
  private static final long UNSENT_MAX_WITH_THREAD = 32 << 10;

  /// Bytes asked of the socket at a time; Netty adapts between the two.
  private static final int READ_MIN = 2 << 10;

  private static final int READ_MAX = 2 * SocketPump.PIECE;

  /// How long a closing connection waits for its last bytes to leave.
  private static final long CLOSE_NOTIFY_MILLIS = 200;

  private static final long CLOSE_SECONDS = 1;

  /// The peer's certificate; a channel that the worker has taken over has no TLS handler to ask.
  private static final AttributeKey<X509Certificate> PEER = AttributeKey.valueOf("braid.peer");

  private final FabricSettings settings;
  private final Runnable wakeWorker;
  private final Landing landing;
  private final Transport transport;
  private final RingPool memory;
  private final @Nullable MemoryLinks links;
  private final @Nullable SocketHandover handover;
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final AtomicInteger handshakes = new AtomicInteger();

  /// Checks certificates, which takes milliseconds: frames of other sessions do not wait for that.
  private final ThreadPoolExecutor judges =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Threads.factory("braid-handshake"));

  private volatile Tls tls;
  private volatile Predicate<InetAddress> paced = _ -> false;
  private volatile Revocations revocations = Revocations.NONE;
  private final Listeners listeners;

  /// @param links through shared memory, null when there is none
  /// @param workers there are several, so that no processor is left for I/O threads
  /// @throws braid.pki.PkiException naming the file that cannot be used
  /// @throws FabricException for a transport that cannot be used
  Sockets(
      FabricSettings settings,
      WorkerSide worker,
      Landing landing,
      @Nullable MemoryLinks links,
      boolean workers) {
    this.settings = settings;
    this.wakeWorker = worker.waiter()::wake;
    this.landing = landing;
    this.tls = Tls.of(settings.tls(), settings.node());
    TransportKind kind =
        Transport.choose(
            settings.transport(),
            SocketHandover.obstacle(worker),
            workers ? 1 : Runtime.getRuntime().availableProcessors());
    this.transport = Transport.open(kind, settings.ioThreads(), settings.ioStart());
    this.memory = new RingPool(settings.window().ringBytes());
    this.links = links;
    this.handover = kind == TransportKind.WORKER ? new SocketHandover(worker, memory) : null;
    this.listeners = new Listeners(server());
    judges.prestartCoreThread(); // started by an I/O thread it would inherit its priority
  }

  TransportKind transport() {
    return transport.kind();
  }

  /// Connections made from now on use this one; those of peers that it refuses are closed.
  void renew(NodeIdentity identity) {
    tls = Tls.of(identity);
    revocations = identity.revocations();
    channels.forEach(this::closeIfRevoked);
  }

  /// See [Fabric#paceFrom].
  void paceFrom(Predicate<InetAddress> ownAddress) {
    paced = ownAddress;
  }

  private void closeIfRevoked(Channel channel) {
    X509Certificate peer = channel.attr(PEER).get();
    if (peer != null && revocations.covers(peer)) {
      ChannelFuture _ = channel.close();
    }
  }

  Listeners listeners() {
    return listeners;
  }

  /// Listens where the settings say.
  void listen() {
    InetSocketAddress at = settings.listen();
    String failure = at == null ? null : listeners.listenAt(List.of(at)).get(at);
    if (failure != null) {
      throw new FabricException(
          "fabric cannot listen at "
              + at
              + ": "
              + failure
              + ". 'listen' of the fabric needs an address of this machine and a free port",
          null);
    }
  }

  private ServerBootstrap server() {
    return new ServerBootstrap()
        .group(transport.group())
        .channel(transport.server())
        .option(ChannelOption.SO_REUSEADDR, true)
        .option(ChannelOption.SO_BACKLOG, HANDSHAKES_MAX)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                accepted(channel);
              }
            });
  }

  private void accepted(Channel channel) {
    if (handshakes.incrementAndGet() > HANDSHAKES_MAX) {
      handshakes.decrementAndGet();
      ChannelFuture _ = channel.close();
      return;
    }
    channels.add(channel);
    Guest guest = new Guest();
    set(channel, tls.server(), guest);
    channel
        .pipeline()
        .addBefore(
            channel.pipeline().context(SocketPump.class).name(),
            null,
            new ShmHandshake.Answering(asked -> guest.answer(channel, asked)))
        .addFirst(
            new Lifeline.Decoder(
                landing::lifeline, settings.keeper(), InstantSource.system(), guest::isLifeline));
  }

  /// Begins an attempt; see [PathDialer].
  void dial(RemoteNic remote, PathDialer.Outcome port) {
    ChannelInitializer<Channel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channels.add(channel);
            set(channel, tls.client(), new Host(remote, port));
          }
        };
    connect(transport.group(), initializer, remote.address())
        .addListener(done -> {
          if (!done.isSuccess()) {
            landing.failed(
                port,
                new CloseReason(
                    FabricEvent.Kind.UNREACHABLE,
                    Refusal.unreachable(remote.address(), done.cause())));
          }
        });
  }

  private ChannelFuture connect(EventLoopGroup group, ChannelHandler handler, SocketAddress to) {
    int patience = (int) TimeUnit.NANOSECONDS.toMillis(settings.timing().handshake());
    return new Bootstrap()
        .group(group)
        .channel(transport.socket())
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, patience)
        .handler(handler)
        .connect(to);
  }

  /// Opens a lifeline beside an established session.
  private void lifeline(long session, Channel beside, Connection connection) {
    SocketPump pump = beside.pipeline().get(SocketPump.class);
    if (pump == null) {
      return; // it has ended already
    }
    Runnable gone = () -> beside.eventLoop().execute(pump::peerGone);
    ChannelFuture laid =
        connect(
            beside.eventLoop(),
            new Lifeline.Near(session, connection::kernel, gone),
            beside.remoteAddress());
    channels.add(laid.channel());
    beside
        .closeFuture()
        .addListener(_ -> {
          ChannelFuture _ = laid.channel().close();
        });
  }

  private void set(Channel channel, SslContext side, SocketPump.Owner owner) {
    // With the JDK's TLS, Netty's newer default makes a new array for each record.
    channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
    channel
        .config()
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(READ_MIN, READ_MIN, READ_MAX));
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    switch (transport.kind()) {
      case IO_URING ->
          channel
              .config()
              .setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, UNSENT_MAX_WITH_THREAD);
      case EPOLL ->
          channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_MAX_WITH_THREAD);
      case WORKER -> channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_MAX);
      case NIO, AUTO -> {} // the JDK has no such option
    }
    SslHandler handler = side.newHandler(channel.alloc(), judges);
    handler.setWrapDataSize(SocketPump.PIECE);
    handler.setHandshakeTimeout(settings.timing().handshake(), TimeUnit.NANOSECONDS);
    handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            SubjectNames.peer(handler.engine().getSession()).ifPresent(channel.attr(PEER)::set);
            if (channel.localAddress() instanceof InetSocketAddress own
                && paced.test(own.getAddress())) {
              CongestionControl.choose(channel);
            }
            closeIfRevoked(channel); // since the handshake began
          }
        });
    channel.pipeline().addLast(handler, new SocketPump(owner, handover));
  }

  private Connection connection(Channel channel, Set<String> names, SocketAddress address) {
    MemorySegment outgoing = memory.take();
    MemorySegment incoming = memory.take();
    Connection made =
        new Connection(
            new ByteRing(outgoing),
            new ByteRing(incoming),
            wakeWorker,
            new Connection.Peer(names, address),
            () -> {
              memory.give(outgoing);
              memory.give(incoming);
            });
    Runnable look = channel.pipeline().get(SocketPump.class)::look; // not one for each call
    made.onCall(() -> channel.eventLoop().execute(look));
    return made;
  }

  @Override
  public void close() {
    listeners.close();
    for (Channel channel : channels) {
      SocketPump pump = channel.pipeline().get(SocketPump.class);
      if (pump != null) {
        channel.eventLoop().execute(pump::closeStranger);
      }
    }
    // Goodbyes are on their way; connections that do not take them are cut.
    if (!channels.newCloseFuture().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS)) {
      channels.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
    // Only now: closing a channel on an ending event loop logs errors.
    transport
        .group()
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
    judges.shutdown();
    memory.close();
  }

  /// For connections that we make.
  private final class Host implements SocketPump.Owner {
    private final RemoteNic remote;
    private final PathDialer.Outcome port;

    Host(RemoteNic remote, PathDialer.Outcome port) {
      this.remote = remote;
      this.port = port;
    }

    @Override
    public @Nullable Connection open(Channel channel, Set<String> names, SocketAddress address) {
      if (!names.contains(remote.node())) {
        failed(
            channel,
            new CloseReason(
                FabricEvent.Kind.REFUSED,
                "at "
                    + address
                    + " is "
                    + String.join(", ", names)
                    + ", not "
                    + remote.node()
                    + ": correct the address or the node's name"));
        return null;
      }
      Connection made = connection(channel, names, address);
      made.onEstablished(session -> lifeline(session, channel, made));
      if (links == null) {
        landing.dialed(port, made);
      } else {
        links.ask(channel, remote.node(), made, why -> settled(made, why));
      }
      return made;
    }

    /// The two nodes know whether they share memory.
    private void settled(Connection made, @Nullable CloseReason why) {
      if (why == null) {
        landing.dialed(port, made);
      } else {
        made.abort();
        landing.failed(port, why);
      }
    }

    @Override
    public void failed(Channel channel, CloseReason why) {
      landing.failed(port, why);
    }
  }

  /// For connections that are made to us.
  private final class Guest implements SocketPump.Owner {
    private boolean lifeline;
    private @Nullable Connection made;

    /// The peer asks to use shared memory.
    ShmHandshake.Words answer(Channel channel, ShmHandshake.Words asked) {
      return links == null || made == null
          ? ShmHandshake.Words.refuse(ShmHandshake.Refusal.NONE)
          : links.answer(channel, made, asked);
    }

    /// It is a lifeline and not TLS.
    void isLifeline() {
      lifeline = true;
    }

    @Override
    public Connection open(Channel channel, Set<String> names, SocketAddress address) {
      handshakes.decrementAndGet();
      Connection accepted = connection(channel, names, address);
      made = accepted;
      landing.accepted(accepted);
      return accepted;
    }

    @Override
    public void failed(Channel channel, CloseReason why) {
      handshakes.decrementAndGet();
      if (lifeline) {
        return;
      }
      SocketAddress from = channel.remoteAddress();
      String host =
          from instanceof InetSocketAddress inet ? inet.getHostString() : String.valueOf(from);
      landing.refused(host, why);
    }
  }
}
