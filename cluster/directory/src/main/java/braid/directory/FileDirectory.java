package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.Clock;
import braid.port.text.Failures;
import braid.port.thread.Threads;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of one machine: a folder, no network, no server.
///
/// **Theory of operation**. `nodes/NODE.json` holds a node's publication, and `nodes/NODE.lock` is
/// locked as long as the node lives ([LifeLock]); `owners/MAC.json` and `owners/MAC.lock` are the
/// same for an address and its owner. A change of a file is seen by inotify (WatchService), within
/// a millisecond or so. A process that ends writes nothing, so the locks of known nodes are checked
/// ten times a second. A scan every 2 s helps on file systems without events.
///
/// The kernel knows for certain which processes live, so there is no majority to lose and no grace
/// for an owner that is gone: a dead process sends no frames. The map is stale only when the folder
/// cannot be read.
///
/// **Limits**: a local file system; the lock of a network file system may outlive its holder.
///
/// **Threads**: one of its own ("braid-directory-NODE") does everything; one waits for file events.
public final class FileDirectory implements Directory {
  private static final Logger LOG = LoggerFactory.getLogger(FileDirectory.class);
  static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  private static final Pattern MAC = Pattern.compile("[0-9a-f]{12}");
  private static final Duration SCAN = Duration.ofSeconds(2);
  private static final Duration LIVES = Duration.ofMillis(500);
  private static final int OWNER_SIZE_MAX = 4096;

  private final String node;
  private final Clock clock;
  private final FileFolder nodes;
  private final FileFolder owners;
  private final LifeLock life;
  private final WatchService events;
  private final DirectoryThread thread;
  private final MapPublisher publisher;
  private final PublishLimiter limiter;
  private final NicTable table = new NicTable(0);
  private final Map<Long, LifeLock> claims = new HashMap<>();
  private final AtomicBoolean scanComing = new AtomicBoolean();
  private final long incarnation;
  private long sequence;

  /// The publication that could not be written; null when all are.
  private @Nullable Publication untold;

  private @Nullable String unwritten;

  private FileDirectory(
      String node, Clock clock, FileFolder nodes, FileFolder owners, LifeLock life)
      throws IOException {
    this.node = node;
    this.clock = clock;
    this.nodes = nodes;
    this.owners = owners;
    this.life = life;
    this.incarnation = clock.nanos();
    this.thread = new DirectoryThread("braid-directory-" + node);
    this.publisher = new MapPublisher(thread);
    this.limiter = new PublishLimiter(clock, DirectoryThread.LOAD_GAP.toNanos());
    this.events = nodes.path().getFileSystem().newWatchService();
  }

  /// Joins the nodes of this machine that use the same folder.
  ///
  /// @param folder made when absent, with its two folders
  /// @param node   this node's name: 1 to 63 letters, digits, '.', '_' and '-'
  /// @param clock  counts from 1970-01-01 ([Clock#sinceEpoch])
  /// @throws DirectoryException `DUPLICATE_NODE` when a running process has this name, `UNUSABLE`
  ///     when the folder cannot be used
  public static FileDirectory open(Path folder, String node, Clock clock) {
    if (!NAME.matcher(node).matches()) {
      throw new DirectoryException(
          Reason.UNUSABLE,
          "'" + node + "' cannot name a node here. Use 1 to 63 letters, digits, '.', '_' and '-'");
    }
    try {
      FileFolder nodes = new FileFolder(folder.resolve("nodes"));
      FileFolder owners = new FileFolder(folder.resolve("owners"));
      LifeLock life = LifeLock.hold(nodes.lock(node));
      if (life == null) {
        throw new DirectoryException(
            Reason.DUPLICATE_NODE,
            "another process is node '"
                + node
                + "' in "
                + folder
                + ". End it, or give this node another name");
      }
      FileDirectory directory = new FileDirectory(node, clock, nodes, owners, life);
      directory.start();
      return directory;
    } catch (IOException e) {
      throw new DirectoryException(
          Reason.UNUSABLE,
          "directory "
              + folder
              + " cannot be used: "
              + Failures.words(e)
              + ". Choose a folder that this user may write to",
          e);
    }
  }

