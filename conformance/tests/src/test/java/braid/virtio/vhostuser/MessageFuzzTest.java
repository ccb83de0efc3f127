package braid.virtio.vhostuser;

import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.VhostUserRequest.Side;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Messages of a vhost-user peer, which may be any bytes.
///
/// ```
/// input   0 u8 what: 0 request of a front-end, 1 of a back-end, 2 reply, 3 header and payload
///         1 u8 number of the request    2 u8 file descriptors that came along    3 payload
/// ```
/// **What must hold**: a message is read or refused with a [ProtocolException]; one that was read
/// means the same after it is written and read again.
class MessageFuzzTest {
  @FuzzTest
  void isReadOrRefused(byte[] input) {
    if (input.length < 3) {
      return;
    }
    ByteBuffer payload = ByteBuffer.wrap(input, 3, input.length - 3).slice();
    try {
      switch (input[0] & 3) {
        case 0 -> request(Side.FRONT_END, header(input, 0), payload, input[2]);
        case 1 -> request(Side.BACK_END, header(input, 0), payload, input[2]);
        case 2 -> reply(header(input, VhostUserHeader.REPLY), payload);
        default -> {
          VhostUserHeader header = VhostUserHeader.parse(payload);
          request(Side.FRONT_END, header, payload.position(VhostUserHeader.BYTES), input[2]);
        }
      }
    } catch (ProtocolException e) {
      // refused
    }
  }

  private static VhostUserHeader header(byte[] input, int flags) throws ProtocolException {
    ByteBuffer bytes = ByteBuffer.allocate(VhostUserHeader.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(input[1]).putInt(VhostUserHeader.VERSION | flags).putInt(input.length - 3).flip();
    return VhostUserHeader.parse(bytes);
  }

  private static void request(Side side, VhostUserHeader header, ByteBuffer payload, int fds)
      throws ProtocolException {
    VhostUserMessage message = read(side, header, payload, fds);
    byte[] bytes = VhostUserCodec.encode(message, header.needsReply());
    ByteBuffer again = ByteBuffer.wrap(bytes);
    VhostUserHeader written = VhostUserHeader.parse(again);
    same(message, read(side, written, again.position(VhostUserHeader.BYTES), fds));
  }

  private static VhostUserMessage read(
      Side side, VhostUserHeader header, ByteBuffer payload, int fds) throws ProtocolException {
    return side == Side.FRONT_END
        ? VhostUserCodec.frontend(header, payload, fds)
        : VhostUserCodec.backend(header, payload, fds);
  }

  private static void reply(VhostUserHeader header, ByteBuffer payload) throws ProtocolException {
    VhostUserRequest asked = header.request(Side.FRONT_END).orElse(VhostUserRequest.GET_FEATURES);
    VhostUserReply reply = VhostUserCodec.reply(asked, header, payload);
    ByteBuffer again = ByteBuffer.wrap(VhostUserCodec.encodeReply(asked, reply));
    VhostUserHeader written = VhostUserHeader.parse(again);
    same(reply, VhostUserCodec.reply(asked, written, again.position(VhostUserHeader.BYTES)));
  }

  private static void same(Object read, Object again) {
    if (!again.equals(read)) {
      throw new AssertionError(read + " became " + again);
    }
  }
}
