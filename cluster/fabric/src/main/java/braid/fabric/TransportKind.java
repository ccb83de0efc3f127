package braid.fabric;

import java.util.Arrays;
import java.util.Locale;

/// How the bytes of TCP connections move: on an I/O thread of Netty, or on the worker.
public enum TransportKind {
  /// The first of the following that works here; [#WORKER] only with fewer than 4 processors.
  AUTO,
  /// The worker encrypts, sends and receives; Netty only makes the connections, by epoll. No frame
  /// waits for another thread, but the worker's other ports wait for the cipher. Needs BoringSSL.
  WORKER,
  /// io_uring: fewest system calls; Linux 5.14 and later, where it is not switched off.
  IO_URING,
  /// epoll, by native code.
  EPOLL,
  /// The JDK's own.
  NIO;

  /// As written in a configuration: `auto`, `worker`, `io_uring`, `epoll`, `nio`.
  ///
  /// @throws IllegalArgumentException for anything else
  public static TransportKind of(String text) {
    for (TransportKind kind : values()) {
      if (kind.toString().equals(text)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "fabric transport '" + text + "': use one of " + Arrays.toString(values()));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
