package braid.vm.debian;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The small test guest as a libvirt domain of type `kvm`, for a [KvmHost].
///
/// @param braid  the guest has Java and Braid on two disks, and leaves its NIC to Braid's driver
/// @param pieces XML in the format of `braid guest-config`, whose comments name each piece's place
/// @param script runs after the boot up to its first failure, and prints to the console
@NullMarked
record KvmDomain(String name, boolean braid, String pieces, String script) {
  /// The host's folder with the guest's kernel and disks.
  static final String IMAGES = "/var/lib/libvirt/images";

  /// The guest prints this and the script's exit status.
  static final String ENDED = "the script ended with";

  /// Each exit from a guest costs the emulated host milliseconds. So the guest does not probe for
  /// further PCI root buses, and takes its TSC for 16 GHz, which slows its clock and timer ticks.
  private static final String KERNEL_WORDS =
      "console=ttyS0 quiet mitigations=off no_timer_check cryptomgr.notests intel_iommu=on"
          + " pci=lastbus=0 no-kvmclock tsc=reliable tsc_early_khz=16000000";

  /// The script is encoded, because libvirt passes XML entities in such an entry on unresolved.
  private static final String DOMAIN =
      """
      <domain type='kvm'>
        <name>%s</name>
        <memory unit='MiB'>%d</memory>
        <cpu mode='host-passthrough'/>
        <sysinfo type='fwcfg'>
          <entry name='opt/braid/run'>echo %s | base64 -d | dd of=/run/test; sh -e /run/test; echo %s $?</entry>
        </sysinfo>
        <os>
          <type arch='x86_64' machine='q35'>hvm</type>
          <kernel>%s/vmlinux</kernel>
          <initrd>%<s/initramfs.cpio</initrd>
          <cmdline>%s</cmdline>
        </os>
        <features><acpi/><apic/>%s</features>
        <devices>
          <serial type='file'><source path='%s'/></serial>
          <controller type='usb' model='none'/>
          <memballoon model='none'/>
          %s
        </devices>
        %s
      </domain>
      """;

  String consoleFile() {
    return "/var/log/libvirt/qemu/" + name + ".console";
  }

  String xml() {
    return DOMAIN.formatted(
        name,
        braid ? 512 : 256,
        Base64.getEncoder().encodeToString(script.getBytes(StandardCharsets.UTF_8)),
        ENDED,
        IMAGES,
        KERNEL_WORDS + (braid ? " braid.mode=braid" : ""),
        piecesIn("features"),
        consoleFile(),
        piecesIn("devices") + (braid ? disk("jre", "vda") + disk("app", "vdb") : ""),
        piecesIn("domain"));
  }

  private String piecesIn(String element) {
    return Pattern.compile("(?m)^<!-- In <" + element + ">:.*\n((?s:.*?))(?=^<!-- In |\\z)")
        .matcher(pieces)
        .results()
        .map(piece -> piece.group(1))
        .collect(Collectors.joining());
  }

  private static String disk(String file, String device) {
    return """
    <disk type='file'>
      <source file='%s/%s.squashfs'/><target dev='%s' bus='virtio'/><readonly/>
    </disk>
    """
        .formatted(IMAGES, file, device);
  }
}