  /// The node that owns an address now, asked without joining; empty when none does.
  ///
  /// @param folder as for [#open]
  /// @param mac    the address, 48 bits
  public static Optional<String> ownerIn(Path folder, long mac) {
    Path owners = folder.resolve("owners");
    String name = name(mac);
    try {
      if (!LifeLock.held(owners.resolve(name + ".lock"))) {
        return Optional.empty();
      }
      byte[] bytes = Files.readAllBytes(owners.resolve(name + ".json"));
      return Optional.of(JsonFields.get(JsonFields.parse(bytes), "node", String.class));
    } catch (IOException | RuntimeException e) {
      return Optional.empty(); // cannot be known from outside; the claim will find out
    }
  }

  private void start() throws IOException {
    for (FileFolder folder : List.of(nodes, owners)) {
      folder
          .path()
          .register(
              events,
              StandardWatchEventKinds.ENTRY_CREATE,
              StandardWatchEventKinds.ENTRY_MODIFY,
              StandardWatchEventKinds.ENTRY_DELETE);
    }
    write(new Publication(node, incarnation, ++sequence, List.of()));
    scan();
    // From here on only the directory's thread scans; events have been collected since the
    // registration.
    thread.every(SCAN, this::scan);
    thread.every(LIVES, this::checkLives);
    Threads.restarting("braid-directory-files", this::followEvents).start();
  }

  @Override
  public void publish(Collection<NicRecord> nics) {
    Publication.check(node, nics);
    List<NicRecord> copy = List.copyOf(nics);
    thread.execute(() -> {
      limiter.offer(copy);
      tell();
    });
  }

  @Override
  public NicMap map() {
    return publisher.map();
  }

  @Override
  public Watch watch(Consumer<NicMap> watcher) {
    return publisher.watch(watcher);
  }

  @Override
  public CompletableFuture<Ownership> claim(long mac) {
    return thread.call(() -> take(mac));
  }

  @Override
  public CompletableFuture<Void> release(long mac) {
    return thread.call(() -> giveBack(each -> each == mac)).thenAccept(_ -> {});
  }

  @Override
  public void attached(Set<Long> macs) {
    Set<Long> copy = Set.copyOf(macs);
    thread.execute(() -> giveBack(mac -> !copy.contains(mac)));
  }

  /// @return whether there was such an address
  private boolean giveBack(Predicate<Long> which) {
    List<Long> macs = claims.keySet().stream().filter(which).toList();
    if (macs.isEmpty()) {
      return false;
    }
    macs.stream().map(claims::remove).forEach(LifeLock::close);
    scan();
    return true;
  }

  @Override
  public Optional<Ownership> owner(long mac) {
    return publisher.map().owners().stream().filter(owner -> owner.mac() == mac).findFirst();
  }

  /// How many files of the folder were ignored because no node wrote them.
  public long ignoredFiles() {
    return nodes.ignored().get() + owners.ignored().get();
  }

  /// A node that is killed leaves its file behind.
  @Override
  public boolean departed(String other) {
    return NAME.matcher(other).matches() && !nodes.has(other);
  }

  @Override
  public void close() {
    thread.close(() -> {
      try {
        events.close();
        nodes.delete(node);
      } catch (IOException e) {
        LOG.debug("leaving the directory", e);
      }
      claims.values().forEach(LifeLock::close);
      life.close();
    });
  }

  /// Writes the publication that is due, and schedules the next call.
  private void tell() {
    List<NicRecord> due = limiter.take();
    if (due != null) {
      write(new Publication(node, incarnation, ++sequence, due));
      scan();
    }
    long later = limiter.dueNanos();
    if (later >= 0) {
      thread.once(Duration.ofNanos(later), this::tell);
    }
  }

  /// Writes it; after a failure the next scan tries again, and the map shows the reason until then.
  private void write(Publication publication) {
    String before = unwritten;
    try {
      nodes.write(node, publication.bytes());
      unwritten = null;
      untold = null;
    } catch (IOException e) {
      unwritten = "other nodes do not see this one: " + Failures.words(e);
      untold = publication;
      if (before == null) {
        LOG.warn("{} cannot be written, so {}", nodes.path(), unwritten);
      }
    }
  }

