package braid.tck.device;

import braid.tck.peer.Prober;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives a driver frames of every size and with every negotiated offload. Each phase returns if the
/// driver has passed, and throws [RuleViolation] or [NotApplicable] otherwise.
final class FramePhases {
  private static final int ORDINARY = 1514;
  private static final int GSO_UDP = 3;
  private static final int GSO_TCPV6 = 4;
  private static final int GSO_UDP_L4 = 5;
  private static final long SENDER = 0x0200_0000_0a02L;
  private static final long LARGE =
      Bits.GUEST_TSO4 | Bits.GUEST_TSO6 | Bits.GUEST_UFO | Bits.GUEST_USO4;

  private final JudgedLink link;
  private final ProbeTraffic traffic;
  private final Prober prober;
  private final Conduct conduct;
  private @Nullable Boolean resets;

  FramePhases(JudgedLink link, ProbeTraffic traffic) {
    this.link = link;
    this.traffic = traffic;
    this.prober = traffic.prober;
    this.conduct = link.conduct;
  }

  /// Drivers change their method at the smallest and largest sizes, and around powers of two.
  void sizes() {
    int most = traffic.mostData();
    for (int data = 0; data <= most; data++) {
      int frame = Prober.PING_HEADERS + data;
      if (frame < 144 || (frame + 16) % 256 < 32 || data > most - 32 || data % 61 == 0) {
        traffic.ping(data);
      }
    }
    traffic.stream(traffic.lap(), i -> most - i * 61 % most);
  }

  /// A stack ignores bytes after a packet, so the device also puts the end of a ping there.
  void bytesBehindLength() {
    byte[] filler = new byte[32];
    Arrays.fill(filler, (byte) 0xee);
    conduct.behindLength = filler;
    traffic.pings();
    byte[] frame = prober.decoy(200, "the driver read beyond the used length").packet().frame();
    conduct.behindLength = Arrays.copyOfRange(frame, frame.length - 1, frame.length);
    link.toGuest.add(Packet.of(Arrays.copyOf(frame, frame.length - 1)));
    traffic.pings();
  }

  /// Whether the guest resets an ordinary TCP segment for a closed port, which it need not.
  private boolean resets() {
    if (resets == null) {
      var segment = traffic.send(prober.segment(100, false));
      traffic.pings();
      resets = segment.answered();
    }
    return resets;
  }

  void checksums() {
    if (!link.has(Bits.GUEST_CSUM)) {
      throw new NotApplicable("GUEST_CSUM was not negotiated");
    }
    if (resets()) {
      for (int data : new int[] {6, 101, Math.max(6, traffic.mostData() - 12)}) {
        traffic.require(() -> prober.segment(data, true), "TCP segments with NEEDS_CSUM");
      }
    } else {
      traffic.require(() -> prober.partialPing(ProbeTraffic.SMALL), "pings with NEEDS_CSUM");
    }
    conduct.dataValid = true;
    traffic.require(() -> prober.ping(ProbeTraffic.SMALL), "pings with DATA_VALID");
    traffic.pings();
    if (!resets()) {
      throw new NotApplicable(
          "the guest resets no TCP segment, and a ping cannot show that NEEDS_CSUM is ignored");
    }
  }

  /// A frame of each negotiated gso_type. The guest need not answer them.
  private List<Packet> largeFrames(int bytes) {
    List<Packet> packets = new ArrayList<>();
    if (bytes <= ORDINARY) {
      return packets;
    }
    long to = prober.guestMac();
    if (link.has(Bits.GUEST_TSO4)) {
      byte[] frame = TestFrames.tcp(to, SENDER, bytes - 54, 1, 0);
      packets.add(Prober.offloaded(frame, Packet.TCPV4));
      if (link.has(Bits.GUEST_ECN)) {
        frame[47] |= (byte) 0x80; // CWR
        packets.add(Prober.offloaded(frame, Packet.TCPV4 | Packet.ECN));
      }
    }
    if (link.has(Bits.GUEST_TSO6)) {
      packets.add(Prober.offloaded(TestFrames.tcp6(to, SENDER, bytes - 74, 1), GSO_TCPV6));
    }
    if (link.has(Bits.GUEST_UFO)) {
      packets.add(Prober.offloaded(TestFrames.udp(to, SENDER, bytes - 42, 1), GSO_UDP));
    }
    if (link.has(Bits.GUEST_USO4) && link.has(Bits.GUEST_USO6)) {
      packets.add(Prober.offloaded(TestFrames.udp(to, SENDER, bytes - 42, 1), GSO_UDP_L4));
    }
    return packets;
  }

