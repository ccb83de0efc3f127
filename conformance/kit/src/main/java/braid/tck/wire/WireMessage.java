package braid.tck.wire;

import braid.kernel.Fd;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/// A vhost-user message as it came.
///
/// @param request its number, see [Request]
/// @param flags   of the header
/// @param payload its bytes
/// @param fds     what came with it; the receiver closes them
@SuppressWarnings("ArrayRecordComponent") // made for its bytes, never compared
public record WireMessage(int request, int flags, byte[] payload, List<Fd> fds) {
  /// Bytes of payload.
  public int size() {
    return payload.length;
  }

  /// The payload, little-endian.
  public ByteBuffer data() {
    return ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// The first 8 bytes, 0 when there are fewer.
  public long u64() {
    return payload.length < Long.BYTES ? 0 : data().getLong(0);
  }

  /// The number in 4 bytes of the payload.
  public long u32(int at) {
    return Integer.toUnsignedLong(data().getInt(at));
  }

  /// Closes its descriptors.
  public void closeFds() {
    fds.forEach(Fd::close);
  }

  @Override
  public String toString() {
    return "message %d, flags 0x%x, %d bytes, %d descriptors"
        .formatted(request, flags, payload.length, fds.size());
  }
}
