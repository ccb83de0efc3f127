package braid.ssi.bond;

/// What became of frames taken back from a member.
final class ResendCount {
  int resent;
  int dropped;

  void add(ResendCount other) {
    resent += other.resent;
    dropped += other.dropped;
  }
}
