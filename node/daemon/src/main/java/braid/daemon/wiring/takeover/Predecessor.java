package braid.daemon.wiring.takeover;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicType;
import braid.daemon.runtime.PrivateFolder;
import braid.directory.NicRecord;
import braid.host.session.IncomingSession;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.process.Supervisor;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.port.text.Failures;
import braid.port.thread.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The running node that this process replaces; see [HandOverSocket] and, for its side,
/// [Successor].
///
/// **Thread**: one control thread.
public final class Predecessor implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 2;

  private final WatchdogKeepAlive watchdog = new WatchdogKeepAlive(Supervisor.here());
  private final HandOverSocket from;
  private final InheritedStations stations = new InheritedStations();
  private final InheritedGuards guards = new InheritedGuards();
  private final Map<String, Fd> wires = new HashMap<>();
  private final Map<String, Guest> guests = new HashMap<>();
  private final List<NicRecord> members = new ArrayList<>();
  private final CompletableFuture<Boolean> ours = new CompletableFuture<>();

  /// The guests that go on here; done when their queues have started.
  private final Map<String, CompletableFuture<Boolean>> running = new HashMap<>();

  /// A connected guest.
  private record Guest(
      UnixSocket told, UnixSocket connection, CompletableFuture<List<byte[]>> orders) {}

  private Predecessor(UnixSocket socket) {
    this.from = new HandOverSocket(socket);
  }

  /// Where the node answers that another one with this configuration replaces.
  public static Path control(NodeConfig config) {
    Path named = config.control();
    return named == null ? ControlClient.DEFAULT : named;
  }

  /// Asks the node at this control socket for everything that it has. Until [#go] it works on.
  ///
  /// @throws RefusedException when no node answers there, or it cannot hand everything on
  /// @throws LinuxException  when it does not keep to the protocol
  public static Predecessor ask(Path control) {
    requireCapabilities(control);
    try (PrivateFolder folder = PrivateFolder.open();
        UnixListener here = UnixListener.listen(folder.socket())) {
      CompletableFuture<@Nullable RuntimeException> refused = new CompletableFuture<>();
      ControlClient client = ControlClient.connect(control);
      Threads.daemon("braid-takeover", () -> ask(client, folder.socket(), here, refused)).start();
      UnixSocket socket = here.accept();
      if (socket == null) {
        RuntimeException why = refused.join();
        throw why == null ? new IllegalStateException("the other node said nothing") : why;
      }
      Predecessor before = new Predecessor(socket);
      try {
        before.receiveOffer();
        return before;
      } catch (RuntimeException e) {
        before.close();
        // The node itself knows better why.
        RuntimeException why = refused.join();
        throw why == null ? e : why;
      }
    } catch (IOException e) {
      throw new RefusedException(
          RefusedException.Kind.FAILED,
          "no socket can be made among the temporary files: " + Failures.words(e),
          "Make room there, or set java.io.tmpdir.");
    }
  }

  /// The status has had this list for as long as the directory's members have had their marks. A
  /// node without them neither hands over all its state, nor has peers that this one could join.
  private static void requireCapabilities(Path control) {
    try (ControlClient client = ControlClient.connect(control)) {
      if (!client.ask("status", Json.object()).path("directory").has("stopped")) {
        throw new RefusedException(
            RefusedException.Kind.CONFLICT,
            "the running node is of a release that is too old for a takeover",
            "Upgrade all nodes to release 3429368a first, or stop them all and start this release on each.");
      }
    }
  }

  private static void ask(
      ControlClient client,
      Path at,
      UnixListener here,
      CompletableFuture<@Nullable RuntimeException> refused) {
    try (client) {
      client.ask(
          "node.hand-over", Json.object().put("socket", at.toString()), HandOverSocket.PATIENCE);
      refused.complete(null);
    } catch (RuntimeException e) {
      refused.complete(e);
      here.close();
    }
  }

  private void receiveOffer() {
    for (HandOverSocket.Line line = from.receive();
        !line.kind().equals("ready");
        line = from.receive()) {
      if (line.kind().equals("nic")) {
        wires.put(line.name(), line.fds().getFirst());
      } else {
        guests.put(
            line.name(),
            new Guest(
                UnixSocket.of(line.fds().getFirst()),
                UnixSocket.of(line.fds().getLast()),
                new CompletableFuture<>()));
      }
    }
  }

  /// Tells a NIC from another one that has its name in another configuration.
  static String key(NicSpec nic) {
    return nic.name() + "=" + nic.kind() + ":" + nic.interfaceName();
  }

  /// What the frames of a NIC go through, if the old node has it too; hold them until [#go]. Once.
  public Optional<FrameFile> wire(NicSpec spec) {
    return NicType.of(spec) instanceof NicType.KernelNic type
        ? type.inherit(key(spec), this::descriptor)
        : Optional.empty();
  }

  /// The interface or the bridge on which the old node has a `packet: auto` NIC; before [#wire].
  public Optional<String> interfaceOf(NicSpec auto, HostSnapshot host) {
    NicSpec tap = auto.onBridge("", null, 0);
    Optional<Link> found =
        wires.containsKey(key(tap))
            ? host.link(tap.interfaceName()).flatMap(port -> host.link(port.master()))
            : host.links().stream()
                .filter(link -> wires.containsKey(key(auto.onInterface(link.name()))))
                .findFirst();
    return found.map(Link::name);
  }

  /// The descriptor of that name, of a bridge or a `tap` guest; the caller's from now on. Once.
  public Optional<Fd> descriptor(String key) {
    return Optional.ofNullable(wires.remove(key));
  }

  /// The NICs of other nodes that the old node's bonds used; after [#go].
  public List<NicRecord> members() {
    return List.copyOf(members);
  }

  /// The old node has this guest's session or TAP.
  public boolean serves(GuestSpec guest) {
    return connected(guest.name()) || wires.containsKey(KernelAttachment.key(guest));
  }

  /// The old node has a session with the guest of that name.
  public boolean connected(String guest) {
    return guests.containsKey(guest);
  }

  /// Gives a guest that has not started its session, if it is connected. Once.
  public void resume(GuestUnit unit) {
    if (connected(unit.spec().name()) || unit.tap().isPresent()) {
      stations.resume(unit);
    }
    guards.resume(unit);
    unit.vhost().ifPresent(vhost -> guest(unit.spec().name()).ifPresent(vhost.server()::inherit));
  }

  private Optional<IncomingSession> guest(String name) {
    Guest guest = guests.get(name);
    if (guest == null) {
      return Optional.empty();
    }
    CompletableFuture<Boolean> runs = new CompletableFuture<>();
    running.put(name, runs);
    return Optional.of(
        new IncomingSession(
            guest.told,
            guest.connection,
            guest.orders::join,
            () -> {
              runs.complete(true); // it has heard everything
              return ours.join();
            }));
  }

  /// Everything is prepared here: the old node stops. When this returns its NICs are ours, and its
  /// guests' queues run: frames that wait in the kernel would find them closed before.
  public void go() {
    // Before the old one ends: for a service manager that would be the end of the service.
    Supervisor.here().main();
    from.send(List.of(), List.of("go"));
    for (HandOverSocket.Line line = from.receive();
        !line.kind().equals("yours");
        line = from.receive()) {
      stations.read(line);
      guards.read(line);
      if (line.kind().equals("member")) {
        members.add(NicRecord.parse(HexFormat.of().parseHex(line.words().getLast())));
      }
      Guest guest = guests.get(line.name());
      if (guest != null) {
        guest.orders.complete(line.words().stream().skip(2).map(HexFormat.of()::parseHex).toList());
      }
    }
    ours.complete(true);
    CompletableFuture<Void> all =
        CompletableFuture.allOf(running.values().toArray(CompletableFuture[]::new));
    all.completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    guards.restore();
  }

  /// Everything runs here. Waits until the old node has nothing more to do with the host.
  public void awaitEnd() {
    stations.restore();
    from.send(List.of(), List.of("running"));
    from.awaitEnd();
  }

  @Override
  public void close() {
    ours.complete(false);
    guests.forEach((name, guest) -> {
      guest.orders.complete(List.of());
      if (!running.containsKey(name)) {
        // This configuration does not have it: its front-end is to notice.
        guest.told.close();
        guest.connection.close();
      }
    });
    wires.values().forEach(Fd::close);
    from.close();
    watchdog.close();
  }

  @Override
  public String toString() {
    return "predecessor with " + wires.keySet() + Arrays.toString(guests.keySet().toArray());
  }
}
