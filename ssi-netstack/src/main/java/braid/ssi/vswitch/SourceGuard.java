package braid.ssi.vswitch;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;

/// Checks that a frame carries only the sender's own addresses as its source.
///
/// | where | must be among the port's addresses |
/// |---|---|
/// | Ethernet | the source; otherwise it could attract other hosts' frames |
/// | ARP, RARP | the sender's hardware address (RFC 826 `ar$sha`); otherwise neighbours err |
/// | ICMPv6 133 to 137 | the address in each link-layer address option (RFC 4861, 4.6.1) |
///
/// It reads as far as any receiver does: through VLAN tags, LLC/SNAP and IPv6 extension headers.
/// What it cannot check is refused: ARP that is cut short or not for Ethernet, neighbour discovery
/// in fragments (RFC 6980), a first fragment without its upper-layer header (RFC 7112), headers
/// behind the frame's head, where the sender can still change them, and offloads that would write
/// into the bytes that were checked.
///
/// **Not checked**: IP addresses, which a guest may change as it likes; DHCP; tunnels.
final class SourceGuard {
  private static final int ARP_BYTES = 28;
  private static final int ARP_SENDER = 8;
  private static final int ARP_ETHERNET = 1;

  /// Up to this value the type field is a length, and LLC follows (IEEE 802.3, 3.2.6).
  private static final int LENGTH_MAX = 0x05ff;

  private static final int TYPE_JUMBO_LLC = 0x8870;
  private static final int SNAP_SAPS = 0xaaaa;
  private static final int SNAP_BYTES = 8;

  private static final int IPV6_BYTES = 40;
  private static final int IPV6_LENGTH = 4;
  private static final int IPV6_NEXT = 6;
  private static final int HOP_BY_HOP = 0;
  private static final int ROUTING = 43;
  private static final int FRAGMENT = 44;
  private static final int AUTHENTICATION = 51;
  private static final int ICMPV6 = 58;
  private static final int DESTINATION_OPTIONS = 60;
  private static final int EXTENSION_UNIT = 8;
  private static final int FRAGMENT_OFFSET_MASK = 0xfff8;
  private static final int ICMP_CHECKSUM = 2;

  private enum Verdict {
    PASS,
    REFUSE,
    /// Bytes that decide lie behind the head.
    BEYOND_HEAD
  }

  private SourceGuard() {}

  /// `mac` is one of `own`.
  static boolean among(long mac, long[] own) {
    for (long each : own) {
      if (each == mac) {
        return true;
      }
    }
    return false;
  }

  /// The addresses inside ARP and neighbour discovery are the sender's own.
  ///
  /// @param frame has an Ethernet header in its head
  static boolean honest(Frame frame, long[] own) {
    return link(frame, own) == Verdict.PASS;
  }

  /// Only a copy of the whole frame can be checked, as with a long router advertisement.
  static boolean needsCopy(Frame frame, long[] own) {
    return frame.pieces() > 0
        && (frame.headLength() < Ethernet.HEADER_BYTES || link(frame, own) == Verdict.BEYOND_HEAD);
  }

  private static Verdict link(Frame frame, long[] own) {
    int at = VlanTag.payload(frame);
    int type = frame.u16(at - 2);
    while (type <= LENGTH_MAX || type == TYPE_JUMBO_LLC) {
      if (at + SNAP_BYTES > frame.headLength()) {
        return cutShort(frame, at + SNAP_BYTES);
      }
      if (frame.u16(at) != SNAP_SAPS) {
        return unchanged(frame, at + SNAP_BYTES);
      }
      at = VlanTag.payload(frame, at + SNAP_BYTES);
      type = frame.u16(at - 2);
    }
    return switch (type) {
      case Ethernet.TYPE_ARP, Ethernet.TYPE_RARP -> arp(frame, at, own);
      case Ethernet.TYPE_IPV6 -> ipv6(frame, at, own);
      default ->
          VlanTag.isTag(type) ? cutShort(frame, at + Ethernet.TAG_BYTES) : unchanged(frame, at);
    };
  }

  /// The head ends before `end`, inside a header. If the frame does too, it states nothing.
  private static Verdict cutShort(Frame frame, int end) {
    return end > frame.length() ? unchanged(frame, frame.length()) : Verdict.BEYOND_HEAD;
  }

  /// Passes a frame whose first `checked` bytes leave as they are. The sender chooses where a
  /// checksum is written, and with the payload also its value.
  private static Verdict unchanged(Frame frame, int checked) {
    return !offloaded(frame) || frame.checksumStart() >= checked ? Verdict.PASS : Verdict.REFUSE;
  }

