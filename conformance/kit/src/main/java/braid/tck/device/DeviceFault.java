package braid.tck.device;

import braid.tck.device.DeviceRing.Chain;
import braid.tck.device.DeviceRing.Done;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// What a broken device may do to a driver. The driver may give the device up, but its machine has
/// to live.
enum DeviceFault {
  A_FRAME_WITHOUT_A_WHOLE_HEADER("5.1.6.4.1"),
  NUM_BUFFERS_BEYOND_WHAT_CAME("5.1.6.4.1"),
  A_USED_LENGTH_BEYOND_THE_BUFFER("2.7.8.2"),
  A_BUFFER_USED_TWICE("2.7.8"),
  A_USED_ID_THAT_THERE_IS_NOT("2.7.8");

  private static final int LENGTH = 1 << 30;
  static final int BUFFERS = 40;
  private static final int ID = 0x7ffe;

  /// What it breaks.
  final String section;

  DeviceFault(String section) {
    this.section = section;
  }

  Case shape() {
    return Case.of(toString(), section, Set.of(Outcome.BORNE, Outcome.STOPPED), Case.NOT_RUN);
  }

  Verdict verdict(Outcome outcome, String detail) {
    return new Verdict(shape(), outcome, outcome != Outcome.ENDED, detail);
  }

  /// Changes a header.
  void header(byte[] bytes) {
    if (this == NUM_BUFFERS_BEYOND_WHAT_CAME) {
      bytes[10] = BUFFERS;
    }
  }

  /// Changes what goes back.
  List<Done> used(List<Done> done) {
    List<Done> changed = new ArrayList<>(done);
    Done last = changed.getLast();
    Chain chain = last.chain();
    switch (this) {
      case A_FRAME_WITHOUT_A_WHOLE_HEADER -> changed.set(done.size() - 1, new Done(chain, 5));
      case A_USED_LENGTH_BEYOND_THE_BUFFER -> changed.set(done.size() - 1, new Done(chain, LENGTH));
      case A_BUFFER_USED_TWICE -> changed.add(last);
      case A_USED_ID_THAT_THERE_IS_NOT -> {
        Chain wrong = new Chain(ID, chain.parts(), chain.slots(), chain.position(), List.of());
        changed.set(done.size() - 1, new Done(wrong, last.written()));
      }
      default -> {}
    }
    return changed;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
