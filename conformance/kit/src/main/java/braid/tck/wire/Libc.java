package braid.tck.wire;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import braid.kernel.Fd;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;

/// Calls that only a hostile front-end needs.
public final class Libc {
  private static final int F_SETFL = 4;
  private static final int O_RDWR = 2;
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle WRITE = handle("write", JAVA_LONG, ADDRESS, JAVA_LONG);
  private static final MethodHandle FCNTL =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("fcntl"),
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle PIPE =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("pipe"), FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle SOCKET = three("socket");
  private static final MethodHandle EVENTFD = two("eventfd");
  private static final MethodHandle MEMFD_CREATE =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("memfd_create"),
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle FTRUNCATE =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("ftruncate"),
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG));
  private static final MethodHandle POLL =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("poll"),
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final short POLLOUT = 4;
  private static final int EFD_SEMAPHORE = 1;
  private static final int MFD_HUGETLB = 4;

  private Libc() {}

  private static MethodHandle two(String name) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  }

  private static MethodHandle three(String name) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  }

  /// A socket of any kind, as socket(2).
  public static Fd socket(int domain, int type) {
    try {
      return new Fd((int) SOCKET.invokeExact(domain, type, 0));
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// An eventfd of which each read takes one.
  public static Fd semaphore() {
    try {
      return new Fd((int) EVENTFD.invokeExact(0, EFD_SEMAPHORE));
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// Whether a write would not block now.
  public static boolean writable(Fd fd) {
    try (Arena arena = Arena.ofConfined()) {
      // struct pollfd: fd int, events short, revents short
      MemorySegment one = arena.allocate(8, 4);
      one.set(JAVA_INT, 0, fd.number());
      one.set(JAVA_SHORT, 4, POLLOUT);
      return (int) POLL.invokeExact(one, 1L, 0) == 1 && one.get(JAVA_SHORT, 6) == POLLOUT;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// Memory in huge pages; in ordinary ones where there are none.
  public static Fd hugeFile(long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      int file = (int) MEMFD_CREATE.invokeExact(arena.allocateFrom("huge"), MFD_HUGETLB);
      Fd fd = new Fd(file >= 0 ? file : (int) MEMFD_CREATE.invokeExact(arena.allocateFrom("x"), 0));
      truncate(fd, bytes);
      return fd;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// Sets the length of a file.
  public static void truncate(Fd fd, long bytes) {
    try {
      if ((int) FTRUNCATE.invokeExact(fd.number(), bytes) != 0) {
        throw new IllegalStateException("cannot make " + fd + " " + bytes + " bytes long");
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  private static MethodHandle handle(
      String name, MemoryLayout result, MemoryLayout second, MemoryLayout third) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(result, JAVA_INT, second, third));
  }

  /// Adds to an eventfd's counter.
  public static void add(Fd eventFd, long value) {
    try (Arena arena = Arena.ofConfined()) {
      long written =
          (long) WRITE.invokeExact(eventFd.number(), arena.allocateFrom(JAVA_LONG, value), 8L);
      if (written != 8) {
        throw new IllegalStateException("cannot add " + value + " to " + eventFd);
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// Writes until no more fits; afterwards a write blocks.
  public static void fill(Fd pipeOrSocket) {
    pipeOrSocket.nonBlocking();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(4096);
      for (long size = bytes.byteSize(); size > 0; size /= 2) {
        while ((long) WRITE.invokeExact(pipeOrSocket.number(), bytes, size) > 0) {
          // until it is full to the last byte
        }
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
    makeBlocking(pipeOrSocket);
  }

  /// Takes O_NONBLOCK off an open file, also for all others who hold it.
  public static void makeBlocking(Fd fd) {
    try {
      if ((int) FCNTL.invokeExact(fd.number(), F_SETFL, O_RDWR) != 0) {
        throw new IllegalStateException("cannot set flags of " + fd);
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  /// A pipe: first the end to read, then the end to write.
  public static List<Fd> pipe() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment both = arena.allocate(JAVA_INT, 2);
      if ((int) PIPE.invokeExact(both) != 0) {
        throw new IllegalStateException("cannot make a pipe");
      }
      return List.of(new Fd(both.getAtIndex(JAVA_INT, 0)), new Fd(both.getAtIndex(JAVA_INT, 1)));
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }
}
