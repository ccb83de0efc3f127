package braid.ssi.clients;

/// Picks a few hundred frames of each period in proportion to their length, so that the clients'
/// rates can be estimated without a look-up for each frame.
public final class Sampler {
  private static final int SAMPLES = 256;

  private long bytes;
  private long lastBytes;
  private long unsampled;
  private long distance;
  private int jitter = 1;

  /// Makes a sampler that picks every frame until there are many.
  public Sampler() {}

  /// Counts a frame, and returns the bytes that it stands for; 0 if it is not picked.
  public long take(int frameBytes) {
    unsampled += frameBytes;
    if (unsampled < distance) {
      return 0;
    }
    long taken = unsampled;
    unsampled = 0;
    bytes += taken;
    // A constant distance could always hit the same one of several senders that take turns.
    jitter = jitter * 1_664_525 + 1_013_904_223;
    long mean = Math.max(bytes, lastBytes) / SAMPLES;
    distance = mean / 2 + mean * (jitter >>> 24) / 256;
    return taken;
  }

  /// Begins the next period.
  public void nextPeriod() {
    lastBytes = bytes;
    bytes = 0;
    distance = Math.min(distance, lastBytes / SAMPLES);
  }
}
