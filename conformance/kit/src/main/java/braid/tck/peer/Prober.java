package braid.tck.peer;

import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Makes requests for the guest, and compares each reply with its request. Any thread.
///
/// Every guest answers pings. One that has TCP also resets a segment for a closed port, which shows
/// that an offloaded frame has reached its stack.
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
public final class Prober {
  /// Bytes of a ping's frame before its data.
  public static final int PING_HEADERS = 42;

  /// The TCP payload of a full-sized frame.
  public static final int MSS = 1460;

  /// Replies to older requests are ignored.
  private static final int REMEMBERED = 4096;

  private static final short IDENTIFIER = 0x4b17;
  private static final int CLOSED_PORT = 4;
  private static final int FIRST_PORT = 0xc000;
  private static final int RST = 4;
  private static final int PSH = 8;
  private static final int ACK = 16;

  private int own;
  private int guest;
  private final @Nullable Probe[] recent = new Probe[REMEMBERED];
  private long guestMac = -1;
  private boolean acknowledges;
  private int made;
  private int answers;
  private int newestAnswered;
  private String damage = "";

  Prober(int own, int guest) {
    this.own = own;
    this.guest = guest;
  }

  /// Directs all further requests to the guest with these addresses.
  ///
  /// @param from the host's own IPv4 address
  synchronized void learn(long mac, int address, int from) {
    guest = address;
    own = from;
    guestMac = mac;
  }

  /// The guest's MAC address, or -1 before its first ARP message.
  public synchronized long guestMac() {
    return guestMac;
  }

  /// A ping with 0 to 65,507 bytes of data.
  public synchronized Probe ping(int data) {
    return remember(Packet.of(echoRequest(data, 36)), "");
  }

  /// A ping whose whole reply proves a fault, which `fault` describes.
  public synchronized Probe decoy(int data, String fault) {
    return remember(Packet.of(echoRequest(data, 36)), fault);
  }

  /// A ping with NEEDS_CSUM and at least 2 bytes of data. Its sum is valid both before and after
  /// completion, because some drivers complete only the checksums of TCP and UDP.
  public synchronized Probe partialPing(int data) {
    Packet packet = Packet.of(echoRequest(data, PING_HEADERS));
    return remember(packet.sum(Packet.NEEDS_CSUM, TestFrames.TRANSPORT, 2), "");
  }

  private byte[] echoRequest(int data, int balancedAt) {
    ByteBuffer frame = Ipv4Frames.ipv4(guestMac, own, guest, Ipv4Frames.ICMP, 8 + data);
    frame.putInt(8 << 24).putShort(IDENTIFIER).putShort((short) ++made);
    // The data differs by ping and by position, so that stale or misplaced bytes show.
    int value = made * 0x9e37_79b9;
    for (int i = 0; i < data; i++) {
      value = value * 1_664_525 + 1_013_904_223;
      frame.put((byte) (value >>> 24));
    }
    Ipv4Frames.balanceIcmp(frame.array(), balancedAt);
    return frame.array();
  }

  /// A TCP segment with at least 6 bytes of data, for a closed port.
  ///
  /// @param offloaded it has NEEDS_CSUM, and a gso_type if the data exceeds [#MSS]
  public synchronized Probe segment(int data, boolean offloaded) {
    ByteBuffer out = Ipv4Frames.ipv4(guestMac, own, guest, Ipv4Frames.TCP, 20 + data);
    out.putShort((short) (FIRST_PORT + ++made % REMEMBERED)).putShort((short) CLOSED_PORT);
    out.putLong(0).put((byte) 0x50).put((byte) PSH).putShort((short) -1);
    TestFrames.complete(out.array());
    int type = data > MSS ? Packet.TCPV4 : 0;
    return remember(offloaded ? offloaded(out.array(), type) : Packet.of(out.array()), "");
  }

  /// A frame of TCP or UDP with NEEDS_CSUM and this gso_type.
  public static Packet offloaded(byte[] frame, int gsoType) {
    int headers = gsoType == 0 ? 0 : TestFrames.headers(frame);
    int size = gsoType == 0 ? 0 : TestFrames.TCP_HEADERS + MSS - headers;
    return Packet.of(TestFrames.partial(frame))
        .set(
            Packet.NEEDS_CSUM,
            gsoType,
            headers,
            size,
            TestFrames.transport(frame),
            TestFrames.sumOffset(frame));
  }

