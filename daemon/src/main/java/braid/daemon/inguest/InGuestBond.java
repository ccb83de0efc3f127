package braid.daemon.inguest;

import braid.control.LogPace;
import braid.daemon.config.ConfigException;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.MacAddresses;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.CounterText;
import braid.guest.DmaMemory;
import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.guest.VirtioPciTransport;
import braid.guest.VirtioTransport;
import braid.kernel.LinuxException;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.process.ThreadPriority;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Threads;
import braid.port.Worker;
import braid.ssi.ActiveChange;
import braid.ssi.Bond;
import braid.ssi.BondConfig;
import braid.ssi.BondListener;
import braid.ssi.MemberConfig;
import braid.ssi.MemberState;
import braid.ssi.wire.LocalAddresses;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `ssi0`: virtio NICs, driven from here, bonded, presented to the kernel as one TAP. They are this
/// machine's own, or devices behind the vhost-user sockets of nodes on this host.
///
/// ```
///   kernel ── ssi0 (TAP) ── Cable ── Bond ─┬─ VirtioNetPort n0 ── VFIO, or a socket
///                                          └─ VirtioNetPort n1 ── the same
/// ```
/// All frames lie in one DMA area, so a frame that the kernel sends is read once from the TAP and
/// never copied again.
///
/// **Thread**: one control thread starts and closes it; one worker owns the ports.
public final class InGuestBond implements AutoCloseable, BondListener {
  /// Its options, as `braid.daemon.GuestStack.Options` describes them.
  public record Options(
      String name, List<String> nics, List<Path> sockets, BondConfig bond, long spinNanos) {}

  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");
  private static final int TAP_FRAMES = 192;

  /// How long to wait for a node to answer.
  private static final Duration CONNECT = Duration.ofSeconds(10);

  private static final int CONTROL_FRAMES = 256;
  private static final int CONTROL_FRAME_BYTES = 192;
  private static final int RING_OPERATIONS = 1024;

  private final Options options;
  private final ClosingStack undo = new ClosingStack(LOG);
  private final List<Port> counted = new ArrayList<>();
  private final List<VirtioNetPort> ports = new ArrayList<>();
  private final IoUring ring = new IoUring(RING_OPERATIONS);
  private final Worker worker;
  private final LogPace pace = new LogPace((_, line) -> LOG.info("{}", line));
  private final ScheduledExecutorService log =
      Executors.newSingleThreadScheduledExecutor(Threads.factory("braid-bond-log"));

  private InGuestBond(Options options, Runnable failed) {
    this.options = options;
    undo.own(log);
    var _ = log.scheduleWithFixedDelay(() -> pace.turn(Instant.now()), 1, 1, TimeUnit.SECONDS);
    this.worker = new Worker("braid", Clock.SYSTEM, ring, options.spinNanos);
    worker.faults(
        fault -> {
          failed.run();
          return false;
        });
  }

  /// Takes the NICs and brings the interface up.
  ///
  /// @param failed called when the worker stopped by itself
  /// @throws ConfigException when there is no NIC, or not the one named
  /// @throws LinuxException  when the kernel refuses
  public static InGuestBond start(Options options, Runnable failed) {
    InGuestBond stack = new InGuestBond(options, failed);
    try {
      stack.open();
      return stack;
    } catch (RuntimeException e) {
      stack.close();
      throw e;
    }
  }

