package braid.sim;

import braid.port.Frame;
import java.util.ArrayList;
import java.util.List;

/// Records every frame of every guest: when it was taken, handed over, sent, and released. The
/// rules are checked with each entry.
final class Ledgers {
  private final List<FrameLedger> accounts = new ArrayList<>();

  Ledgers() {}

  FrameLedger open(FrameLedger ledger) {
    accounts.add(ledger);
    return ledger;
  }

  List<FrameLedger> accounts() {
    return accounts;
  }

  /// A frame leaves `nic`, or is lost in it.
  void leaves(Frame frame, SimNic nic, boolean sent) {
    for (FrameLedger ledger : accounts) {
      int number = Frames.number(frame, ledger.stream());
      if (number != Frames.NONE) {
        ledger.leaves(number, nic, sent);
        return;
      }
    }
  }
}
