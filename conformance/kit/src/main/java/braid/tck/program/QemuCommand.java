package braid.tck.program;

import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The command line that boots a user's guest with one NIC, which is the kit's device. The serial
/// console is QEMU's standard output. A default gives way where the user's arguments have a choice.
public final class QemuCommand {
  /// The features that QEMU serves itself, whatever a back-end offers. Each has a property.
  public static final long OWN_FEATURES =
      Bits.STATUS
          | Bits.CTRL_VQ
          | Bits.CTRL_RX
          | Bits.CTRL_VLAN
          | Bits.CTRL_RX_EXTRA
          | Bits.CTRL_MAC_ADDR
          | Bits.CTRL_GUEST_OFFLOADS;

  /// The arguments for queues of 1,024 entries. QEMU allows 256 to that, and has 256 by default.
  static final List<String> LARGEST_QUEUES =
      List.of(
          "-global",
          "virtio-net-device.rx_queue_size=1024",
          "-global",
          "virtio-net-device.tx_queue_size=1024");

  private final InstalledQemu qemu;
  private final GuestImage image;
  private final QemuArguments given;
  private final NicTransport transport;
  private final boolean choosesMmioVersion;

  /// Composes the command.
  ///
  /// @param arguments the user's further arguments
  /// @param transport null for that of the user's NIC or machine, or else of the architecture
  /// @throws StartException if a file is missing, or the arguments cannot work or are unsafe
  public QemuCommand(
      InstalledQemu qemu,
      GuestImage image,
      List<String> arguments,
      @Nullable NicTransport transport) {
    this.qemu = qemu;
    this.image = image;
    given = new QemuArguments(List.copyOf(arguments));
    given.check();
    this.transport = transport == null ? usualTransport() : transport;
    choosesMmioVersion = transport != null || given.nic().isEmpty();
    if (this.transport == NicTransport.CCW && qemu.architecture() != Architecture.S390X) {
      throw new StartException("--transport ccw needs s390x. Add --qemu qemu-system-s390x");
    }
    // These would otherwise fail only when the run has begun.
    given.memory();
    image.qemuArguments();
  }

  private NicTransport usualTransport() {
    Optional<String> nic = given.nic();
    if (nic.isPresent()) {
      if (nic.get().contains(NicTransport.MMIO.device("net"))) {
        return NicTransport.MMIO;
      }
      return qemu.architecture() == Architecture.S390X ? NicTransport.CCW : NicTransport.PCI;
    }
    return given.machine().orElse("").equals("microvm")
        ? NicTransport.MMIO
        : qemu.architecture().transport;
  }

  private String machine() {
    boolean microvm = qemu.architecture() == Architecture.X86 && transport.isMmio();
    return given.machine().orElse(microvm ? "microvm" : qemu.architecture().machine);
  }

  /// Refuses options of the kit that this machine cannot follow.
  ///
  /// @param withdrawn  the feature bits that the NIC must not offer
  /// @param translated whether the NIC is behind an IOMMU
  /// @throws StartException if it cannot
  public void check(long withdrawn, boolean translated) {
    if ((withdrawn & Bits.MAC) != 0) {
      throw new StartException("--without MAC: QEMU always offers it. Omit this feature");
    }
    if (translated && !hasVtd() && !given.mentions("iommu")) {
      throw new StartException(
          "--translated: the kit has an IOMMU only for PCI on q35. Give QEMU's arguments for yours");
    }
  }

  private boolean hasVtd() {
    return machine().contains("q35") && transport == NicTransport.PCI;
  }

  /// QEMU complains of a wrong write to queue_enable since 5.1.
  boolean checksQueueEnable() {
    return transport == NicTransport.PCI && qemu.majorVersion() > 5;
  }

  boolean choosesQueueSize() {
    return given.mentions("x_queue_size");
  }

  /// Returns whether the user has asked for a trace, which then belongs in the log.
  boolean traces() {
    return given.has("-trace") || given.mentions("trace:");
  }

