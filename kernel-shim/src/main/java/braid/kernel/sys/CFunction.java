package braid.kernel.sys;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import braid.kernel.Fd;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/// A function of the C library that takes up to seven whole numbers or addresses and returns one.
///
/// **One shape for all.** The linker needs milliseconds to prepare a new shape of call, and the
/// start of a node calls thirty functions. So all of them are called with seven 64-bit numbers.
/// Those that a function does not take are in places where it does not look, and so is the upper
/// half of an `int`: true for the System V ABI of x86-64 (3.2.3) and for AAPCS64 (6.8), with
/// variadic functions too, as long as nothing is a floating-point number or a struct.
///
/// **Results** follow the kernel: 0 or more, or the negative error number. errno is captured by the
/// linker before the JVM can overwrite it, into a segment of the calling thread. Nothing here
/// throws for an error, and nothing allocates.
///
/// **Descriptors.** A call on an [Fd] holds it from beginning to end, so that closing it meanwhile
/// does not free its number for another file; on a closed one the result is -EBADF, as the kernel's
/// would be.
///
/// @param address where it is
public record CFunction(MemorySegment address) {
  static {
    // Every call into the kernel passes this class, so a library's user gets the reason at once.
    String platform = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
    if (!platform.equals("Linux on amd64")) {
      throw new UnsatisfiedLinkError(
          "Braid runs only on Linux on x86-64, and this Java runtime is for " + platform);
    }
  }

  private static final Linker LINKER = Linker.nativeLinker();
  private static final StructLayout CAPTURE = Linker.Option.captureStateLayout();
  private static final VarHandle ERRNO =
      CAPTURE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
  private static final ThreadLocal<MemorySegment> CAPTURED =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(CAPTURE));
  private static final MethodHandle CALL =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
              JAVA_LONG),
          Linker.Option.captureCallState("errno"));

  /// The function with that name.
  public static CFunction of(String name) {
    return new CFunction(LINKER.defaultLookup().findOrThrow(name));
  }

  /// Calls one that returns a 64-bit number.
  public long asLong(long a, long b, long c, long d, long e, long f, long g) {
    MemorySegment captured = CAPTURED.get();
    long result = call(captured, a, b, c, d, e, f, g);
    return result == -1 ? -(int) ERRNO.get(captured, 0L) : result;
  }

  /// Calls one that returns an `int`.
  public int asInt(long a, long b, long c, long d, long e, long f, long g) {
    MemorySegment captured = CAPTURED.get();
    int result = (int) call(captured, a, b, c, d, e, f, g);
    return result == -1 ? -(int) ERRNO.get(captured, 0L) : result;
  }

  private long call(
      MemorySegment captured, long a, long b, long c, long d, long e, long f, long g) {
    try {
      return (long) CALL.invokeExact(address, captured, a, b, c, d, e, f, g);
    } catch (InternalError fault) {
      // A fault in memory that a peer took away, which the JVM reports at the next call.
      throw fault;
    } catch (Throwable t) {
      throw new AssertionError("downcall", t);
    }
  }

  /// As [#asInt(long, long, long, long, long, long, long)], with fewer.
  public int asInt(long a, long b, long c) {
    return asInt(a, b, c, 0, 0, 0, 0);
  }

  /// As [#asInt(long, long, long, long, long, long, long)], on an open file.
  public int asInt(Fd fd, long b, long c, long d, long e) {
    if (!fd.hold()) {
      return Linux.CLOSED;
    }
    try {
      return asInt(fd.held(), b, c, d, e, 0, 0);
    } finally {
      fd.release();
    }
  }

  /// As [#asInt(Fd, long, long, long, long)], with fewer.
  public int asInt(Fd fd, long b, long c) {
    return asInt(fd, b, c, 0, 0);
  }

  /// As [#asLong(long, long, long, long, long, long, long)], on an open file.
  public long asLong(Fd fd, long b, long c, long d) {
    if (!fd.hold()) {
      return Linux.CLOSED;
    }
    try {
      return asLong(fd.held(), b, c, d, 0, 0, 0);
    } finally {
      fd.release();
    }
  }
}
