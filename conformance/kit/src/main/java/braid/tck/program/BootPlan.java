package braid.tck.program;

import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// How the kit manages a guest during a whole run.
///
/// @param machine      null if the user starts the front-end
/// @param bootTime     how long the guest may take to give its first answer
/// @param hostile      whether the kit also acts as a broken device
/// @param withdrawn    the feature bits that no offer has
/// @param findsAddress whether the kit also tries the IPv4 address that the guest announces
public record BootPlan(
    @Nullable JudgedMachine machine,
    Duration bootTime,
    boolean hostile,
    long withdrawn,
    boolean findsAddress) {
  /// The most boots of one run, beside the first with each generated offer.
  public static final int BOOTS_MAX = 16;

  private static final long OPTIONAL =
      Bits.DEFINED & ~(Bits.VERSION_1 | Bits.PROTOCOL | Bits.LOG_ALL);

  /// Returns the bits of features that are named as in the specification, with or without a prefix.
  ///
  /// @throws StartException if a name is not that of an optional feature
  public static long features(List<String> names) {
    return names.stream().mapToLong(BootPlan::feature).reduce(0, (some, more) -> some | more);
  }

  private static long feature(String name) {
    String plain =
        name.toUpperCase(Locale.ROOT)
            .replace('-', '_')
            .replaceFirst("^VIRTIO_(NET_|RING_)?F_", "")
            .replaceFirst("^RING_PACKED$", "PACKED")
            .replaceFirst("^INDIRECT_DESC$", "INDIRECT");
    return LongStream.range(0, Long.SIZE)
        .map(bit -> (1L << bit) & OPTIONAL)
        .filter(bit -> bit != 0 && ConstantNames.features(bit).equals(plain))
        .findFirst()
        .orElseThrow(() ->
            new StartException(
                "--without %s: there is no such optional feature. Choose from %s"
                    .formatted(
                        name, ConstantNames.features(OPTIONAL).replaceAll(", bit \\d+", ""))));
  }
}
