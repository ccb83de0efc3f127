package braid.sim;

import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// Between a bond and one of its members: records the frames that pass.
final class HandOver extends ThroughPort {
  private final FrameLedger ledger;
  private final int nic;

  HandOver(Port member, FrameLedger ledger, SimNic nic) {
    super(member);
    this.ledger = ledger;
    this.nic = nic.index();
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      int number = Frames.number(frames[i], ledger.stream());
      if (number != Frames.NONE) {
        ledger.handed(number, nic);
      }
    }
    super.send(frames, count);
  }

  @Override
  public int recall(Frame[] into, int max) {
    int count = super.recall(into, max);
    for (int i = 0; i < count; i++) {
      int number = Frames.number(into[i], ledger.stream());
      if (number != Frames.NONE) {
        ledger.recalled(number);
      }
    }
    return count;
  }
}
