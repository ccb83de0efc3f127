package braid.sim.segment;

import braid.port.Ethernet;
import java.nio.ByteBuffer;
import java.util.Optional;

/// An IPv4 host that speaks ARP. Its subnet has a prefix of [#PREFIX] bits.
///
/// @param strict it ignores requests from other subnets, as Linux does with `rp_filter`
record ArpResponder(long mac, int address, boolean strict) {
  static final int PREFIX = 24;

  // Offsets in an ARP frame.
  private static final int OPERATION = 20;
  private static final int SENDER_MAC = 22;
  private static final int SENDER_ADDRESS = 28;
  private static final int TARGET_MAC = 32;
  private static final int TARGET_ADDRESS = 38;

  /// Its reply to `frame`, if that asks for it.
  Optional<byte[]> answer(byte[] frame) {
    if (!SwitchedLans.isArp(frame)) {
      return Optional.empty();
    }
    ByteBuffer arp = ByteBuffer.wrap(frame);
    long destination = SwitchedLans.mac(frame, Ethernet.DESTINATION);
    boolean asked =
        (destination == mac || Ethernet.group(destination))
            && arp.getShort(OPERATION) == 1
            && arp.getInt(TARGET_ADDRESS) == address;
    boolean neighbour = Integer.numberOfLeadingZeros(sender(frame) ^ address) >= PREFIX;
    return asked && (neighbour || !strict)
        ? Optional.of(reply(SwitchedLans.mac(frame, Ethernet.SOURCE)))
        : Optional.empty();
  }

  /// The sender's IPv4 address in an ARP frame.
  static int sender(byte[] frame) {
    return ByteBuffer.wrap(frame).getInt(SENDER_ADDRESS);
  }

  /// An ARP reply. To the broadcast address, it is an announcement.
  byte[] reply(long to) {
    ByteBuffer frame = ByteBuffer.allocate(Ethernet.SHORTEST_BYTES);
    frame.putLong(0, to << 16).putLong(Ethernet.SOURCE, mac << 16 | Ethernet.TYPE_ARP);
    frame.putLong(Ethernet.HEADER_BYTES, 0x0001_0800_0604_0002L);
    frame.putLong(SENDER_MAC, mac << 16).putInt(SENDER_ADDRESS, address);
    return frame.putLong(TARGET_MAC, to << 16).array();
  }
}