  /// Returns the program and all of its arguments.
  ///
  /// @param socket   where the kit's device listens
  /// @param monitor  where the kit listens for QMP
  /// @param features the feature bits that the NIC offers
  List<String> words(Path socket, Path monitor, long features) {
    boolean translated = (features & Bits.ACCESS_PLATFORM) != 0;
    List<String> words = new ArrayList<>(List.of(qemu.program(), "-nodefaults", "-snapshot"));
    addMachine(words);
    if (!given.has("-serial") && !given.mentions("stdio")) {
      words.addAll(List.of("-serial", "stdio"));
    }
    if (translated && hasVtd() && !given.mentions("-iommu")) {
      words.addAll(List.of("-device", "intel-iommu,device-iotlb=on,caching-mode=on"));
    }
    words.addAll(List.of("-chardev", chardev("kit-monitor", monitor)));
    words.addAll(List.of("-qmp", "chardev:kit-monitor", "-d", "guest_errors"));
    QemuTrace.EVENTS.forEach(event -> words.addAll(List.of("-trace", event)));
    words.addAll(List.of("-chardev", chardev("kit", socket)));
    words.addAll(List.of("-netdev", "vhost-user,id=kit,chardev=kit,queues=" + queuePairs()));
    addFeatures(words, features);
    words.addAll(image.qemuArguments(defaultAppend(), transport));
    words.addAll(given.words());
    // Devices come last, so that they take no slot that the user has named.
    if (given.nic().isEmpty()) {
      words.addAll(List.of("-device", nic(translated)));
    }
    // OVMF starts its network stack only if it has a source of random numbers.
    if (transport == NicTransport.PCI) {
      words.addAll(List.of("-device", "virtio-rng-pci"));
    }
    return words;
  }

  /// An emulated microvm has no timer against which Linux can reliably measure the TSC, and the
  /// boot then hangs. A wrong frequency only changes the speed of the guest's clock.
  private String defaultAppend() {
    return GuestImage.DEFAULT_APPEND.replace("ttyS0", qemu.architecture().console)
        + (machine().equals("microvm") && !usesKvm() ? " tsc_early_khz=2000000" : "");
  }

  private static String chardev(String id, Path socket) {
    return "socket,id=" + id + ",path=" + GuestImage.escape(socket.toString());
  }

  private void addMachine(List<String> words) {
    String type = machine().isEmpty() ? "" : machine() + ",";
    // With graphics=off, SeaBIOS copies its screen to the serial port.
    words.addAll(List.of("-machine", type + "memory-backend=kit-memory,graphics=off"));
    words.addAll(List.of("-m", given.memory(), "-display", "none"));
    words.addAll(
        List.of("-object", "memory-backend-memfd,id=kit-memory,share=on,size=" + given.memory()));
    boolean x86 = qemu.architecture() == Architecture.X86;
    // Another board may have a fixed processor.
    if (!qemu.architecture().processor.isEmpty() && (x86 || machine().startsWith("virt"))) {
      words.addAll(List.of("-cpu", qemu.architecture().processor));
    }
    if (x86 && !machine().equals("microvm")) {
      words.addAll(List.of("-vga", "std"));
    }
    if (qemu.kvm() && given.accelerators().isEmpty()) {
      words.addAll(List.of("-accel", "kvm", "-accel", "tcg"));
    }
    if (transport == NicTransport.MMIO && choosesMmioVersion && !given.mentions("force-legacy")) {
      words.addAll(List.of("-global", "virtio-mmio.force-legacy=false"));
    }
  }

  /// Global properties also apply to a NIC that the user has written.
  private static void addFeatures(List<String> words, long features) {
    if ((features & Bits.PACKED) != 0) {
      words.addAll(List.of("-global", "virtio-net-device.packed=on"));
    }
    for (long left = OWN_FEATURES & ~features; left != 0; left &= left - 1) {
      String property = ConstantNames.features(Long.lowestOneBit(left)).toLowerCase(Locale.ROOT);
      words.addAll(List.of("-global", "virtio-net-device." + property + "=off"));
    }
  }

  /// Where KVM is the user's only choice, QEMU uses it or does not start.
  private boolean usesKvm() {
    List<String> chosen = given.accelerators();
    return chosen.isEmpty()
        ? qemu.kvm()
        : chosen.getFirst().equals("kvm") && (qemu.kvm() || !chosen.contains("tcg"));
  }

  private int queuePairs() {
    return given.has("-smp") ? 2 : 1;
  }

  private String nic(boolean translated) {
    String nic =
        transport.device("net")
            + ",netdev=kit"
            + (translated ? ",iommu_platform=on" : "")
            + (queuePairs() > 1 ? ",mq=on" : "");
    if (transport != NicTransport.PCI) {
      return nic;
    }
    return nic
        + (translated ? ",disable-legacy=on,ats=on" : "")
        // The option ROM has iPXE's driver, which would be judged in place of the user's.
        + (given.bootsFromNetwork() || given.mentions("romfile") ? "" : ",romfile=")
        // Under emulation, QEMU 7.2 crashes when a vhost-user NIC uses MSI-X. QEMU 10 does not.
        + (qemu.majorVersion() < 10 && !usesKvm() ? ",vectors=0" : "");
  }
}