  private static boolean offloaded(Frame frame) {
    return frame.needsChecksum() || frame.gsoType() != 0;
  }

  private static Verdict arp(Frame frame, int at, long[] own) {
    if (at + ARP_BYTES > frame.headLength()) {
      return at + ARP_BYTES > frame.length() ? Verdict.REFUSE : Verdict.BEYOND_HEAD;
    }
    boolean honest =
        frame.u16(at) == ARP_ETHERNET
            && frame.u8(at + 4) == 6
            && among(frame.mac(at + ARP_SENDER), own);
    return honest ? unchanged(frame, at + ARP_BYTES) : Verdict.REFUSE;
  }

  private static Verdict ipv6(Frame frame, int ip, long[] own) {
    int at = ip + IPV6_BYTES;
    if (at > frame.headLength()) {
      return cutShort(frame, at);
    }
    // Receivers ignore what follows the payload. Segmentation sets the length anew.
    int payload = frame.gsoType() == 0 ? frame.u16(ip + IPV6_LENGTH) : 0;
    int end = payload == 0 ? frame.length() : Math.min(frame.length(), at + payload);
    int next = frame.u8(ip + IPV6_NEXT);
    boolean fragment = false;
    while (next == ICMPV6 || extension(next)) {
      int needed = at + (next == ICMPV6 ? 1 : EXTENSION_UNIT);
      if (needed > end) {
        return fragment ? Verdict.REFUSE : unchanged(frame, end);
      }
      if (needed > frame.headLength()) {
        return Verdict.BEYOND_HEAD;
      }
      if (next == ICMPV6) {
        return icmp(frame, at, end, fragment, own);
      }
      if (next == FRAGMENT && (frame.u16(at + 2) & FRAGMENT_OFFSET_MASK) != 0) {
        // The first fragment of an inner fragment header would hide the rest.
        return fragment ? Verdict.REFUSE : unchanged(frame, needed);
      }
      fragment |= next == FRAGMENT;
      int bytes = extensionBytes(next, frame.u8(at + 1));
      next = frame.u8(at);
      at += bytes;
    }
    return unchanged(frame, at);
  }

  private static boolean extension(int next) {
    return next == HOP_BY_HOP
        || next == ROUTING
        || next == FRAGMENT
        || next == AUTHENTICATION
        || next == DESTINATION_OPTIONS;
  }

  private static int extensionBytes(int kind, int length) {
    return switch (kind) {
      case FRAGMENT -> EXTENSION_UNIT;
      case AUTHENTICATION -> (length + 2) * 4;
      default -> (length + 1) * EXTENSION_UNIT;
    };
  }

  private static Verdict icmp(Frame frame, int at, int end, boolean fragment, long[] own) {
    boolean ownChecksum =
        frame.gsoType() == 0
            && frame.checksumStart() == at
            && frame.checksumOffset() == ICMP_CHECKSUM;
    if (offloaded(frame) && !ownChecksum) {
      return Verdict.REFUSE;
    }
    int type = frame.u8(at);
    int fixed = NeighbourDiscovery.fixedBytes(type);
    if (fixed == 0) {
      return Verdict.PASS;
    }
    return fragment ? Verdict.REFUSE : options(frame, type, at + fixed, end, own);
  }

  private static Verdict options(Frame frame, int type, int first, int end, long[] own) {
    // A redirect's target option names another host's address by design; its source is checked.
    int ofOthers = type == NeighbourDiscovery.REDIRECT ? NeighbourDiscovery.OPTION_TARGET : 0;
    int option = first;
    while (option + NeighbourDiscovery.OPTION_UNIT <= end) {
      if (option + NeighbourDiscovery.OPTION_UNIT > frame.headLength()) {
        return Verdict.BEYOND_HEAD;
      }
      int kind = frame.u8(option);
      int length = frame.u8(option + 1) * NeighbourDiscovery.OPTION_UNIT;
      boolean address =
          kind == NeighbourDiscovery.OPTION_SOURCE || kind == NeighbourDiscovery.OPTION_TARGET;
      // RFC 4861 4.6: an option without length must be discarded.
      if (length == 0 || (address && kind != ofOthers && !among(frame.mac(option + 2), own))) {
        return Verdict.REFUSE;
      }
      option += length;
    }
    return Verdict.PASS;
  }
}
