package braid.tck.wire;

import java.util.HexFormat;

/// Bytes as evidence.
public final class Hex {
  private Hex() {}

  /// The first `limit` bytes, and a sign when there are more.
  public static String of(byte[] bytes, int limit) {
    int shown = Math.min(limit, bytes.length);
    return HexFormat.of().formatHex(bytes, 0, shown) + (shown < bytes.length ? "…" : "");
  }

  /// Where two arrays differ first, with some bytes of each.
  public static String difference(byte[] wanted, byte[] came) {
    int at = java.util.Arrays.mismatch(wanted, came);
    if (at < 0) {
      return "equal";
    }
    return "%d and %d bytes, differing from byte %d: %s instead of %s"
        .formatted(wanted.length, came.length, at, part(came, at), part(wanted, at));
  }

  private static String part(byte[] bytes, int from) {
    return from >= bytes.length
        ? "the end"
        : HexFormat.of().formatHex(bytes, from, Math.min(bytes.length, from + 16));
  }
}
