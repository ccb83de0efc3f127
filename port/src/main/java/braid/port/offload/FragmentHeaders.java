package braid.port.offload;

import braid.port.Frame;
import braid.port.Memory;
import java.util.concurrent.ThreadLocalRandom;

/// The headers of fragments: UFO, which leaves a whole datagram to be cut by IP. Only Linux before
/// 4.14 sends such frames.
///
/// The UDP header belongs to what is cut, so only the first fragment has it, with the checksum of
/// the whole. IPv4 has the fragment's place in its header; IPv6 has a header of its own for that
/// (RFC 8200, 4.5):
/// ```
/// 0 next header u8   1 reserved u8   2 offset / 8, 3 bits flags u16   4 identification u32
/// ```
final class FragmentHeaders implements PartHeaders {
  private static final int V6_FRAGMENT = 44;
  private static final int V6_FRAGMENT_BYTES = 8;
  private static final int V4_MORE = 0x2000;
  private static final int V6_MORE = 1;

  private final IpHeader ip = new IpHeader();
  private int identification = ThreadLocalRandom.current().nextInt();
  private short checksum;

  @Override
  public boolean find(Frame seen, Frame whole) {
    if (!ip.find(seen, UDP) || ip.end() + UDP_BYTES > seen.headLength()) {
      return false;
    }
    identification++;
    // The sum of the pseudo-header stands where the checksum is to be.
    checksum = Checksum.finish(Checksum.sum(whole, ip.end()));
    return true;
  }

  @Override
  public int bytes() {
    return ip.end();
  }

  @Override
  public int added() {
    return ip.version6() ? V6_FRAGMENT_BYTES : 0;
  }

  /// Fragments begin at multiples of eight bytes.
  @Override
  public int payload(int wanted) {
    return wanted & -8;
  }

  @Override
  public void correct(long to, int index, int done, int payload, boolean last) {
    ip.length(to, added() + payload);
    if (ip.version6()) {
      long header = to + ip.end();
      Memory.putByte(to + ip.next(), (byte) V6_FRAGMENT);
      Memory.putShort(header, (short) UDP);
      IpHeader.put16(header + 2, done | (last ? 0 : V6_MORE));
      Memory.putInt(header + 4, identification);
    } else {
      IpHeader.put16(to + ip.start() + 6, done / 8 | (last ? 0 : V4_MORE));
      ip.checksum(to);
    }
    if (index == 0) {
      Memory.putShort(to + ip.end() + added() + UDP_CHECKSUM, checksum);
    }
  }
}
