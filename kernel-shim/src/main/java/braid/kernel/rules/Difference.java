package braid.kernel.rules;

import java.util.regex.Pattern;

/// Something that decides about the frames of an uplink, and would not decide the same about those
/// of its standby port.
///
/// @param name   by which an operator accepts it, as `nft/bridge/fw/forward`. It has only letters,
///               digits and `_./-`; any other character becomes `_`
/// @param text   a sentence without full stop
/// @param remedy the same
public record Difference(String name, String text, String remedy) {
  private static final Pattern ODD = Pattern.compile("[^A-Za-z0-9_./-]");

  public Difference {
    name = plain(name);
  }

  /// A name from the kernel, as it may stand in a command or a message.
  static String plain(String name) {
    return ODD.matcher(name).replaceAll("_");
  }

  /// Rules that cannot be read count as rules that name the uplink.
  static Difference unreadable(String name, RuntimeException cause) {
    return new Difference(
        name, "the rules of " + name + " are unknown: " + cause.getMessage(), "Remove that cause");
  }
}
