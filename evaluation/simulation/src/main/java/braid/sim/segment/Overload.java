package braid.sim.segment;

import java.util.Locale;

/// Traffic that fills the queues of a host's first port for some time. It is no fault.
///
/// @param host        the index of the host
/// @param megabits    the true rate of the port
/// @param queueMillis the time that a full queue needs to drain
/// @param factor      by which a UDP sender exceeds the rate, and any sender before a limit
/// @param bySize      a queue is limited in bytes, so that it drops fewer of the small frames
/// @param frameBytes  of the data; above the MTU for a shaper that does not cut frames
/// @param speedKnown  the port's stated speed is right; otherwise it is too high or unknown
record Overload(
    int host,
    Direction direction,
    Sender sender,
    Onset onset,
    int megabits,
    int queueMillis,
    double factor,
    boolean bySize,
    int frameBytes,
    boolean speedKnown,
    int atMillis,
    int millis) {
  /// The size of a full frame at the usual MTU.
  static final int FRAME_BYTES = 1514;

  /// Which way the data goes, as the host sees it.
  enum Direction {
    IN,
    OUT,
    BOTH
  }

  /// What the sender does when its frames are dropped.
  enum Sender {
    /// It backs off, and gets acknowledgements.
    TCP,
    /// It goes on.
    UDP
  }

  /// How the queue fills.
  enum Onset {
    /// The traffic begins, and the queue grows by what exceeds the rate.
    GRADUAL,
    /// The traffic begins with a burst that fills the queue.
    BURST,
    /// The traffic runs for a second, and then a shaper cuts the port's rate.
    LIMIT
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "at %.3f s for %.3f s: %s fills the port of %s (%s, %s, %d Mbit/s%s, factor %.2f,"
            + " frames of %d bytes, a queue of %d ms in %s)",
        atMillis / 1000.0,
        millis / 1000.0,
        sender,
        Site.hostName(host),
        direction,
        onset,
        megabits,
        speedKnown ? "" : " unknown to it",
        factor,
        frameBytes,
        queueMillis,
        bySize ? "bytes" : "frames");
  }
}
