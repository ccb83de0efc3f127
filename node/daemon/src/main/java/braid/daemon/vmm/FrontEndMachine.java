package braid.daemon.vmm;

import braid.daemon.vmm.Vmm.Piece;
import java.util.ArrayList;
import java.util.List;

/// The definition of a virtual machine that runs Braid's front-end: a q35 machine with an Intel
/// IOMMU, and each device behind a PCIe root port of its own.
///
/// A root port isolates its device, which therefore has an IOMMU group of its own, as VFIO
/// requires. A root port is also the only place of a q35 machine that takes a hot-plugged PCIe
/// device, and cannot be added later, so there are spare ones.
final class FrontEndMachine {
  private static final int SPARE_PORTS = 4;
  private static final int FUNCTIONS = 8;

  /// Root ports take the slots from here on. QEMU gives other devices the lowest free slots, and
  /// the chipset has those from 0x1d.
  private static final int FIRST_SLOT = 0x18;

  /// Chassis numbers must be unique, and other root ports usually have small ones.
  private static final int FIRST_CHASSIS = 200;

  /// The number of root ports in a q35 domain that virt-install has made.
  private static final int USUAL_LIBVIRT_PORTS = 14;

  private static final String TRANSLATED = ",disable-legacy=on,iommu_platform=on,ats=on";

  private static final List<String> KERNEL =
      List.of(
          "Run 'braid guest enable' in the guest. A kernel with the IOMMU off needs intel_iommu=on.",
          "A guest that keeps the kernel's virtio_net driver is much faster with iommu=pt as well,",
          "but the IOMMU then no longer protects its memory from devices that the kernel drives.");

  /// It does not spell out the option, because an XML comment cannot have two hyphens in a row.
  private static final List<String> TRANSPARENT =
      List.of(
          "In the guest, enable the transparent mode, as 'braid guest enable -h' shows.",
          "A kernel with the IOMMU off needs intel_iommu=on.",
          "Keep the MAC addresses that begin with b2:a1:d0: they mark the added devices.");

  private FrontEndMachine() {}

  /// Whether one of a guest's devices is behind the IOMMU.
  static boolean translated(GuestDevice device, List<GuestDevice> all) {
    return device.added() || !all.getLast().added();
  }

  private static List<String> advice(List<GuestDevice> devices) {
    return devices.getLast().added() ? TRANSPARENT : KERNEL;
  }

  static List<Piece> libvirt(List<GuestDevice> devices, Qemu qemu) {
    List<Piece> pieces = new ArrayList<>();
    pieces.add(Vmm.sharedMemory());
    pieces.add(
        new Piece(
            "<os>",
            List.of("In place of its type. Only a q35 machine can have the IOMMU."),
            "<type arch='x86_64' machine='q35'>hvm</type>\n"));
    pieces.add(
        new Piece(
            "<features>",
            List.of("Beside acpi, which must be there. Interrupt remapping needs it."),
            "<ioapic driver='qemu'/>\n"));
    List<String> note = new ArrayList<>(List.of("The IOMMU."));
    note.addAll(advice(devices));
    pieces.add(
        new Piece(
            Vmm.DEVICES,
            note,
            """
            <iommu model='intel'>
              <driver intremap='on' caching_mode='on' iotlb='on'%s/>
            </iommu>
            """
                .formatted(qemu.emulatesX2apic() ? " eim='on'" : "")));
    pieces.add(
        new Piece(
            Vmm.DEVICES,
            List.of(
                "libvirt adds PCIe root ports up to this index, which leaves some for hot-plug.",
                "Leave it out if the domain has a controller with this index."),
            "<controller type='pci' index='%d' model='pcie-root-port'/>\n"
                .formatted(USUAL_LIBVIRT_PORTS + devices.size() + SPARE_PORTS)));
    pieces.addAll(Vmm.interfaces(devices, qemu, true));
    return pieces;
  }

  static Piece qemu(List<GuestDevice> devices, Qemu qemu, String memory) {
    GuestDevice first = devices.getFirst();
    List<String> note = new ArrayList<>();
    note.add("Guest " + first.name() + ": arguments for QEMU. Put them before any other -device.");
    note.addAll(advice(devices));
    note.addAll(Vmm.versionNotes(first, qemu));
    List<String> lines = new ArrayList<>();
    lines.add(Vmm.memory(memory, qemu.kvm() ? "q35,kernel-irqchip=split," : "q35,"));
    lines.add(
        "-device intel-iommu,intremap=on,caching-mode=on,device-iotlb=on"
            + (qemu.emulatesX2apic() ? ",eim=on" : ""));
    // Whole slots, so that the machine stays the same when a few NICs have been added.
    int ports = Math.ceilDiv(devices.size() + SPARE_PORTS, FUNCTIONS) * FUNCTIONS;
    for (int i = 0; i < ports; i++) {
      lines.add(
          "-device pcie-root-port,id=%s,chassis=%d,addr=0x%x.%d%s"
              .formatted(
                  port(i),
                  FIRST_CHASSIS + i,
                  FIRST_SLOT + i / FUNCTIONS,
                  i % FUNCTIONS,
                  i % FUNCTIONS == 0 ? ",multifunction=on" : ""));
    }
    for (int i = 0; i < devices.size(); i++) {
      GuestDevice device = devices.get(i);
      lines.addAll(
          Vmm.arguments(
              device,
              qemu,
              placement(device, i) + (translated(device, devices) ? TRANSLATED : "")));
    }
    return new Piece(Qemu.PROGRAM, note, Vmm.continued(lines));
  }

  /// The monitor's commands that add the device with this index, counted from 0.
  static Piece monitor(GuestDevice device, int index, Qemu qemu) {
    return new Piece(
        "monitor",
        List.of("Commands for the monitor of the running QEMU."),
        "chardev-add %s\nnetdev_add %s\ndevice_add %s\n"
            .formatted(
                Vmm.chardev(device, qemu),
                Vmm.netdev(device),
                Vmm.nic(device, qemu) + placement(device, index) + TRANSLATED));
  }

  private static String placement(GuestDevice device, int index) {
    return ",id=" + Vmm.id(device) + "-nic,bus=" + port(index);
  }

  private static String port(int index) {
    return "braid.port" + (index + 1);
  }
}
