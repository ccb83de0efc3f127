package braid.tck.driver;

import braid.tck.report.Subject;
import java.util.Locale;

/// The queues of a network device on which a rule of rings is tested.
public enum QueueKind {
  /// transmitq1.
  TRANSMIT,
  /// receiveq1.
  RECEIVE,
  /// controlq.
  CONTROL,
  /// transmitq2.
  SECOND_TRANSMIT,
  /// receiveq2.
  SECOND_RECEIVE;

  /// Whether frames come to the driver by it.
  public boolean receives() {
    return this == RECEIVE || this == SECOND_RECEIVE;
  }

  /// The number of its ring if it [#receives], and otherwise -1.
  int receiveIndex() {
    return switch (this) {
      case RECEIVE -> 0;
      case SECOND_RECEIVE -> 2;
      default -> -1;
    };
  }

  /// What the name of a test on this queue ends with, such as ", receive queue".
  public String suffix() {
    return ", " + name().toLowerCase(Locale.ROOT).replace('_', ' ') + " queue";
  }

  /// Starts a session with traffic for this queue.
  ///
  /// @throws NotApplicable when the device has no such queue, or no frame can be directed to it
  public QueueTraffic open(Subject subject, Setup setup) {
    return switch (this) {
      case TRANSMIT -> TransmitTraffic.open(subject, setup, 0);
      case RECEIVE -> ReceiveTraffic.open(subject, setup, 0);
      case CONTROL -> ControlTraffic.open(subject, setup);
      case SECOND_TRANSMIT -> TransmitTraffic.open(subject, setup.pairs(2), 1);
      case SECOND_RECEIVE -> ReceiveTraffic.open(subject, setup.pairs(2), 1);
    };
  }
}
