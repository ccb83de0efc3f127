package braid.daemon.datapath;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import java.util.function.Consumer;

/// Wraps a member of a bond, so that a check can exchange frames through that member whether or not
/// the bond uses it. The bond never sees the frames of the check's address.
///
/// **Thread**: the worker.
public final class CheckPort extends ThroughPort {
  private final Frame[] one = new Frame[1];
  private long mac = -1;
  private Consumer<Frame> listener = _ -> {};

  /// Wraps `member`.
  public CheckPort(Port member) {
    super(member);
  }

  /// Shows the frames for an address to `next`, which must not keep them.
  public void listen(long address, Consumer<Frame> next) {
    mac = address;
    listener = next;
  }

  /// Sends a frame of the check, or releases it.
  ///
  /// @return false when the member has no link or no room
  public boolean offer(Frame frame) {
    if (!link().up() || room() == 0) {
      frame.release();
      return false;
    }
    one[0] = frame;
    super.send(one, 1);
    return true;
  }

  @Override
  public int receive(Frame[] into, int max) {
    return without(Ethernet.DESTINATION, into, super.receive(into, max));
  }

  /// The bond would send them again through another member, which proves nothing about this one.
  @Override
  public int recall(Frame[] into, int max) {
    int got;
    int kept;
    do {
      got = super.recall(into, max);
      kept = without(Ethernet.SOURCE, into, got);
    } while (got > 0 && kept == 0);
    return kept;
  }

  private int without(int offset, Frame[] frames, int count) {
    if (mac == -1) {
      return count;
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (frame.headLength() < Ethernet.HEADER_BYTES || frame.mac(offset) != mac) {
        frames[kept++] = frame;
        continue;
      }
      if (offset == Ethernet.DESTINATION) {
        listener.accept(frame);
      }
      frame.release();
    }
    return kept;
  }
}
