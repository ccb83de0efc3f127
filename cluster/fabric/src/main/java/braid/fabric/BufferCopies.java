package braid.fabric;

import braid.port.Memory;
import io.netty.buffer.ByteBuf;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// Copies from Netty's buffers to native memory.
final class BufferCopies {
  private BufferCopies() {}

  /// Takes `count` readable bytes out of `from`.
  static void copy(ByteBuf from, long to, int count) {
    if (from.hasArray()) {
      Memory.write(from.array(), from.arrayOffset() + from.readerIndex(), to, count);
    } else if (from.hasMemoryAddress()) {
      Memory.copy(from.memoryAddress() + from.readerIndex(), to, count);
    } else {
      from.getBytes(from.readerIndex(), view(to, count));
    }
    from.skipBytes(count);
  }

  /// For buffers that hide where they lie (Netty without Unsafe); allocates.
  private static ByteBuffer view(long address, int count) {
    return MemorySegment.ofAddress(address).reinterpret(count).asByteBuffer();
  }
}