  private Probe remember(Packet packet, String forbidden) {
    Probe probe = new Probe(made, packet, forbidden);
    recent[made % REMEMBERED] = probe;
    return probe;
  }

  /// Takes an ICMP echo reply of at least [#PING_HEADERS] bytes.
  ///
  /// @param partial the driver has left the checksum to the device
  synchronized void echoReply(byte[] frame, boolean partial) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    Probe probe = recent[in.getChar(40) % REMEMBERED];
    if (in.getShort(38) != IDENTIFIER || probe == null || (char) probe.number != in.getChar(40)) {
      return;
    }
    String difference = difference(probe.packet.frame(), frame, partial);
    if (probe.forbidden.isEmpty()) {
      note(probe, difference, frame);
    } else if (difference.isEmpty()) {
      note(probe, "shows that " + probe.forbidden, frame);
    }
  }

  private String difference(byte[] request, byte[] reply, boolean partial) {
    int end = Ipv4Frames.end(request);
    // A sender may pad a frame to Ethernet's minimum, or to a whole word.
    if (reply.length < end || reply.length > Math.max(64, (end + 3) & ~3)) {
      return "has " + reply.length + " bytes";
    }
    int at = Arrays.mismatch(request, PING_HEADERS, end, reply, PING_HEADERS, end);
    if (at >= 0) {
      return "differs from it at byte " + (PING_HEADERS + at);
    }
    ByteBuffer in = ByteBuffer.wrap(reply);
    Packet packet = Packet.of(reply);
    if (packet.destination() != Ipv4Frames.HOST_MAC
        || packet.source() != guestMac
        || in.getInt(26) != guest
        || in.getInt(30) != own) {
      return "has a wrong address";
    }
    if (Ipv4Frames.end(reply) != end || Ipv4Frames.headerSum(reply) != 0xffff) {
      return "has a damaged IPv4 header";
    }
    boolean summed = partial || TestFrames.sum(reply, TestFrames.TRANSPORT, end, 0) == 0xffff;
    return summed ? "" : "has a wrong ICMP checksum";
  }

  /// Takes a TCP segment with a whole header. Most resets acknowledge the data that has arrived.
  synchronized void tcpReply(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    Probe probe = recent[in.getChar(36) % REMEMBERED];
    // A guest that cuts a large segment resets each piece, so only the last reset counts.
    if (probe != null
        && !probe.answered
        && in.getChar(34) == CLOSED_PORT
        && (frame[47] & RST) != 0) {
      int data = probe.packet.frame().length - TestFrames.TCP_HEADERS;
      boolean whole = (frame[47] & ACK) != 0 && in.getInt(42) == data;
      acknowledges |= whole;
      if (whole || data <= MSS) {
        note(probe, "", frame);
      }
    }
  }

  private void note(Probe probe, String difference, byte[] reply) {
    if (difference.isEmpty() && !probe.answered) {
      probe.answered = true;
      answers++;
      newestAnswered = Math.max(newestAnswered, probe.number);
    } else if (damage.isEmpty()) {
      String what = difference.isEmpty() ? "came twice" : difference;
      damage = "the reply to %s %s: %s".formatted(probe, what, Hex.of(reply, 48));
    }
    notifyAll();
  }

  /// Whether the guest's resets say how much data has arrived, as those for a large segment must.
  public synchronized boolean resetsAcknowledge() {
    return acknowledges;
  }

  /// How many requests have got the right reply.
  public synchronized int answers() {
    return answers;
  }

  /// The highest number among them, or 0.
  public synchronized int newestAnswered() {
    return newestAnswered;
  }

  /// Describes the first wrong reply since the last call; empty if there was none.
  public synchronized String takeDamage() {
    String first = damage;
    damage = "";
    return first;
  }

  /// Ignores the replies to all requests so far.
  public synchronized void forget() {
    Arrays.fill(recent, null);
    damage = "";
  }

  /// Waits for a reply for at most `millis`, unless [#answers] already differs from `known`.
  @SuppressWarnings("WaitNotInLoop") // the caller has the loop
  public synchronized void awaitReply(int known, long millis) throws InterruptedException {
    if (answers == known) {
      wait(millis);
    }
  }
}
