package braid.tck.program;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a user's arguments for QEMU have already chosen.
record QemuArguments(List<String> words) {
  private static final Pattern MEMORY = Pattern.compile("(?:^|size=)([0-9.]+)([A-Za-z]?)");
  private static final Pattern READ_ONLY =
      Pattern.compile("(?<!auto-)read-only(=on|=true|\": *true)");
  private static final Pattern NO_SNAPSHOT = Pattern.compile("(^|,)snapshot=(off|no|n|false)(,|$)");
  private static final Pattern KITS_NIC = Pattern.compile("netdev(=|\": *\")kit(,|\"|$)");
  private static final Pattern MACHINE_TYPE = Pattern.compile("(?:^|,type=|^type=)([^,=]+)(?:,|$)");

  boolean mentions(String text) {
    return words.stream().anyMatch(word -> word.contains(text));
  }

  boolean has(String option) {
    return words.stream().anyMatch(word -> is(word, option));
  }

  /// Returns the values of these options, in their order.
  List<String> values(String... options) {
    return IntStream.range(1, words.size())
        .filter(i -> Stream.of(options).anyMatch(option -> is(words.get(i - 1), option)))
        .mapToObj(words::get)
        .toList();
  }

  /// QEMU accepts each option with one hyphen or two.
  private static boolean is(String word, String option) {
    return word.equals(option) || word.equals("-" + option);
  }

  /// Returns the type of machine, if one is named.
  Optional<String> machine() {
    return values("-machine", "-M").stream()
        .map(MACHINE_TYPE::matcher)
        .filter(Matcher::find)
        .map(type -> type.group(1))
        .reduce((_, later) -> later);
  }

  /// Returns the accelerators that are named, in the order in which QEMU tries them.
  List<String> accelerators() {
    Stream<String> ofMachine =
        values("-machine", "-M").stream()
            .flatMap(value -> Stream.of(value.split(",", -1)))
            .filter(property -> property.startsWith("accel="))
            .flatMap(property -> Stream.of(property.substring("accel=".length()).split(":", -1)));
    Stream<String> own =
        values("-accel").stream().map(value -> value.replaceAll("^accel=|,.*", ""));
    return Stream.concat(
            has("-enable-kvm") ? Stream.of("kvm") : Stream.empty(), Stream.concat(ofMachine, own))
        .toList();
  }

  /// Returns the user's own `-device` for the kit's NIC.
  Optional<String> nic() {
    return values("-device").stream().filter(KITS_NIC.asPredicate()).findFirst();
  }

  boolean bootsFromNetwork() {
    return values("-boot").stream()
        .anyMatch(boot -> boot.matches("(|.*order=|.*once=)[a-p]*n[a-p]*(,.*)?"));
  }

  /// The shared memory must have the size that `-m` gives, where a plain number means MiB.
  String memory() {
    List<String> given = values("-m");
    Matcher size = MEMORY.matcher(given.isEmpty() ? "1G" : given.getLast());
    if (!size.find()) {
      throw new StartException("QEMU's -m " + given.getLast() + " has no size. Write it as -m 2G");
    }
    return size.group(1) + (size.group(2).isEmpty() ? "M" : size.group(2));
  }

  /// Refuses what would let QEMU write to an image, leave the kit's control, or hide the kit's NIC.
  void check() {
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
    Optional<String> other =
        Stream.of(
                values("-nic").stream().filter(value -> !value.equals("none")),
                values("-net").stream().filter(value -> value.matches("nic(,.*)?")),
                values("-device").stream()
                    .filter(value -> value.contains("netdev") || value.startsWith("virtio-net")))
            .flatMap(some -> some)
            .findFirst();
    if (other.isPresent() && nic().isEmpty()) {
      throw new StartException(
          "QEMU's arguments have another NIC (%s), which the guest might use in place of the kit's."
                  .formatted(other.get())
              + " Omit it, or give a -device with netdev=kit");
    }
  }
}
