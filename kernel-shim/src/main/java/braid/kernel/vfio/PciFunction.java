package braid.kernel.vfio;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One PCI function as sysfs shows it: its identity, its driver, and the way to lend it to
/// vfio-pci.
///
/// Handing over uses `driver_override`, so that no other function of the same vendor and device
/// changes hands (`new_id` would catch them all):
/// ```
///   echo vfio-pci > devices/ADDRESS/driver_override
///   echo ADDRESS  > devices/ADDRESS/driver/unbind        if something drives it
///   echo ADDRESS  > bus/pci/drivers_probe
/// ```
/// Giving back is the same with an empty override.
///
/// A file in [#LENT] says that it was us: after `kill -9` the function stays with vfio-pci, and
/// whoever takes it next gives it back at the end.
///
/// **Thread**: a control thread; every method reads sysfs again. **Errors**: [LinuxException] with
/// the remedy.
public final class PciFunction {
  /// Where sysfs shows the PCI bus.
  public static final Path SYSFS_PCI = Path.of("/sys/bus/pci");

  /// PCI vendor of all virtio devices (VIRTIO 1.3, 4.1.2).
  public static final int VENDOR_VIRTIO = 0x1af4;

  /// Modern virtio-net: 0x1040 + device type 1 (VIRTIO 1.3, 4.1.2.1).
  public static final int DEVICE_NET_MODERN = 0x1041;

  /// Transitional virtio-net, which has the modern interface too (VIRTIO 1.3, 4.1.2.1).
  public static final int DEVICE_NET_TRANSITIONAL = 0x1000;

  private static final String VFIO_PCI = "vfio-pci";

  /// The functions that were taken from their drivers, by address.
  private static final Path LENT = Path.of("/run/braid/vfio");

  private final Path bus;
  private final String address;

  private PciFunction(Path bus, String address) {
    this.bus = bus;
    this.address = address;
  }

  /// The function at `address`.
  ///
  /// @param bus     sysfs folder of the PCI bus, [#SYSFS_PCI] outside of tests
  /// @param address domain, bus, device and function as sysfs writes it: `0000:00:02.0`
  /// @throws LinuxException when there is none
  public static PciFunction at(Path bus, String address) {
    if (!Files.isDirectory(bus.resolve("devices").resolve(address))) {
      throw LinuxException.because(
          "open", Sys.ENOENT(), "no PCI function " + address + "; lspci -D lists them");
    }
    return new PciFunction(bus, address);
  }

  /// All functions with this vendor and one of these device numbers, in the order of their
  /// addresses, which is the same at every boot of the same machine.
  public static List<PciFunction> find(Path bus, int vendor, Set<Integer> devices) {
    List<PciFunction> found = new ArrayList<>();
    Path all = bus.resolve("devices");
    if (!Files.isDirectory(all)) {
      return found;
    }
    try (var entries = Files.list(all)) {
      for (Path entry : entries.sorted().toList()) {
        PciFunction function = new PciFunction(bus, entry.getFileName().toString());
        if (function.vendor() == vendor && devices.contains(function.device())) {
          found.add(function);
        }
      }
    } catch (IOException e) {
      throw failed("read", all, e);
    }
    return found;
  }

  /// All virtio network functions of this machine.
  public static List<PciFunction> virtioNet() {
    return find(SYSFS_PCI, VENDOR_VIRTIO, Set.of(DEVICE_NET_MODERN, DEVICE_NET_TRANSITIONAL));
  }

  /// The functions that were taken from their drivers and not given back, by processes that live or
  /// were killed.
  ///
  /// @param bus as for [#at]
  public static List<PciFunction> lent(Path bus) {
    Path notes = notes(bus);
    if (!Files.isDirectory(notes)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(notes)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(address -> Files.isDirectory(bus.resolve("devices").resolve(address)))
          .sorted()
          .map(address -> new PciFunction(bus, address))
          .toList();
    } catch (IOException e) {
      throw failed("read", notes, e);
    }
  }

  /// Domain, bus, device and function: `0000:00:02.0`.
  public String address() {
    return address;
  }

  /// Vendor number, 16 bits.
  public int vendor() {
    return number("vendor");
  }

  /// Device number, 16 bits.
  public int device() {
    return number("device");
  }

  /// Class code, 24 bits: 0x020000 is an Ethernet controller.
  public int classCode() {
    return number("class");
  }

  /// Number of the IOMMU group.
  ///
  /// @throws LinuxException when the function is in none: there is no IOMMU in front of it
  public int iommuGroup() {
    Path target = link("iommu_group");
    if (target == null) {
      throw LinuxException.because(
          "readlink",
          Sys.ENOENT(),
          "PCI function "
              + address
              + " is in no IOMMU group. Give the machine an IOMMU and turn it on: QEMU -device"
              + " intel-iommu,intremap=on,caching-mode=on and the kernel argument intel_iommu=on");
    }
    return Integer.parseInt(target.getFileName().toString());
  }

