package braid.guest;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/// Access to a device's memory-mapped registers. Each call makes exactly one load or store of the
/// register's width, in program order with all other memory accesses.
///
/// A write is a plain store between fences. The JVM may implement a volatile, release or opaque
/// store as an exchange, which also reads the register.
///
/// Offsets are in bytes, and aligned to the width. **Thread**: any.
final class Mmio {
  private static final VarHandle BYTE = ValueLayout.JAVA_BYTE.varHandle();
  private static final VarHandle SHORT = ValueLayout.JAVA_SHORT.varHandle();
  private static final VarHandle INT = ValueLayout.JAVA_INT.varHandle();

  private Mmio() {}

  static int read8(MemorySegment registers, long at) {
    return (byte) BYTE.getVolatile(registers, at) & 0xff;
  }

  static int read16(MemorySegment registers, long at) {
    return (short) SHORT.getVolatile(registers, at) & 0xffff;
  }

  static int read32(MemorySegment registers, long at) {
    return (int) INT.getVolatile(registers, at);
  }

  static void write8(MemorySegment registers, long at, int value) {
    VarHandle.releaseFence();
    BYTE.set(registers, at, (byte) value);
    VarHandle.fullFence();
  }

  static void write16(MemorySegment registers, long at, int value) {
    VarHandle.releaseFence();
    SHORT.set(registers, at, (short) value);
    VarHandle.fullFence();
  }

  static void write32(MemorySegment registers, long at, int value) {
    VarHandle.releaseFence();
    INT.set(registers, at, value);
    VarHandle.fullFence();
  }
}
