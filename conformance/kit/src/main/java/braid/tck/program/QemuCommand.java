package braid.tck.program;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The command line that boots a user's guest with one NIC, which is the kit's device. The serial
/// console is QEMU's standard output. A default gives way where the user's arguments have a choice.
///
/// @param qemu      the program
/// @param image     what to boot
/// @param arguments the user's further arguments
public record QemuCommand(InstalledQemu qemu, GuestImage image, List<String> arguments) {
  private static final Pattern MEMORY = Pattern.compile("(?:^|size=)([0-9.]+)([A-Za-z]?)");
  private static final Pattern READ_ONLY =
      Pattern.compile("(?<!auto-)read-only(=on|=true|\": *true)");
  private static final Pattern NO_SNAPSHOT = Pattern.compile("(^|,)snapshot=(off|no|n|false)(,|$)");

  /// Returns the program and all of its arguments.
  ///
  /// @param socket     where the kit listens
  /// @param packed     whether the NIC passes packed rings on
  /// @param translated whether the NIC is behind an emulated VT-d
  /// @throws StartException if a file is missing, or an argument would let QEMU write to an image
  ///     or leave the kit's control
  public List<String> words(Path socket, boolean packed, boolean translated) {
    refuseUnsafeArguments();
    List<String> words = new ArrayList<>(List.of(qemu.program(), "-nodefaults", "-snapshot"));
    // With graphics=off, SeaBIOS copies its screen to the serial port.
    words.addAll(List.of("-machine", "q35,memory-backend=kit-memory,graphics=off", "-m", memory()));
    words.addAll(
        List.of("-object", "memory-backend-memfd,id=kit-memory,share=on,size=" + memory()));
    words.addAll(List.of("-cpu", "max", "-display", "none", "-vga", "std"));
    if (usesKvm()) {
      words.addAll(List.of("-accel", "kvm", "-accel", "tcg"));
    }
    if (!has("-serial") && !mentions("stdio")) {
      words.addAll(List.of("-serial", "stdio"));
    }
    if (translated && !mentions("-iommu")) {
      words.addAll(List.of("-device", "intel-iommu,device-iotlb=on,caching-mode=on"));
    }
    words.addAll(List.of("-chardev", "socket,id=kit,path=" + GuestImage.escape(socket.toString())));
    words.addAll(List.of("-netdev", "vhost-user,id=kit,chardev=kit,queues=" + queuePairs()));
    words.addAll(image.qemuArguments());
    words.addAll(arguments);
    // Devices come last, so that they take no slot that the user has named.
    if (!mentions("netdev=kit")) {
      words.addAll(List.of("-device", nic(packed, translated)));
    }
    // OVMF starts its network stack only if it has a source of random numbers.
    words.addAll(List.of("-device", "virtio-rng-pci"));
    return words;
  }

  private boolean usesKvm() {
    return qemu.kvm() && !has("-accel") && !has("-enable-kvm") && !mentions("accel=");
  }

  private int queuePairs() {
    return has("-smp") ? 2 : 1;
  }

  private String nic(boolean packed, boolean translated) {
    return "virtio-net-pci,netdev=kit"
        + (packed ? ",packed=on" : "")
        + (translated ? ",disable-legacy=on,iommu_platform=on,ats=on" : "")
        + (queuePairs() > 1 ? ",mq=on" : "")
        // The option ROM has iPXE's driver, which would be judged in place of the user's.
        + (values("-boot").stream().anyMatch(QemuCommand::bootsFromNetwork) || mentions("romfile")
            ? ""
            : ",romfile=")
        // Under emulation, QEMU 7.2 crashes when a vhost-user NIC uses MSI-X. QEMU 10 does not.
        + (qemu.majorVersion() < 10 && !usesKvm() ? ",vectors=0" : "");
  }

  private static boolean bootsFromNetwork(String boot) {
    return boot.matches("(|.*order=|.*once=)[a-p]*n[a-p]*(,.*)?");
  }

  /// The shared memory must have the size that `-m` gives, where a plain number means MiB.
  private String memory() {
    List<String> given = values("-m");
    Matcher size = MEMORY.matcher(given.isEmpty() ? "1G" : given.getLast());
    if (!size.find()) {
      throw new StartException("QEMU's -m " + given.getLast() + " has no size. Write it as -m 2G");
    }
    return size.group(1) + (size.group(2).isEmpty() ? "M" : size.group(2));
  }

  private void refuseUnsafeArguments() {
    if (has("-daemonize")) {
      throw new StartException("the kit cannot watch a QEMU in the background. Omit -daemonize");
    }
    // QEMU's -snapshot applies only to -drive and its short forms.
    if (!values("-blockdev").stream().allMatch(READ_ONLY.asPredicate())
        || values("-drive").stream().anyMatch(NO_SNAPSHOT.asPredicate())) {
      throw new StartException(
          "QEMU would write to the image of a -blockdev without read-only=on, or of a -drive with"
              + " snapshot=off. Use --disk or a plain -drive, whose changes are discarded");
    }
  }

  private boolean mentions(String text) {
    return arguments.stream().anyMatch(word -> word.contains(text));
  }

  private boolean has(String option) {
    return arguments.stream().anyMatch(word -> is(word, option));
  }

  private List<String> values(String option) {
    return IntStream.range(1, arguments.size())
        .filter(i -> is(arguments.get(i - 1), option))
        .mapToObj(arguments::get)
        .toList();
  }

  /// QEMU accepts each option with one hyphen or two.
  private static boolean is(String word, String option) {
    return word.equals(option) || word.equals("-" + option);
  }
}
