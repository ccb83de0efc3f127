package braid.port.offload;

import braid.port.Frame;
import braid.port.Memory;

/// The headers of segments: TSO and USO.
///
/// IPv4: length, identification and checksum; IPv6: payload length; TCP: sequence number, flags and
/// checksum; UDP: length and checksum. FIN and PSH stay on the last segment only, CWR on the first
/// only (RFC 3168). The headers of a [Tunnel] around them are corrected too.
final class SegmentHeaders implements PartHeaders {
  private static final int TCP_BYTES = 20;
  private static final int TCP_CHECKSUM = 16;
  private static final int TCP_FLAGS = 13;
  private static final int TCP_FIN_PSH = 0x09;
  private static final int TCP_CWR = 0x80;

  private final boolean udp;
  private final IpHeader plain = new IpHeader();
  private final Tunnel tunnel = new Tunnel();
  private IpHeader ip = plain;
  private boolean tunnelled;
  private int bytes;

  /// @param udp it is UDP that is to be cut, otherwise TCP
  SegmentHeaders(boolean udp) {
    this.udp = udp;
  }

  @Override
  public boolean find(Frame seen, Frame whole) {
    int least = udp ? UDP_BYTES : TCP_BYTES;
    tunnelled = tunnel.find(seen, whole);
    ip = tunnelled ? tunnel.inner() : plain;
    if (!(tunnelled || ip.find(seen, udp ? UDP : TCP)) || ip.end() + least > seen.headLength()) {
      return false;
    }
    int header = udp ? UDP_BYTES : (seen.u8(ip.end() + 12) >> 4) * 4;
    bytes = ip.end() + header;
    return header >= least && bytes <= seen.headLength();
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public int added() {
    return 0;
  }

  @Override
  public int payload(int wanted) {
    return wanted;
  }

  @Override
  public void correct(long to, int index, int done, int payload, boolean last) {
    long transport = to + ip.end();
    int length = bytes - ip.end() + payload;
    if (udp) {
      IpHeader.put16(transport + UDP_LENGTH, length);
    } else {
      correctTcp(transport, index, done, last);
    }
    ip.segment(to, index, length);
    long pseudo = ip.pseudo(to, length, udp ? UDP : TCP);
    long checksum = transport + (udp ? UDP_CHECKSUM : TCP_CHECKSUM);
    Memory.putShort(checksum, (short) 0);
    Memory.putShort(checksum, Checksum.finish(pseudo + Checksum.sum(transport, length)));
    if (tunnelled) {
      tunnel.correct(to, index, bytes + payload);
    }
  }

  private static void correctTcp(long tcp, int index, int done, boolean last) {
    int sequence = Integer.reverseBytes(Memory.getInt(tcp + 4)) + done;
    Memory.putInt(tcp + 4, Integer.reverseBytes(sequence));
    int flags = Memory.getByte(tcp + TCP_FLAGS) & 0xff;
    flags &= last ? 0xff : ~TCP_FIN_PSH;
    flags &= index == 0 ? 0xff : ~TCP_CWR;
    Memory.putByte(tcp + TCP_FLAGS, (byte) flags);
  }
}