  private Ownership take(long mac) throws IOException {
    String name = name(mac);
    LifeLock own = claims.get(mac);
    if (own != null) {
      return readOwner(name).orElseThrow(() -> damaged(name));
    }
    LifeLock claim = LifeLock.hold(owners.lock(name));
    if (claim == null) {
      String by = readOwner(name).map(Ownership::node).orElse("another");
      throw new DirectoryException(
          Reason.HELD,
          "MAC address "
              + Ownership.text(mac)
              + " belongs to a guest of node "
              + by
              + ". Give one of the two guests another address, or end it");
    }
    try {
      byte[] last = owners.read(name, OWNER_SIZE_MAX);
      long token = last == null ? 0 : readOwner(name).orElseThrow(() -> damaged(name)).token();
      Ownership ownership = new Ownership(mac, node, token + 1);
      owners.write(name, ownerBytes(ownership));
      claims.put(mac, claim);
      claim = null;
      scan();
      return ownership;
    } finally {
      if (claim != null) {
        claim.close();
      }
    }
  }

  private DirectoryException damaged(String name) {
    return new DirectoryException(
        Reason.UNUSABLE,
        owners.path().resolve(name + ".json")
            + " is damaged: the last token is unknown. Remove it when no node of this machine"
            + " has a guest with this address");
  }

  /// Reads the folder and makes a new map of it.
  private void scan() {
    scanComing.set(false); // first, so that later changes cause another scan
    Instant now = Instant.EPOCH.plusNanos(clock.nanos());
    Publication again = untold;
    if (again != null) {
      write(again);
    }
    try {
      List<String> living = new ArrayList<>();
      for (String name : nodes.living()) {
        if (readNode(name)) {
          living.add(name);
        }
      }
      List<Ownership> owned = new ArrayList<>();
      for (String name : owners.living()) {
        readOwner(name).ifPresent(owned::add);
      }
      table.members(living, unwritten, now);
      table.owners(owned);
    } catch (IOException e) {
      table.members(
          publisher.map().members(), "the folder cannot be read: " + Failures.words(e), now);
    }
    publisher.show(table.map());
  }

  private boolean readNode(String name) throws IOException {
    byte[] bytes = nodes.read(name, Publication.SIZE_MAX);
    if (bytes == null) {
      return false;
    }
    try {
      Publication publication = Publication.parse(bytes);
      if (!publication.node().equals(name)) {
        throw new IllegalArgumentException("it is of node '" + publication.node() + "'");
      }
      table.publish(publication);
      nodes.known(name);
      return true;
    } catch (IllegalArgumentException e) {
      nodes.ignoreFile(name + ".json", "it cannot be read: " + e.getMessage());
      return false;
    }
  }

  private Optional<Ownership> readOwner(String name) throws IOException {
    byte[] bytes = owners.read(name, OWNER_SIZE_MAX);
    if (bytes == null) {
      return Optional.empty();
    }
    try {
      if (!MAC.matcher(name).matches()) {
        throw new IllegalArgumentException("its name is not a MAC address");
      }
      Map<?, ?> owner = JsonFields.parse(bytes);
      return Optional.of(
          new Ownership(
              Long.parseLong(name, 16),
              JsonFields.get(owner, "node", String.class),
              JsonFields.get(owner, "token", Long.class)));
    } catch (RuntimeException e) {
      owners.ignoreFile(name + ".json", "it cannot be read: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static byte[] ownerBytes(Ownership ownership) {
    return JsonFields.bytes(json ->
        json.writeStringProperty("node", ownership.node())
            .writeNumberProperty("token", ownership.token()));
  }

  /// Scans when a known node has ended: a killed process writes nothing.
  private void checkLives() {
    NicMap map = publisher.map();
    try {
      for (String name : map.members()) {
        if (!name.equals(node) && !LifeLock.held(nodes.lock(name))) {
          scan();
          return;
        }
      }
      for (Ownership owner : map.owners()) {
        if (!claims.containsKey(owner.mac()) && !LifeLock.held(owners.lock(name(owner.mac())))) {
          scan();
          return;
        }
      }
    } catch (IOException _) {
      scan(); // which reports what is wrong with the folder
    }
  }

  private void followEvents() {
    try {
      while (true) {
        WatchKey key = events.take();
        key.pollEvents();
        key.reset();
        if (scanComing.compareAndSet(false, true)) {
          thread.execute(this::scan);
        }
      }
    } catch (ClosedWatchServiceException | InterruptedException _) {
      // The directory was closed.
    }
  }

  private static String name(long mac) {
    return String.format("%012x", mac);
  }
}