  /// In a large frame, the data of each later buffer looks like a ping with its header. There are
  /// enough frames to empty the ring of a driver that loses a buffer with each.
  void mergedBuffers() {
    if (!link.has(Bits.MRG_RXBUF)) {
      throw new NotApplicable("MRG_RXBUF was not negotiated");
    }
    if (!link.has(LARGE) && link.bufferRoom() >= ORDINARY) {
      throw new NotApplicable(
          "without a segmentation offload every frame fits one of the driver's buffers");
    }
    String fault = "the driver took a later buffer of a merged frame for a new frame";
    byte[] decoy = prober.decoy(18, fault).packet().bytes();
    decoy[10] = 1;
    conduct.laterBuffers = decoy;
    int before = link.receive(queue -> queue.mergedFrames);
    for (int left = traffic.lap(); left > 0; left--) {
      // The last buffer holds exactly the decoy, if all have the same size.
      int bytes =
          (1 + left % 4) * (link.bufferRoom() + Packet.HEADER) + decoy.length - Packet.HEADER;
      List<Packet> kinds = largeFrames(Math.min(bytes, link.frameRoom()));
      if (!kinds.isEmpty()) {
        link.toGuest.add(kinds.get(left / 4 % kinds.size()));
      }
      traffic.ping(traffic.mostData());
    }
    if (link.receive(queue -> queue.mergedFrames) == before) {
      throw new NotApplicable("every frame fitted one of the driver's buffers");
    }
  }

  void largeFramesArriveWhole() {
    if (!link.has(LARGE)) {
      throw new NotApplicable("no segmentation offload for received frames was negotiated");
    }
    int one = link.bufferRoom();
    int most = link.frameRoom();
    int[] sizes =
        IntStream.of(one, one + 1, 2 * one + 12, 2 * one + 13, 4000, 9014, 32_782, most)
            .filter(bytes -> bytes > ORDINARY && bytes <= most)
            .sorted()
            .distinct()
            .toArray();
    boolean byTcp =
        sizes.length > 0 && link.has(Bits.GUEST_TSO4) && resets() && prober.resetsAcknowledge();
    for (int bytes : sizes) {
      link.burst(largeFrames(bytes));
      traffic.ping(ProbeTraffic.SMALL);
      if (byTcp) {
        traffic.require(
            () -> prober.segment(bytes - TestFrames.TCP_HEADERS, true),
            "TCP segments in frames of " + bytes + " bytes, though it resets small ones,");
      }
    }
    if (!largePings(sizes, one) && !byTcp) {
      throw new NotApplicable(
          "the guest neither acknowledges TCP segments in its resets nor answers a ping above its MTU");
    }
  }

  /// A driver that relies on hdr_len is likely to read it only in a frame with a gso_type.
  void largeFramesWithWrongHeaderLength() {
    int bytes = Math.min(4000, link.frameRoom());
    if (link.has(Bits.GUEST_TSO4) && bytes > ORDINARY && resets() && prober.resetsAcknowledge()) {
      conduct.wrongHeaderLength = true;
      traffic.require(
          () -> prober.segment(bytes - TestFrames.TCP_HEADERS, true),
          "large TCP segments with a wrong hdr_len");
    }
  }

  /// A guest need not answer a ping above its MTU, but a reply must be right.
  ///
  /// @param one the longest frame in one buffer
  /// @return whether any was answered
  private boolean largePings(int[] sizes, int one) {
    int limit = link.has(Bits.MTU) ? link.locked(_ -> link.card.mtu(), 0) + 14 : Integer.MAX_VALUE;
    conduct.exceedsMtu = true;
    int answered = 0;
    for (int bytes : IntStream.of(sizes).filter(size -> size <= limit).toArray()) {
      int data = bytes - Prober.PING_HEADERS;
      if (answered == one && bytes == one + 1) {
        // No limit of the stack explains a loss that begins exactly with the second buffer.
        traffic.ping(data);
      } else if (!traffic.answers(() -> prober.ping(data), traffic.patienceMillis)) {
        break;
      }
      answered = bytes;
      // A driver may confuse the buffers of frames that arrive together.
      link.burst(List.of(prober.ping(data).packet(), prober.ping(data).packet()));
      traffic.ping(ProbeTraffic.SMALL);
    }
    traffic.ping(ProbeTraffic.SMALL);
    return answered > 0;
  }
}
