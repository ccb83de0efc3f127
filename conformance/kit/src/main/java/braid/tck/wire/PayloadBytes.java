package braid.tck.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Payloads, little-endian, built by hand.
public final class PayloadBytes {
  private final ByteBuffer buffer = ByteBuffer.allocate(8192).order(ByteOrder.LITTLE_ENDIAN);

  public PayloadBytes() {}

  public PayloadBytes u32(long value) {
    buffer.putInt((int) value);
    return this;
  }

  public PayloadBytes u64(long value) {
    buffer.putLong(value);
    return this;
  }

  /// Two bytes.
  public PayloadBytes u16(int value) {
    buffer.putShort((short) value);
    return this;
  }

  /// Bytes as they are.
  public PayloadBytes raw(byte[] bytes) {
    buffer.put(bytes);
    return this;
  }

  public PayloadBytes zeros(int count) {
    buffer.put(new byte[count]);
    return this;
  }

  public byte[] done() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }
}
