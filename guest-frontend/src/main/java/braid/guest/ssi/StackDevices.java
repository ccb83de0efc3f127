package braid.guest.ssi;

import braid.guest.TransportException;
import braid.guest.discovery.DeviceScan;
import braid.guest.member.Device;
import braid.guest.member.DeviceWorker;
import braid.guest.member.Members;
import braid.guest.member.SharedArea;
import braid.guest.member.VirtioDriver;
import braid.kernel.LinuxException;
import braid.kernel.vfio.PciFunction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens and closes the devices of a stack, which a program names by their locations.
///
/// **Thread**: one at a time, and never the worker.
final class StackDevices {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// How long opening waits for further devices once the first one runs.
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final DeviceWorker worker;
  private final StackBond bond;
  private final Members members;
  private final SharedArea area;
  private final Duration connectTimeout;

  StackDevices(
      DeviceWorker worker,
      StackBond bond,
      Members members,
      SharedArea area,
      Duration connectTimeout) {
    this.worker = worker;
    this.bond = bond;
    this.members = members;
    this.area = area;
    this.connectTimeout = connectTimeout;
  }

  /// The one name of a socket, however its path is written.
  static String location(Path socket) {
    try {
      return socket.toRealPath().toString();
    } catch (IOException _) {
      // Its back-end may not have started yet.
      return socket.toAbsolutePath().normalize().toString();
    }
  }

  /// A PCI address as sysfs writes it.
  ///
  /// @throws IllegalArgumentException when the text is none
  static String location(String address) {
    String lower = address.toLowerCase(Locale.ROOT);
    if (!lower.matches("(\\p{XDigit}{4,8}:)?\\p{XDigit}{2}:\\p{XDigit}{2}\\.[0-7]")) {
      throw new IllegalArgumentException(
          "'" + address + "' is no PCI address. Write it as 0000:01:00.0; lspci -D lists them");
    }
    return lower.indexOf(':') == 2 ? "0000:" + lower : lower;
  }

  /// The error for a device that is named a second time.
  static IllegalArgumentException twice(String location) {
    return new IllegalArgumentException(
        "the stack has the device " + location + " already. Name each device once");
  }

  /// The driver of a stack's device.
  static VirtioDriver driver(Device device) {
    return (VirtioDriver) device.driver();
  }

  /// Adds devices, and waits until one of them runs. The others go on connecting.
  ///
  /// @throws TransportException when none does, with the reason of each
  void connectAll(List<Path> sockets) {
    List<VirtioDriver> all =
        sockets.stream().map(it -> driver(members.add(location(it), connect(it)))).toList();
    VirtioDriver.awaitAny(all, connectTimeout);
    VirtioDriver.awaitAll(all, GRACE);
  }

  /// Begins to connect to a socket. The caller adds the driver to the members, or closes it.
  VirtioDriver connect(Path socket) {
    return open(
        location(socket),
        setup -> VirtioDriver.connectLater(worker, setup, socket, this::announce));
  }

  /// Waits for a driver of [#connect], and closes it if it does not come to run. It uses nothing of
  /// the stack, so other threads may do so meanwhile.
  void await(VirtioDriver driver) {
    try {
      VirtioDriver.awaitAny(List.of(driver), connectTimeout);
    } catch (TransportException e) {
      driver.close();
      throw e;
    }
  }

  Device take(String address) {
    PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, location(address));
    // Before the function is taken from its driver, which could be that of a disk.
    if (!PciFunction.virtioNet().contains(function)) {
      throw new TransportException(
          "PCI function " + function + " is no virtio NIC. Name one that 'lspci -D' shows as such");
    }
    return members.add(
        function.address(),
        open(
            function.address(),
            setup -> VirtioDriver.take(worker, setup, function, bond::changed, this::announce)));
  }

  /// Takes a NIC that a scan has found.
  ///
  /// @return why it cannot be used, with the remedy; empty when it was taken
  Optional<String> take(PciScan scan, DeviceScan.Found found, boolean otherVlan) {
    String obstacle =
        otherVlan ? "it is in another VLAN than the first device" : found.nic().vfioObstacle();
    try {
      if (obstacle.isEmpty()) {
        scan.taken(take(found.nic().address()).key());
        return Optional.empty();
      }
    } catch (LinuxException | TransportException e) {
      obstacle = String.valueOf(e.getMessage());
    }
    scan.refuse(found.nic());
    String message = "device " + found.nic().label() + " cannot be used: " + obstacle;
    LOG.warn("{}", message);
    return Optional.of(message);
  }

  private VirtioDriver open(String location, Function<VirtioDriver.Setup, VirtioDriver> opener) {
    if (find(location).isPresent()) {
      throw twice(location);
    }
    VirtioDriver driver = area.open(Device.nameOf(members.freeNumber()), opener);
    worker.run(() -> driver.port().confine(worker.worker()));
    return driver;
  }

  /// On the worker: a device asks for announcements, as after a live migration.
  private void announce() {
    bond.bond().announce();
  }

  Optional<Device> find(String location) {
    return members.devices().stream().filter(device -> device.key().equals(location)).findFirst();
  }

  /// Takes a device out of the bond, and gives a PCI function back to its former driver.
  void close(Device device) {
    members.remove(device);
    release(device);
  }

  /// The second half of [#close], which may wait for a back-end. Like [#await] it uses nothing of
  /// the stack.
  void release(Device device) {
    try {
      device.driver().close();
    } catch (LinuxException e) {
      if (device.driver().present(List.of())) {
        LOG.warn("{} does not go back to its driver: {}", device.key(), e.getMessage());
      }
    }
  }
}