  private void open() {
    boolean sockets = !options.sockets.isEmpty();
    long bytes = DmaMemory.BYTES_DEFAULT;
    DmaMemory memory = undo.own(sockets ? DmaMemory.shared(bytes) : DmaMemory.pinned(bytes));
    List<? extends VirtioTransport> transports = sockets ? connected(memory) : taken(memory);
    Bond bond = bond(memory, transports);
    Tap tap = Tap.open(options.name);
    KernelPort tapPort =
        new KernelPort(
            options.name,
            tap,
            ring,
            worker.clock(),
            memory.take(KernelPort.memoryFor(TAP_FRAMES), 4096));
    undo.own(tapPort);
    Offloads offloads =
        ports.stream().map(VirtioNetPort::offloads).reduce(Offloads.ALL, Offloads::and);
    tap.offload(
        offloads.checksum(), offloads.tso4(), offloads.tso6(), offloads.ecn(), offloads.uso());
    long mac = ports.getFirst().config().mac();
    setUp(mac);
    counted.addAll(ports);
    counted.add(bond);
    counted.add(tapPort);
    worker.add(new Cable(tapPort, bond));
    worker.submit(() -> ports.forEach(port -> port.watch(ring)));
    // The worker ends first, because it must not access anything that is closed after it.
    undo.own(worker);
    worker.start();
    worker.submit(ThreadPriority::raise);
    LOG.info(
        "{}: ready, MAC {}, members {}", options.name, MacAddresses.text(mac), names(transports));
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
        all.add(VhostUserTransport.connect(socket, memory, 0, worker::submit, CONNECT));
      }
      return all;
    } catch (TransportException e) {
      all.forEach(VhostUserTransport::close);
      throw e;
    }
  }

  private Bond bond(DmaMemory memory, List<? extends VirtioTransport> transports) {
    for (VirtioTransport transport : transports) {
      VirtioNetPort port =
          new VirtioNetPort(
              "n" + ports.size(), transport, memory, worker.clock(), VirtioNetPort.Options.DEFAULT);
      ports.add(undo.own(port));
      port.open();
    }
    FramePool control =
        new FramePool(
            memory.take(FramePool.bytesFor(CONTROL_FRAMES, CONTROL_FRAME_BYTES), 64),
            CONTROL_FRAME_BYTES,
            0);
    long mac = ports.getFirst().config().mac();
    Bond bond =
        new Bond(options.name, LocalAddresses.of(mac), options.bond, control, worker.clock(), this);
    for (VirtioNetPort port : ports) {
      bond.add(port, new MemberConfig(port.name(), port.config().mac(), -ports.indexOf(port), 0));
    }
    return bond;
  }

  private void setUp(long mac) {
    int mtu =
        ports.stream()
            .mapToInt(port -> port.config().mtu())
            .filter(bytes -> bytes > 0)
            .min()
            .orElse(1500);
    try (Netlink netlink = new Netlink()) {
      int index = netlink.requireLink(options.name).index();
      netlink.setMac(index, mac);
      netlink.setMtu(index, mtu);
      netlink.setUp(index, true);
    }
  }

  private List<PciFunction> functions() {
    List<PciFunction> all = PciFunction.virtioNet();
    if (all.isEmpty()) {
      throw new ConfigException(
          "braid guest",
          "this machine has no virtio NIC",
          "Attach one: braid node prints the QEMU arguments");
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
    return worker.failure() != null;
  }

  /// Logged by another thread, so that the worker is free while a bond changes members.
  @Override
  public void activeChanged(ActiveChange change) {
    log.execute(() -> say(change));
  }

  private void say(ActiveChange change) {
    String silence =
        change.detectionNanos() == 0
            ? ""
            : String.format(Locale.ROOT, ", silence %.1f ms", change.detectionNanos() / 1e6);
    pace.say(
        options.name,
        false,
        "%s: %s -> %s (%s%s), resent %d, dropped %d"
            .formatted(
                options.name,
                change.from(),
                change.to(),
                change.reason().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                silence,
                change.resent(),
                change.dropped()),
        Instant.now());
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    String line = "%s: member %s %s -> %s".formatted(options.name, member, from, to);
    log.execute(() -> pace.say(options.name + " " + member, false, line, Instant.now()));
  }

  /// Takes everything down in reverse order; the NICs go back to the kernel's driver.
  @Override
  public void close() {
    boolean quiet = ports.isEmpty();
    undo.close();
    if (!quiet) {
      counted.forEach(port -> LOG.info("{}: {}", port.name(), CounterText.text(port)));
      LOG.info(
          "{}: gone{}",
          options.name,
          options.sockets.isEmpty() ? ", the NICs are the kernel's again" : "");
    }
  }
}
