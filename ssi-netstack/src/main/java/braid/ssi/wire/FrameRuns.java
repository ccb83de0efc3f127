package braid.ssi.wire;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;

/// Sorts a batch into *runs*, so that a bond or a switch applies its rules to the first frame of
/// each and lets the others follow. It decides nothing itself.
///
/// A run is consecutive *data frames* of one VLAN and zone that agree in the address which the
/// caller names. Any other frame is a run of its own. A data frame:
///
/// - is unicast, and has no tag or one 802.1Q tag that names a VLAN;
/// - is IPv4, or TCP or UDP directly in IPv6;
/// - has those headers in its head, and asks for no offload that writes into them.
///
/// So it is no probe, no message of a bond and no statement about an address. A rule that reads
/// more of such a frame than its addresses, VLAN and zone has to be asked for each frame.
///
/// The *end* of a run is the index behind the run that begins at `from`, so at least `from + 1`;
/// `to` is the index behind the last frame. Nothing is read behind the first frame that differs, and
/// nothing is allocated.
public final class FrameRuns {
  private static final int NO_DATA = -1;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int IPV6_BYTES = 40;

  /// Masks for eight bytes that begin with an address, as they lie in memory.
  private static final long ADDRESS = 0xffff_ffff_ffffL;

  private static final long GROUP_BIT = 1;

  private FrameRuns() {}

  /// The frames have the same source.
  public static int endOfSource(Frame[] frames, int from, int to) {
    return end(frames, from, to, GROUP_BIT, ADDRESS);
  }

  /// The frames have the same destination.
  public static int endOfDestination(Frame[] frames, int from, int to) {
    return end(frames, from, to, ADDRESS, 0);
  }

  /// How many of the `count` frames come before the first of an EtherType. A port that takes that
  /// type out of a batch leaves these where they are.
  public static int before(int type, Frame[] frames, int count) {
    int i = 0;
    while (i < count && Ethernet.type(frames[i]) != type) {
      i++;
    }
    return i;
  }

  private static int end(Frame[] frames, int from, int to, long ofDestination, long ofSource) {
    Frame first = frames[from];
    int vlan = from + 1 == to ? NO_DATA : vlanOfData(first);
    if (vlan == NO_DATA || Ethernet.group(first.mac(Ethernet.DESTINATION))) {
      return from + 1;
    }
    byte zone = first.zone();
    long destination = Memory.getLong(first.head());
    long source = Memory.getLong(first.head() + Ethernet.SOURCE);
    for (int i = from + 1; i < to; i++) {
      Frame frame = frames[i];
      long head = frame.head();
      if (vlanOfData(frame) != vlan
          || frame.zone() != zone
          || ((Memory.getLong(head) ^ destination) & ofDestination) != 0
          || ((Memory.getLong(head + Ethernet.SOURCE) ^ source) & ofSource) != 0) {
        return i;
      }
    }
    return to;
  }

  /// The VLAN of what is a data frame unless it is for a group; 0 without a tag.
  private static int vlanOfData(Frame frame) {
    int ip = Ethernet.HEADER_BYTES;
    if (frame.headLength() < ip + Ethernet.TAG_BYTES) {
      return NO_DATA;
    }
    int vlan = 0;
    int type = frame.u16(Ethernet.TYPE);
    if (type == Ethernet.TYPE_VLAN) {
      vlan = frame.u16(ip) & Ethernet.VLAN_MASK;
      // A switch writes into each tag that has only a priority.
      type = vlan == 0 ? type : frame.u16(ip + 2);
      ip += Ethernet.TAG_BYTES;
    }
    if (type == Ethernet.TYPE_IPV4) {
      return unchanged(frame, ip) ? vlan : NO_DATA;
    }
    if (type != Ethernet.TYPE_IPV6 || frame.headLength() < ip + IPV6_BYTES) {
      return NO_DATA;
    }
    int next = frame.u8(ip + NeighbourDiscovery.NEXT_HEADER);
    return (next == TCP || next == UDP) && unchanged(frame, ip + IPV6_BYTES) ? vlan : NO_DATA;
  }

  /// Whether no offload writes into the first `bytes`.
  private static boolean unchanged(Frame frame, int bytes) {
    return (!frame.needsChecksum() && frame.gsoType() == 0) || frame.checksumStart() >= bytes;
  }
}
