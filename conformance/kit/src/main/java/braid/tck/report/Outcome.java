package braid.tck.report;

/// The outcome of a case, as it can be seen from the other side.
public enum Outcome {
  /// The rule was kept.
  KEPT,
  /// The case could not be tried; the detail says why.
  LEFT_OUT,
  /// The back-end closed the session.
  ENDED,
  /// The request was answered with an error (REPLY_ACK), the session lives.
  REFUSED,
  /// The chain came back unused and the ring goes on.
  DROPPED,
  /// The back-end does not serve this ring any more; the session lives.
  STOPPED,
  /// It was tolerated: everything still works.
  BORNE,
  /// The back-end did something that the case does not allow; see the detail.
  WRONG
}
