package braid.daemon.frontend;

import braid.control.EventHub;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.config.BondSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.SocketSpec;
import braid.daemon.guest.DeviceGroups;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.CounterText;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMemory;
import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.guest.VirtioPciTransport;
import braid.guest.VirtioTransport;
import braid.kernel.vfio.PciFunction;
import braid.port.CapturePort;
import braid.port.Port;
import braid.ssi.BondConfig;
import braid.ssi.BondListener;
import braid.ssi.MemberConfig;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Plain `braid guest`: a node's bond and `tap` guest over a fixed set of devices, without the rest
/// of a node. It has no control socket and stores nothing, and its interface ends with its process.
///
/// The devices are this machine's virtio NICs, or those behind the sockets of nodes on this host.
/// They share one DMA area with the interface's frames, which are therefore never copied.
///
/// **Thread**: one thread starts and closes it.
public final class ForegroundStack implements AutoCloseable {
  /// Its options, as `braid.daemon.GuestStack.Options` describes them.
  public record Options(
      String name, List<String> nics, List<Path> sockets, BondConfig bond, long spinNanos) {}

  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");
  private static final String NODE = "guest";

  /// How long to wait for a node to answer.
  private static final Duration CONNECT = Duration.ofSeconds(10);

  private final Options options;
  private final ClosingStack undo = new ClosingStack(LOG);
  private final List<Port> counted = new ArrayList<>();
  private final List<VirtioNetPort> ports = new ArrayList<>();
  private final NodeThreads threads;
  private final BondUnit bond;

  private ForegroundStack(Options options, Runnable failed) {
    this.options = options;
    EventHub events = undo.own(new EventHub(InstantSource.system()));
    this.threads = new NodeThreads(1, (int) Math.ceilDiv(options.spinNanos, 1_000), events);
    threads.onFailure(failed);
    threads.start(
        (_, _) -> {
          threads.fail();
          return false;
        });
    try {
      this.bond =
          BondUnit.open(
              threads, NODE, new BondSpec(options.name, List.of(), Map.of(), 1, options.bond));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Takes the NICs and brings the interface up.
  ///
  /// @param failed called when the worker stopped by itself
  /// @throws ConfigException when there is no NIC, or not the one named
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static ForegroundStack start(Options options, Runnable failed) {
    ForegroundStack stack = new ForegroundStack(options, failed);
    try {
      return stack.threads.onControl(stack::open);
    } catch (RuntimeException e) {
      stack.close();
      throw e;
    }
  }

  private ForegroundStack open() {
    boolean sockets = !options.sockets.isEmpty();
    long bytes = DmaMemory.BYTES_DEFAULT;
    DmaMemory memory = undo.own(sockets ? DmaMemory.shared(bytes) : DmaMemory.pinned(bytes));
    List<? extends VirtioTransport> transports = sockets ? connected(memory) : taken(memory);
    for (VirtioTransport transport : transports) {
      String name = Device.nameOf(ports.size());
      VirtioNetPort port =
          new VirtioNetPort(
              name, transport, memory, threads.clock(), VirtioNetPort.Options.DEFAULT);
      ports.add(undo.own(port));
      port.open();
    }
    long mac = ports.getFirst().config().mac();
    threads.tapMemory(_ -> memory.take(InterfaceMemory.BYTES, 4096));
    GuestUnit guest = present(mac);
    threads.run(() -> ports.forEach(port -> port.watch(threads.ring())));
    for (VirtioNetPort port : ports) {
      long own = Macs.probe(port.config().mac(), LocalAddresses.of(mac));
      MemberConfig member = new MemberConfig(port.name(), own, -ports.indexOf(port), 0);
      bond.add(new DeviceMember(member, new CapturePort(port)));
    }
    counted.addAll(ports);
    counted.add(bond.bond());
    counted.add(guest.point());
    LOG.info(
        "{}: ready, MAC {}, members {}", options.name, MacAddresses.text(mac), names(transports));
    return this;
  }

  /// Makes the interface.
  private GuestUnit present(long mac) {
    int mtu =
        ports.stream()
            .mapToInt(port -> port.config().mtu())
            .filter(bytes -> bytes > 0)
            .min()
            .orElse(1500);
    GuestSpec spec =
        new GuestSpec(
            options.name,
            Path.of(""),
            SocketSpec.DEFAULT,
            new GuestSpec.Behind(true, options.name),
            GuestSpec.Mode.SERVER,
            mac,
            mtu,
            1,
            0,
            0,
            false,
            List.of(),
            null,
            0,
            options.name);
    GuestUnit guest =
        GuestUnit.open(
            threads,
            0,
            NODE,
            spec,
            bond.outlet(),
            new DeviceGroups(),
            (_, _) -> {},
            _ -> Optional.empty());
    undo.own(guest::close);
    KernelAttachment tap = guest.tap().orElseThrow();
    tap.abandon();
    tap.offload(ports.stream().map(VirtioNetPort::offloads).reduce(Offloads.ALL, Offloads::and));
    tap.hold(false);
    tap.follow(List.of(), Set.of());
    guest.start();
    return guest;
  }

  private List<VirtioPciTransport> taken(DmaMemory memory) {
    return undo.own(VfioNics.open(functions(), memory)).devices().stream()
        .map(device -> new VirtioPciTransport(device, memory))
        .toList();
  }

  private List<VhostUserTransport> connected(DmaMemory memory) {
    List<VhostUserTransport> all = new ArrayList<>();
    try {
      for (Path socket : options.sockets) {
        all.add(VhostUserTransport.connect(socket, memory, 0, threads.worker()::submit, CONNECT));
      }
      return all;
    } catch (TransportException e) {
      all.forEach(VhostUserTransport::close);
      throw e;
    }
  }

  private List<PciFunction> functions() {
    List<PciFunction> all = PciFunction.virtioNet();
    if (all.isEmpty()) {
      throw new ConfigException(
          "braid guest",
          "this machine has no virtio NIC",
          "Attach one; the host's node prints the QEMU arguments");
    }
    if (options.nics.isEmpty()) {
      return all;
    }
    List<String> known = all.stream().map(PciFunction::address).toList();
    for (String nic : options.nics) {
      if (!known.contains(nic)) {
        throw new ConfigException(
            "--nic " + nic, "no virtio NIC has this address", DidYouMean.didYouMean(nic, known));
      }
    }
    return all.stream().filter(function -> options.nics.contains(function.address())).toList();
  }

  private static String names(List<? extends VirtioTransport> transports) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < transports.size(); i++) {
      text.append(i == 0 ? "" : ", ")
          .append('n')
          .append(i)
          .append(" = ")
          .append(transports.get(i).name());
    }
    return text.toString();
  }

  /// The worker stopped by itself.
  public boolean failed() {
    return !threads.failure().isEmpty();
  }

  /// What logs the changes of its bond; any thread may call it.
  public BondListener listener() {
    return bond;
  }

  /// Takes everything down in reverse order; the NICs go back to the kernel's driver.
  @Override
  public void close() {
    // The worker ends first, because it must not access anything that is closed after it.
    threads.close();
    undo.close();
    if (!counted.isEmpty()) {
      counted.forEach(port -> LOG.info("{}: {}", port.name(), CounterText.text(port)));
      LOG.info(
          "{}: gone{}",
          options.name,
          options.sockets.isEmpty() ? ", the NICs are the kernel's again" : "");
    }
  }
}
