package braid.tck.peer;

import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A host on the wire behind the device: it answers ARP, pings and TCP for every address but the
/// guest's, and leases that one by DHCP. Any thread.
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
public final class WireHost {
  private static final long MAC = Ipv4Frames.HOST_MAC;
  private static final int ARP_BYTES = 42;
  private static final int REQUEST = 8;

  private final int expected;
  private final Consumer<Packet> toGuest;
  private final Prober prober;
  private final DhcpServer dhcp;
  private final Reassembly reassembly = new Reassembly();
  private int guest;
  private int announced;
  private boolean findsAddress;

  /// The last address other than the expected one that the guest has stated by ARP, or 0.
  private int stated;

  private boolean echoes;

  /// A host that has heard nothing yet.
  ///
  /// @param guest   its IPv4 address; ours is the one beside it
  /// @param toGuest takes the host's replies
  public WireHost(int guest, Consumer<Packet> toGuest) {
    this.expected = guest;
    this.guest = guest;
    this.toGuest = toGuest;
    this.prober = new Prober(beside(guest), guest);
    this.dhcp = new DhcpServer(beside(guest), guest);
  }

  private static int beside(int address) {
    int last = (address ^ 3) & 0xff;
    return address ^ (last == 0 || last == 0xff ? 2 : 3);
  }

  /// From now on, also asks for an address that the guest states, and uses it if the guest replies.
  ///
  /// @param known such an address from an earlier boot, or 0
  public synchronized void findAddress(int known) {
    findsAddress = true;
    stated = known;
  }

  /// Returns the guest's address if it is not the expected one, and otherwise 0.
  public synchronized int foundAddress() {
    return guest == expected ? 0 : guest;
  }

  /// Explains, as far as the guest's frames do, why it does not answer ARP; or returns nothing.
  public synchronized String whySilent() {
    if (echoes) {
      return "the guest sent the kit's own requests back, and needs to answer ARP and ping instead";
    }
    return stated == 0 || guest == stated
        ? ""
        : "the guest announced %s, and the kit asked for %s%s"
            .formatted(text(stated), findsAddress ? "that and " : "", text(expected));
  }

  private static String text(int address) {
    return "%d.%d.%d.%d"
        .formatted(address >>> 24, (address >>> 16) & 0xff, (address >>> 8) & 0xff, address & 0xff);
  }

  /// The host's own requests.
  public Prober prober() {
    return prober;
  }

  /// Takes a frame from the guest, which may be malformed.
  public synchronized void gets(Packet packet) {
    byte[] frame = packet.frame();
    if (frame.length <= TestFrames.TRANSPORT) {
      return;
    }
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (in.getChar(12) == 0x0806 && frame.length >= ARP_BYTES) {
      arp(in, packet.source());
    } else if (in.getChar(12) == 0x0800 && frame[14] == 0x45) {
      byte[] reply = ipv4(packet);
      if (reply != null) {
        toGuest.accept(Packet.of(reply));
      }
    }
  }

  private byte @Nullable [] ipv4(Packet packet) {
    byte[] frame = packet.frame();
    if (frame[23] == Ipv4Frames.ICMP) {
      return icmp(packet);
    }
    if (!TestFrames.known(frame) || frame.length < TestFrames.headers(frame)) {
      return null;
    }
    if (frame[23] == Ipv4Frames.UDP) {
      return dhcp.answer(frame);
    }
    prober.tcpReply(frame);
    return TcpSink.answer(frame);
  }

  /// 14 hardware u16, protocol u16, lengths u8 u8, 20 operation u16, 22 sender's addresses, 32 the
  /// target's.
  private void arp(ByteBuffer in, long from) {
    int operation = in.getShort(20);
    int sender = in.getInt(28);
    int target = in.getInt(38);
    if (in.getChar(22) == (MAC >>> 32) && in.getInt(24) == (int) MAC) {
      echoes = true;
      return;
    }
    learn(from, sender, operation == 2 && target == beside(sender));
    if (target == sender) {
      announced++;
    } else if (operation == 1 && target != guest && sender != 0) {
      // A request without a sender asks whether its target is free (RFC 5227), and gets no reply.
      toGuest.accept(arp(from, 2, target, from, sender));
    }
  }

  /// The expected address has precedence, until a ping has been answered.
  private void learn(long mac, int sender, boolean repliesToUs) {
    boolean open = findsAddress && prober.answers() == 0;
    if (sender != expected && sender != 0) {
      stated = sender;
    }
    if (open && (sender == expected || (sender != 0 && repliesToUs && prober.guestMac() < 0))) {
      guest = sender;
    }
    if (sender == guest) {
      prober.learn(mac, guest, beside(guest));
    }
  }

  private static Packet arp(long to, int operation, int ownAddress, long target, int asked) {
    ByteBuffer frame = Ipv4Frames.ethernet(to, 0x0806, ARP_BYTES);
    frame.putShort((short) 1).putShort((short) 0x0800).put((byte) 6).put((byte) 4);
    frame.putShort((short) operation);
    frame.putShort((short) (MAC >>> 32)).putInt((int) MAC).putInt(ownAddress);
    frame.putShort((short) (target >>> 32)).putInt((int) target).putInt(asked);
    return Packet.of(frame.array());
  }

  private byte @Nullable [] icmp(Packet packet) {
    byte[] frame = reassembly.add(packet.frame());
    if (frame == null || frame.length < Prober.PING_HEADERS) {
      return null;
    }
    if (frame[34] == 0) {
      prober.echoReply(frame, (packet.flags() & Packet.NEEDS_CSUM) != 0);
    }
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (frame[34] != REQUEST || in.getInt(30) == guest) {
      return null;
    }
    ByteBuffer out = Ipv4Frames.ethernet(packet.source(), 0x0800, frame.length);
    out.put(frame, TestFrames.ETHERNET, frame.length - TestFrames.ETHERNET);
    out.putInt(26, in.getInt(30)).putInt(30, in.getInt(26)).put(34, (byte) 0);
    Ipv4Frames.balanceIcmp(out.array(), 36);
    return out.array();
  }

  /// An ARP request for the guest's address.
  public synchronized Packet arpRequest() {
    return arpRequest(guest);
  }

  private static Packet arpRequest(int address) {
    return arp(TestFrames.BROADCAST, 1, beside(address), 0, address);
  }

  /// ARP requests for each address that the guest may have.
  public synchronized List<Packet> arpRequests() {
    return findsAddress && stated != 0
        ? List.of(arpRequest(expected), arpRequest(stated))
        : List.of(arpRequest());
  }

  /// Announcements that the guest has made of its own address.
  public synchronized int announced() {
    return announced;
  }
}
