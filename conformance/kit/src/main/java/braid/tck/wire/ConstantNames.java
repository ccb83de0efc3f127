package braid.tck.wire;

import java.lang.reflect.Field;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The names of features and requests for reports, taken from [Bits] and [Request].
public final class ConstantNames {
  private static final String PROTOCOL_PREFIX = "P_";
  private static final Set<String> NOT_REQUESTS =
      Set.of("LAST", "VERSION", "REPLY", "NEED_REPLY", "HEADER_BYTES", "NO_FD");

  private ConstantNames() {}

  /// Names virtio features, separated by commas.
  public static String features(long bits) {
    return bits(bits, name -> !name.startsWith(PROTOCOL_PREFIX));
  }

  /// Names vhost-user protocol features, separated by commas.
  public static String protocolFeatures(long bits) {
    return bits(bits, name -> name.startsWith(PROTOCOL_PREFIX))
        .replaceAll("\\b" + PROTOCOL_PREFIX, "");
  }

  /// Names a request.
  public static String request(int number) {
    return find(Request.class, number, name -> !NOT_REQUESTS.contains(name))
        .orElse("request " + number);
  }

  private static String bits(long bits, Predicate<String> eligible) {
    return String.join(
        ", ",
        IntStream.range(0, Long.SIZE)
            .filter(bit -> (bits >>> bit & 1) != 0)
            .mapToObj(bit -> find(Bits.class, 1L << bit, eligible).orElse("bit " + bit))
            .toList());
  }

  private static Optional<String> find(Class<?> constants, long value, Predicate<String> eligible) {
    try {
      for (Field field : constants.getFields()) {
        if (eligible.test(field.getName()) && field.getLong(null) == value) {
          return Optional.of(field.getName());
        }
      }
      return Optional.empty();
    } catch (IllegalAccessException e) {
      throw new LinkageError("the constants are public", e);
    }
  }
}
