package braid.kernel.net;

import java.lang.foreign.Arena;

/// Makes an [XdpRing] without a socket, for tests outside this package.
public final class XdpRings {
  private XdpRings() {}

  /// The writer's side of a ring with `size` entries of 8 bytes.
  public static XdpRing writer(Arena arena, int size) {
    XdpRing.Offsets at = new XdpRing.Offsets(0, 4, 16, 8);
    return new XdpRing(arena.allocate(16 + 8L * size, 8), at, size, Long.BYTES, true);
  }
}
