package braid.daemon.config;

import braid.fabric.FabricSettings;
import braid.fabric.PeerTransport;
import braid.fabric.ShmSettings;
import braid.fabric.Timing;
import braid.fabric.TransportKind;
import braid.fabric.Window;
import braid.kernel.process.FastCloseConnection;
import braid.kernel.process.ThreadPriority;
import braid.pki.TlsFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The fabric's configuration.
///
/// @param listen    where other nodes can use our NICs; null: nowhere
/// @param ca        PEM file of the trusted authority
/// @param cert      PEM file of this node's certificate
/// @param key       PEM file of its private key
/// @param transport how the bytes of TCP connections move
/// @param shm       memory that it shares with other nodes, null for none
/// @param windowKib memory for received frames of a session, KiB, which limits how much waits for a
///                  slow NIC
/// @param alsoListen further addresses for the fabric and the directory: [#AUTO], names of
///                  interfaces and IP addresses; empty for none
/// @param exclude   interfaces that carry no frames between nodes, nor do those stacked on them
public record FabricSpec(
    @Nullable HostPort listen,
    Path ca,
    Path cert,
    Path key,
    TransportKind transport,
    @Nullable ShmSettings shm,
    int windowKib,
    List<String> alsoListen,
    List<String> exclude) {
  /// In `also-listen`: every private address that is not on a container or NAT bridge.
  public static final String AUTO = "auto";

  private static final String ALSO_LISTEN = "also-listen";
  private static final int ALSO_LISTEN_MAX = 16;
  private static final String EXCLUDE = "exclude";
  private static final int EXCLUDE_MAX = 16;
  static final List<String> KEYS =
      List.of(
          "listen",
          ALSO_LISTEN,
          EXCLUDE,
          "ca",
          "cert",
          "key",
          "transport",
          "shm",
          "coherent",
          "peers",
          "window");
  static final int WINDOW_DEFAULT = Window.DEFAULT.bytes() >> 10;
  private static final int IO_THREADS = 1;
  private static final int SESSIONS_MAX = 64;
  private static final int WINDOW_MIN = 256;
  private static final int WINDOW_MAX = 1 << 20;

  /// The value of `transport` that wants shared memory to all nodes.
  private static final String SHM = "shm";

  private static final Path SHM_DEFAULT = Path.of("/dev/shm/braid");
  private static final List<String> EVERYWHERE = List.of("", "0.0.0.0", "::");

  /// Copies the lists.
  public FabricSpec {
    alsoListen = List.copyOf(alsoListen);
    exclude = List.copyOf(exclude);
  }

  /// `--fabric [ADDRESS:PORT,]ca=FILE,cert=FILE,key=FILE`.
  public static FabricSpec option(String text) {
    return read(OptionText.only("--fabric", text, "listen"));
  }

  static FabricSpec read(Field field) {
    field.only(KEYS);
    List<String> transports =
        Stream.concat(
                Stream.of(TransportKind.values()).map(TransportKind::toString), Stream.of(SHM))
            .toList();
    String transport =
        field.choice(
            "transport", transports, UnaryOperator.identity(), TransportKind.AUTO.toString());
    boolean only = transport.equals(SHM);
    return new FabricSpec(
        listen(field),
        field.path("ca", "/etc/braid/ca.pem"),
        field.path("cert", "/etc/braid/node.pem"),
        field.path("key", "/etc/braid/node.key"),
        only ? TransportKind.AUTO : TransportKind.of(transport),
        shm(field, only ? PeerTransport.SHM : PeerTransport.AUTO),
        field.number("window", WINDOW_MIN, WINDOW_MAX, WINDOW_DEFAULT),
        alsoListen(field),
        exclude(field));
  }

  private static List<String> exclude(Field field) {
    List<String> entries = field.items(EXCLUDE);
    if (entries.size() > EXCLUDE_MAX) {
      throw field.wrong(
          EXCLUDE,
          "'exclude' of the fabric has " + entries.size() + " entries, at most " + EXCLUDE_MAX,
          "Name the interfaces to use in 'also-listen' instead");
    }
    for (String entry : entries) {
      if (literal(entry) != null || !canListen(entry)) {
        throw field.wrong(
            EXCLUDE,
            "'exclude' of the fabric has '" + entry + "'",
            "Give the name of an interface");
      }
    }
    return entries;
  }

  private static List<String> alsoListen(Field field) {
    List<String> entries = field.items(ALSO_LISTEN);
    HostPort listen = listen(field);
    if (!entries.isEmpty() && (listen == null || listen.port() == 0)) {
      throw field.wrong(
          ALSO_LISTEN,
          "'also-listen' of the fabric needs 'listen' with a port",
          "Add the node's main address, such as listen: 10.0.0.1:7440");
    }
    if (entries.size() > ALSO_LISTEN_MAX) {
      throw field.wrong(
          ALSO_LISTEN,
          "'also-listen' of the fabric has "
              + entries.size()
              + " entries, at most "
              + ALSO_LISTEN_MAX,
          "Write auto for all private addresses");
    }
    for (String entry : entries) {
      if (!canListen(entry)) {
        throw field.wrong(
            ALSO_LISTEN,
            "'also-listen' of the fabric has '" + entry + "'",
            "Give auto, an interface, or an IP address without a port that other hosts can reach");
      }
    }
    return entries;
  }

  /// It can be an entry of `also-listen`.
  public static boolean canListen(String entry) {
    InetAddress address = literal(entry);
    return address == null
        ? entry.matches("[^\\s/:]{1,15}") && !entry.matches("[0-9.]+")
        : !(address.isAnyLocalAddress()
            || address.isLoopbackAddress()
            || address.isLinkLocalAddress()
            || address.isMulticastAddress());
  }

  /// The IP address that an entry of `also-listen` is; null when it is a name.
  public static @Nullable InetAddress literal(String entry) {
    try {
      return InetAddress.ofLiteral(entry);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static @Nullable ShmSettings shm(Field field, PeerTransport transport) {
    Map<String, PeerTransport> peers = new HashMap<>();
    field.texts("peers", ':').forEach((node, word) -> peers.put(node, peer(field, node, word)));
    Path file = field.path(SHM);
    boolean coherent = field.flag("coherent", false);
    boolean wanted = transport == PeerTransport.SHM || peers.containsValue(PeerTransport.SHM);
    if (file == null && !wanted) {
      return null;
    }
    return new ShmSettings(file == null ? SHM_DEFAULT : file, coherent, transport, peers);
  }

  private static PeerTransport peer(Field field, String node, String word) {
    for (PeerTransport one : PeerTransport.values()) {
      if (Field.word(one).equals(word)) {
        return one;
      }
    }
    throw field.wrong(
        "peers",
        "'peers' of the fabric has '" + word + "' for " + node,
        "Choose one of auto, shm, tcp");
  }

  private static @Nullable HostPort listen(Field field) {
    HostPort listen = field.hostPort("listen");
    if (listen != null && EVERYWHERE.contains(listen.host())) {
      throw field.wrong(
          "listen",
          "'listen' of the fabric is " + listen + ", which other nodes cannot connect to",
          "Give the address of this node that the others reach");
    }
    return listen;
  }

  /// This node's certificate files.
  public TlsFiles files() {
    return new TlsFiles(ca, cert, key);
  }

  /// The same with another address to listen at from the start; null for none.
  public FabricSettings settings(String node, @Nullable InetSocketAddress at) {
    return new FabricSettings(
        node,
        files(),
        at,
        transport,
        IO_THREADS,
        SESSIONS_MAX,
        window(),
        Timing.DEFAULT,
        // Continuity messages pass through these threads too.
        ThreadPriority::raise,
        descriptor -> FastCloseConnection.keep(descriptor, "braid-lifeline"),
        shm);
  }

  /// Memory of a session.
  public Window window() {
    return new Window(Window.DEFAULT.frames(), windowKib << 10, Window.DEFAULT.ringBytes());
  }
}
