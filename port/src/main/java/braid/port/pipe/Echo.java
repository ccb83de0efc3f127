package braid.port.pipe;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;

/// Returns all frames of a port to it.
public final class Echo implements Pump {
  private final Port port;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private final Counter frames = new Counter("frames");
  private final Counter batches = new Counter("batches");

  public Echo(Port port) {
    this.port = port;
  }

  @Override
  public int pump() {
    int count = port.receive(batch, Math.min(Cable.BATCH, port.room()));
    if (count > 0) {
      port.send(batch, count);
      frames.add(count);
      batches.add(1);
    }
    port.flush();
    return count;
  }

  @Override
  public boolean arm() {
    return port.arm() && port.room() > 0;
  }

  @Override
  public long deadline() {
    return port.deadline();
  }

  /// Frames returned so far; any thread.
  public long frames() {
    return frames.get();
  }

  /// Calls that moved frames; any thread.
  public long batches() {
    return batches.get();
  }
}
