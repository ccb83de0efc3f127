package braid.tck.program;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A machine with the judged guest, which the kit boots as often as it needs to.
///
/// The judging thread starts and stops it. Any thread may call the other methods, which describe
/// the latest boot.
public interface JudgedMachine {
  /// A step of a driver's initialization.
  ///
  /// @param value the device status, or the index of the notified queue
  record Step(Kind kind, int value) {
    /// What happened in a step.
    public enum Kind {
      /// An earlier driver has left this status, and the device was not reset.
      FOUND,
      /// The driver wrote the status.
      STATUS,
      /// The driver notified a queue.
      NOTIFICATION
    }

    /// Returns whether the step is a notification.
    public boolean notifies() {
      return kind == Kind.NOTIFICATION;
    }

    @Override
    public String toString() {
      return switch (kind) {
        case FOUND -> "no reset of the earlier status " + value;
        case STATUS -> "status " + value;
        case NOTIFICATION -> "a notification of queue " + value;
      };
    }
  }

  /// Boots the guest, and need not wait for it.
  ///
  /// @param features the feature bits that the NIC offers
  /// @throws StartException if the machine cannot be started
  void start(long features);

  /// Returns whether it is a QEMU with the kit's arguments, which serves some features itself and
  /// traces the driver's initialization.
  default boolean isQemu() {
    return true;
  }

  /// Returns whether [#startWithLargestQueues] gives other sizes than [#start].
  default boolean hasLargerQueues() {
    return false;
  }

  /// As [#start], with the largest queues that the machine allows.
  default void startWithLargestQueues(long features) {
    start(features);
  }

  /// Ends the machine if it runs, and waits for that and for its last output.
  void stop();

  /// Ends the machine for good. Any thread may call it.
  default void close() {
    stop();
  }

  /// Returns how the machine has ended, as a sentence, or null while it runs.
  @Nullable String end();

  /// Returns whether the machine has ended as it does for a wrong argument or image.
  boolean refusedToStart();

  /// Begins a step of the run. [#crash] and [#console] leave out what happened before.
  void mark();

  /// Describes a reboot or a panic since [#mark], or returns null if there was none.
  @Nullable String crash();

  /// Returns a few lines of the console: the first ones since [#mark], and the last ones.
  List<String> console();

  /// Returns the steps from a reset of the NIC to its start, and up to the next reset. The list is
  /// complete only after [#stop], and empty if the machine has no trace.
  ///
  /// @param start counts the NIC's starts in this boot from 1
  List<Step> initialization(int start);

  /// Returns the machine's complaints since the last call, but for those about other devices than
  /// the NIC. They are kept back until the NIC has been started, which identifies it.
  List<QemuComplaint.Heard> takeComplaints();

  /// Returns whether [#takeComplaints] would show a modern driver's write of 0 to queue_enable.
  boolean checksQueueEnable();
}
