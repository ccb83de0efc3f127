package braid.fabric;

import braid.kernel.Fd;
import braid.kernel.uring.IoUring;

/// Whether it is worth trying to read, or to write, a socket that never blocks: a socket without
/// news costs the worker no system call. The worker's.
final class Readiness {
  // poll(2)
  private static final int POLLIN = 1;
  private static final int POLLOUT = 4;

  private final IoUring ring;
  private final Fd socket;
  private final int event;
  private final IoUring.Completion done = (_, _) -> polled();
  private long operation = IoUring.NONE;
  private boolean ready = true;

  private Readiness(IoUring ring, Fd socket, int event) {
    this.ring = ring;
    this.socket = socket;
    this.event = event;
  }

  static Readiness toRead(IoUring ring, Fd socket) {
    return new Readiness(ring, socket, POLLIN);
  }

  static Readiness toWrite(IoUring ring, Fd socket) {
    return new Readiness(ring, socket, POLLOUT);
  }

  boolean ready() {
    return ready;
  }

  /// What the last try has shown.
  void ready(boolean more) {
    ready = more;
  }

  /// Lets the kernel tell when the socket is ready again, which ends the worker's sleep.
  ///
  /// @return false when the ring has no slot left: then the socket has to be tried
  boolean watch() {
    if (ready || operation != IoUring.NONE) {
      return true;
    }
    operation = ring.poll(socket, event, false, done);
    ready = operation == IoUring.NONE;
    return !ready;
  }

  /// An error counts, too: the next try tells which.
  private void polled() {
    operation = IoUring.NONE;
    ready = true;
  }

  /// Ends the watch, which would keep the socket open.
  void close() {
    ring.cancel(operation);
  }
}
