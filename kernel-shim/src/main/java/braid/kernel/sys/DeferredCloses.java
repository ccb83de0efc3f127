package braid.kernel.sys;

import java.util.ArrayList;
import java.util.List;

/// Takes the close(2) of descriptors from a thread that must not wait, and gives it to the thread
/// that has asked for the work.
///
/// The last close of a TAP or a packet socket takes the kernel's configuration lock and waits for
/// an RCU grace period. That of an XDP link or a VFIO device may reset the NIC.
///
/// **Thread**: [#begin] and [#end] the one that must not wait; [#close] the other.
public final class DeferredCloses implements AutoCloseable {
  private static final ThreadLocal<DeferredCloses> CURRENT = new ThreadLocal<>();

  private final List<Integer> descriptors = new ArrayList<>();
  private boolean closed;

  /// Closes a descriptor, or leaves that to the instance that has begun on this thread.
  public static void closeDescriptor(int number) {
    DeferredCloses current = CURRENT.get();
    if (current == null || !current.add(number)) {
      Linux.close(number);
    }
  }

  /// Collects what this thread closes from now on.
  public void begin() {
    if (CURRENT.get() == null) {
      CURRENT.set(this);
    }
  }

  /// Stops collecting.
  public void end() {
    if (equals(CURRENT.get())) {
      CURRENT.remove();
    }
  }

  private synchronized boolean add(int number) {
    return !closed && descriptors.add(number);
  }

  private synchronized List<Integer> take() {
    List<Integer> all = closed ? List.of() : descriptors;
    closed = true;
    return all;
  }

  /// Closes the collected descriptors in their order. Later ones are not deferred.
  @Override
  public void close() {
    take().forEach(Linux::close);
  }
}
