package braid.port;

/// The maker of a frame, to whom its memory returns.
public interface FrameSource {
  /// The holder is done with `frame`: its buffers are the maker's again. For a guest's transmit
  /// chain this is what puts the head on the used ring. Called on the holder's worker, which is the
  /// maker's but for a `ThreadPipe`.
  void reclaim(Frame frame);

  /// The holder is done with `frames[from..to)`, the first of which is of this maker.
  ///
  /// @return how many of them, from the first on, the maker has taken back: at least 1
  default int reclaim(Frame[] frames, int from, int to) {
    reclaim(frames[from]);
    return 1;
  }

  /// Whether the maker also needs its buffers for frames to other receivers. If so, a frame that
  /// waits for a stalled receiver may be replaced by a copy, and then comes back early.
  default boolean shared() {
    return true;
  }
}
