package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// All by which a rule can tell an interface from another.
///
/// @param kind  empty for hardware
/// @param group as `ip link set group` sets it
record PortIdentity(String name, int index, String kind, int group) {
  /// An uplink, and the port that stands in for it.
  record Pair(PortIdentity uplink, PortIdentity standby) {}

  /// A name or kind as the kernel compares it.
  static byte[] padded(String text) {
    return Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), Sys.IFNAMSIZ());
  }
}
