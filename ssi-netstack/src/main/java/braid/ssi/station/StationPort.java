package braid.ssi.station;

import braid.port.Frame;

/// A port that has stations behind it. Called on the worker.
public interface StationPort {
  /// Whether stations of this segment ([Segments]) can be behind it.
  boolean carries(int segment);

  /// Delivers a frame to its stations only, or drops it when there is no room.
  ///
  /// @param frame tagged as the stations expect it; the callee releases it
  void deliver(Frame frame, long now);
}
