package braid.port.wrap;

import braid.port.Frame;
import braid.port.Port;
import braid.port.Worker;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Wraps a port so that its frames can be watched while everything runs: a [CaptureRing] is
/// attached and detached by any thread at any time.
///
/// With nothing attached it costs one field read a batch. With something attached each frame is
/// copied into the ring; the worker never waits for the reader, and a full ring loses the copy, not
/// the frame.
///
/// **Thread**: a [Port]'s, but [#attach] and [#detach] are for any. A frame that the worker is just
/// copying may still arrive in the ring after [#detach] returned.
public final class CapturePort extends ThroughPort {
  /// A ring and the port's number in it.
  private record Tap(CaptureRing ring, int port) {}

  /// Replaced as a whole; null costs least to look at.
  private volatile Tap @Nullable [] taps;

  private volatile Runnable onAttach = () -> {};

  /// Nothing attached.
  ///
  /// @param inner the port that can be watched; name and counters are its own
  public CapturePort(Port inner) {
    super(inner);
  }

  /// Copies frames into `ring` from now on. A ring may be attached to several ports of one worker;
  /// all its frames then lie in the order in which they passed.
  ///
  /// @param port number of this port in the capture's interface descriptions, from 0
  public void attach(CaptureRing ring, int port) {
    add(ring, port);
    onAttach.run();
  }

  /// Sets what runs at the end of each [#attach], on its thread. It lets frames that have been
  /// going around this port return to it before the capture begins.
  public void onAttach(Runnable action) {
    onAttach = action;
  }

  private synchronized void add(CaptureRing ring, int port) {
    Tap[] before = taps;
    Tap[] after = before == null ? new Tap[1] : Arrays.copyOf(before, before.length + 1);
    after[after.length - 1] = new Tap(ring, port);
    taps = after;
  }

  /// Stops copying into `ring`; does nothing when it is not attached.
  public synchronized void detach(CaptureRing ring) {
    Tap[] before = taps;
    if (before != null) {
      Tap[] after = Arrays.stream(before).filter(tap -> tap.ring != ring).toArray(Tap[]::new);
      taps = after.length == 0 ? null : after;
    }
  }

  /// How many rings are attached.
  public int attached() {
    Tap[] now = taps;
    return now == null ? 0 : now.length;
  }

  private static void copy(Tap[] taps, Frame[] frames, int count, int direction) {
    for (Tap tap : taps) {
      for (int i = 0; i < count; i++) {
        try {
          tap.ring.put(frames[i], tap.port, direction);
        } catch (InternalError fault) {
          // The frame's memory is gone: the capture misses this one and goes on with the others.
          Worker.lost(fault, null);
        }
      }
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    int count = super.receive(into, max);
    Tap[] now = taps;
    if (now != null) {
      copy(now, into, count, CaptureRing.INBOUND);
    }
    return count;
  }

  @Override
  public void send(Frame[] frames, int count) {
    Tap[] now = taps;
    if (now != null) {
      copy(now, frames, count, CaptureRing.OUTBOUND);
    }
    super.send(frames, count);
  }

  @Override
  public String toString() {
    return "CapturePort[" + inner() + "]";
  }
}
