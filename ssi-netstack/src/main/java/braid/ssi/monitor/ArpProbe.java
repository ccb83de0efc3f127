package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;

/// Asks one IPv4 host for its MAC.
///
/// ARP on Ethernet (RFC 826), offsets in the frame: 14 hardware type 1, 16 protocol 0x0800, 18
/// lengths 6 and 4, 20 operation, 22 sender MAC, 28 sender IP, 32 target MAC, 38 target IP. A
/// VLAN tag moves them all.
public final class ArpProbe implements TargetProbe.Question {
  static final int OPERATION = 20;
  public static final int SENDER_MAC = 22;
  static final int SENDER_IP = 28;
  public static final int TARGET_MAC = 32;
  static final int TARGET_IP = 38;
  static final int BYTES = 42;
  public static final int REQUEST = 1;
  public static final int REPLY = 2;

  /// 169.254.255.0/24, from which no host may choose its address (RFC 3927, 2.1).
  private static final int LINK_LOCAL = 0xa9fe_ff00;

  /// In the padding of a probe that [ArpLimiter] counts: "BRDL".
  private static final int LIMITED = 0x4252_444c;

  /// In the padding of a request that [TrialRequests] counts: "BRDA" if it states an alias, and
  /// "BRDO" if it states the host's own address.
  static final int STATES_ALIAS = 0x4252_4441;

  static final int STATES_OWN = 0x4252_444f;

  private final int address;

  /// Asks the first host of `target`.
  ArpProbe(ArpTarget target) {
    this(target.address());
  }

  ArpProbe(int address) {
    this.address = address;
  }

  private static int shift(Frame frame) {
    return VlanTag.payload(frame) - Ethernet.HEADER_BYTES;
  }

  /// The ARP operation, 0 for any other frame. The other fields may be read only if there is one.
  public static int operation(Frame frame) {
    boolean arp =
        VlanTag.typeInVlan(frame) == Ethernet.TYPE_ARP
            && frame.headLength() >= BYTES + shift(frame);
    return arp ? frame.u16(OPERATION + shift(frame)) : 0;
  }

  /// The MAC that a frame with an [#operation] names as its sender.
  public static long senderMac(Frame frame) {
    return frame.mac(SENDER_MAC + shift(frame));
  }

  /// The address that it names as its sender.
  public static int senderIp(Frame frame) {
    return frame.i32(SENDER_IP + shift(frame));
  }

  static int targetIp(Frame frame) {
    return frame.i32(TARGET_IP + shift(frame));
  }

  /// `ip` is one that [#linkLocalSender] gives.
  public static boolean linkLocal(int ip) {
    return (ip & ~0xff) == LINK_LOCAL;
  }

  /// A sender address for probes. It differs among most members, so that the target's ARP entry for
  /// it does not keep moving.
  public static int linkLocalSender(long probeMac) {
    return LINK_LOCAL | (int) (1 + probeMac % 254);
  }

  /// Gives an untagged probe that sender address.
  static void linkLocalSender(Frame probe, long probeMac) {
    probe.put32(SENDER_IP, linkLocalSender(probeMac));
  }

  /// Marks an untagged probe for [#limited].
  static void markLimited(Frame probe) {
    probe.put32(BYTES, LIMITED);
  }

  /// `frame` is a probe that counts against its port's budget.
  static boolean limited(Frame frame) {
    return mark(frame) == LIMITED;
  }

  /// What the padding of a request begins with; 0 for any other frame.
  static int mark(Frame frame) {
    boolean padded =
        operation(frame) == REQUEST && frame.headLength() >= BYTES + shift(frame) + Integer.BYTES;
    return padded ? frame.i32(BYTES + shift(frame)) : 0;
  }

  /// Marks a padded request to a client, so that its port limits it together with those of other
  /// bonds. Any other frame stays as it is.
  ///
  /// @param alias it states an alias, and not the host's own address
  public static void markTrial(Frame frame, boolean alias) {
    if (operation(frame) == REQUEST) {
      frame.put32(BYTES + shift(frame), alias ? STATES_ALIAS : STATES_OWN);
    }
  }

  /// Writes a host's answer to a probe, untagged.
  static void reply(Frame frame, long hostMac, int hostIp, long probeMac, int probeIp) {
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, probeMac, hostMac, Ethernet.TYPE_ARP);
    Ethernet.arp(frame, Ethernet.HEADER_BYTES, REPLY);
    frame.putMac(SENDER_MAC, hostMac);
    frame.put32(SENDER_IP, hostIp);
    frame.putMac(TARGET_MAC, probeMac);
    frame.put32(TARGET_IP, probeIp);
  }

  /// `frame` asks whether the host's address is free (RFC 5227, 2.1.1).
  boolean checksAddress(Frame frame) {
    return operation(frame) == REQUEST
        && senderIp(frame) == 0
        && targetIp(frame) == address
        && !limited(frame);
  }

  @Override
  public boolean fromHost(Frame frame) {
    return operation(frame) != 0 && senderIp(frame) == address;
  }

  @Override
  public boolean answers(Frame frame, int type, long probeMac) {
    return operation(frame) == REPLY
        && senderIp(frame) == address
        && frame.mac(TARGET_MAC + shift(frame)) == probeMac
        && frame.mac(Ethernet.DESTINATION) == probeMac;
  }

  @Override
  public long host(Frame frame) {
    return senderMac(frame);
  }

  /// Untagged, and with the sender address 0.0.0.0; see [ArpSender] for when that is safe.
  @Override
  public void write(Frame frame, long probeMac, long to) {
    request(frame, probeMac, 0, to, address);
  }

  /// Writes an untagged request for `address`.
  ///
  /// @param to the host's MAC, 0 to broadcast
  public static void request(Frame frame, long probeMac, int senderIp, long to, int address) {
    long destination = to == 0 ? Ethernet.BROADCAST : to;
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, destination, probeMac, Ethernet.TYPE_ARP);
    Ethernet.arp(frame, Ethernet.HEADER_BYTES, REQUEST);
    frame.putMac(SENDER_MAC, probeMac);
    frame.put32(SENDER_IP, senderIp);
    frame.put32(TARGET_IP, address);
  }
}
