package braid.daemon.frontend;

import braid.control.EventHub;
import braid.daemon.bond.BondUnit;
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
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.CounterText;
import braid.daemon.runtime.NodeThreads;
import braid.guest.member.Device;
import braid.guest.member.DeviceWorker;
import braid.guest.member.Members;
import braid.guest.member.SharedArea;
import braid.guest.member.VirtioDriver;
import braid.kernel.vfio.PciFunction;
import braid.port.Port;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.MemberConfig;
import braid.ssi.monitor.Continuity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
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
  /// Its options.
  ///
  /// @param name      of the interface
  /// @param nics      PCI addresses, empty for all virtio NICs
  /// @param sockets   of nodes, to be used instead of NICs; empty for none
  /// @param bond      the bond's settings
  /// @param spinNanos how long the worker polls before it sleeps
  public record Options(
      String name, List<String> nics, List<Path> sockets, BondConfig bond, long spinNanos) {}

  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");
  private static final String NODE = "guest";

  /// How long to wait for a node to answer.
  private static final Duration CONNECT = Duration.ofSeconds(10);

  private final Options options;
  private final ClosingStack undo = new ClosingStack(LOG);
  private final List<Port> counted = new ArrayList<>();
  private final List<VirtioDriver> drivers = new ArrayList<>();
  private final NodeThreads threads;
  private final BondUnit bond;
  private final DeviceWorker worker;
  private final Members members;
  private final CoalescedTask followSoon;

  /// The interface's address; 0 until the devices have joined.
  private long mac;

  private ForegroundStack(Options options, Runnable failed) {
    this.options = options;
    EventHub events = undo.own(new EventHub(InstantSource.system()));
    this.threads = new NodeThreads(1, (int) Math.ceilDiv(options.spinNanos, 1_000), events);
    threads.onFailure(failed);
    threads.start((_, _) -> {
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
    boolean nodes =
        options.bond.health().monitors().stream().anyMatch(Continuity.class::isInstance);
    this.worker = new DeviceWorker(threads.worker(), threads.ring());
    this.members =
        new Members(worker, nodes ? Members.Backend.NODE : Members.Backend.OTHER, new Hooks());
    this.followSoon = new CoalescedTask(threads, this::follow);
  }

  /// Its members are named and ranked by their order, whatever their nodes say.
  private final class Hooks extends BondUnitHooks {
    @Override
    BondUnit unit() {
      return bond;
    }

    @Override
    public void changed() {
      followSoon.run();
    }

    @Override
    public MemberConfig adjust(Device device, MemberConfig member) {
      return new MemberConfig(Device.nameOf(device.number()), member.mac(), -device.number(), 0);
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
    List<Path> sockets = options.sockets;
    List<PciFunction> functions = sockets.isEmpty() ? functions() : List.of();
    int count = sockets.size() + functions.size();
    var limits =
        new VirtioDriver.Limits(0, InterfaceMemory.DEVICE_FRAMES, /* receiveOffloads= */ true);
    SharedArea area =
        new SharedArea(worker, !sockets.isEmpty(), InterfaceMemory.BYTES, count, limits);
    undo.own(area::close);
    for (Path socket : sockets) {
      add(
          area,
          socket.toString(),
          it -> VirtioDriver.connect(worker, it, socket, CONNECT, () -> {}));
    }
    for (PciFunction function : functions) {
      add(
          area,
          function.address(),
          it -> VirtioDriver.take(worker, it, function, () -> {}, () -> {}));
    }
    List<Device> devices = members.devices();
    members.awaitLists(devices);
    mac = devices.getFirst().mac();
    threads.tapMemory(_ -> area.frames());
    GuestUnit guest = present();
    follow();
    drivers.forEach(driver -> counted.add(driver.port()));
    counted.add(bond.bond());
    counted.add(guest.capturePort());
    String names =
        devices.stream().map(it -> it.name() + " = " + it.key()).collect(Collectors.joining(", "));
    LOG.info("{}: ready, MAC {}, members {}", options.name, MacAddresses.text(mac), names);
    return this;
  }

  private void add(SharedArea area, String key, Function<VirtioDriver.Setup, VirtioDriver> opener) {
    VirtioDriver driver = area.open(Device.nameOf(members.freeNumber()), opener);
    undo.own(driver::close);
    drivers.add(driver);
    members.add(key, driver);
  }

  private void follow() {
    if (mac != 0) {
      members.join(mac);
    }
  }

  /// Makes the interface.
  private GuestUnit present() {
    int mtu =
        drivers.stream().mapToInt(VirtioDriver::mtu).filter(bytes -> bytes > 0).min().orElse(1500);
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
            bond.switchUsers(),
            new DeviceGroups(),
            (_, _) -> {},
            _ -> Optional.empty());
    undo.own(guest::close);
    KernelAttachment tap = guest.tap().orElseThrow();
    tap.abandon();
    tap.offload(members.offloads());
    tap.hold(false);
    tap.follow(List.of(), Set.of());
    guest.start();
    return guest;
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

  /// The worker stopped by itself.
  public boolean failed() {
    return !threads.failure().isEmpty();
  }

  /// Takes everything down in reverse order; the NICs go back to the kernel's driver.
  @Override
  public void close() {
    if (!counted.isEmpty()) {
      bond.suspendPooling();
    }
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