  /// Name of the driver that has it, null when none has.
  public @Nullable String driver() {
    Path target = link("driver");
    return target == null ? null : target.getFileName().toString();
  }

  /// Names of the network interfaces that its driver makes of it; none while VFIO has it.
  public List<String> interfaces() {
    List<String> names = new ArrayList<>();
    Path own = bus.resolve("devices").resolve(address);
    // Virtio devices have a bus of their own in between.
    try (Stream<Path> below = Files.find(own.toRealPath(), 3, (path, _) -> inNet(path))) {
      below.map(path -> path.getFileName().toString()).sorted().forEach(names::add);
      return names;
    } catch (IOException e) {
      throw failed("read", own, e);
    }
  }

  private static boolean inNet(Path path) {
    return path.getParent() != null && path.getParent().endsWith("net");
  }

  /// Takes the function away from its driver and gives it to vfio-pci. A network interface of the
  /// old driver disappears with this.
  ///
  /// @return the way back; close it after every file descriptor of the device was closed
  /// @throws LinuxException when vfio-pci does not take it; the old driver has it again then
  public Loan lendToVfio() {
    String before = driver();
    if (VFIO_PCI.equals(before)) {
      return new Loan(this, Files.exists(note()) ? null : before);
    }
    if (!Files.isDirectory(bus.resolve("drivers").resolve(VFIO_PCI))) {
      throw LinuxException.because(
          "open", Sys.ENOENT(), "the driver vfio-pci is not loaded: modprobe vfio-pci");
    }
    hand(VFIO_PCI);
    if (!VFIO_PCI.equals(driver())) {
      hand("");
      throw LinuxException.because(
          "write",
          Sys.EINVAL(),
          "vfio-pci does not take PCI function " + address + "; dmesg says why");
    }
    note(true);
    return new Loan(this, before);
  }

  /// A process drives it through VFIO.
  public boolean inUse() {
    if (!VFIO_PCI.equals(driver())) {
      return false;
    }
    try (VfioGroup _ = VfioGroup.open(iommuGroup())) {
      return false;
    } catch (LinuxException e) {
      return e.errno() == Sys.EBUSY();
    }
  }

  /// Gives a function back that was lent to a process which was killed.
  public void takeBack() {
    try {
      hand("");
    } catch (LinuxException e) {
      if (Files.isDirectory(entry(""))) {
        throw e;
      }
      // It was unplugged, and the next function at this address is not ours.
    }
    note(false);
  }

  private static Path notes(Path bus) {
    return bus.equals(SYSFS_PCI) ? LENT : bus.resolve("lent");
  }

  private Path note() {
    return notes(bus).resolve(address);
  }

  private void note(boolean lent) {
    try {
      if (lent) {
        Files.createDirectories(Objects.requireNonNull(note().getParent()));
        Files.writeString(note(), "");
      } else {
        Files.deleteIfExists(note());
      }
    } catch (IOException e) {
      throw failed("write", note(), e);
    }
  }

  private void hand(String override) {
    // A lone newline clears the override.
    write(entry("driver_override"), override + "\n");
    if (driver() != null) {
      write(entry("driver").resolve("unbind"), address);
    }
    write(bus.resolve("drivers_probe"), address);
  }

  private Path entry(String name) {
    return bus.resolve("devices").resolve(address).resolve(name);
  }

  private int number(String name) {
    Path file = entry(name);
    try {
      return Integer.decode(Files.readString(file).strip());
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  private @Nullable Path link(String name) {
    Path link = entry(name);
    try {
      return Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : null;
    } catch (IOException e) {
      throw failed("readlink", link, e);
    }
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw failed("write", file, e);
    }
  }

  private static LinuxException failed(String call, Path file, IOException e) {
    LinuxException failure =
        LinuxException.because(
            call, Sys.EIO(), "cannot " + call + " " + file + ": " + Failures.words(e));
    failure.initCause(e);
    return failure;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PciFunction that
        && address.equals(that.address)
        && bus.equals(that.bus);
  }

  @Override
  public int hashCode() {
    return Objects.hash(bus, address);
  }

  @Override
  public String toString() {
    return address;
  }

  /// A function lent to vfio-pci. Closing gives it back to its former driver; one that vfio-pci had
  /// already stays there.
  public static final class Loan implements AutoCloseable {
    private final PciFunction function;
    private final @Nullable String before;
    private boolean returned;

    private Loan(PciFunction function, @Nullable String before) {
      this.function = function;
      this.before = before;
    }

    /// What was lent.
    public PciFunction function() {
      return function;
    }

    /// The driver that had it, null for none.
    public @Nullable String before() {
      return before;
    }

    /// Gives the function back; closing it twice does no harm.
    @Override
    public void close() {
      if (returned || VFIO_PCI.equals(before)) {
        return;
      }
      returned = true;
      function.takeBack();
    }
  }
}
