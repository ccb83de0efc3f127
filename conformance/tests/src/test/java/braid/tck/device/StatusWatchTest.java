package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.report.Outcome;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Only the status that QEMU invents is excused.
class StatusWatchTest {
  @ParameterizedTest
  @CsvSource({
    "1 3 11 15,      KEPT,     KEPT",
    "get 8 get 15,   LEFT_OUT, LEFT_OUT",
    "8 15,           WRONG,    KEPT",
    "1 3 7,          WRONG,    KEPT",
    "get 8 get 12,   WRONG,    LEFT_OUT",
    "get 8 15 7,     LEFT_OUT, WRONG",
    "0,              LEFT_OUT, LEFT_OUT"
  })
  void judges(String messages, Outcome order, Outcome notCleared) {
    Watch watch = new Watch();
    StatusWatch rules = new StatusWatch(watch);
    long status = 0;
    for (String word : messages.split(" ", -1)) {
      long next = word.equals("get") ? status : Long.parseLong(word);
      int request = word.equals("get") ? Request.GET_STATUS : Request.SET_STATUS;
      rules.look(
          new WireMessage(request, 1, new PayloadBytes().u64(next).done(), List.of()),
          status,
          Bits.VERSION_1);
      status = next;
    }
    assertThat(watch.verdict(DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER, "").outcome())
        .isEqualTo(order);
    assertThat(watch.verdict(DriverRule.STATUS_BITS_ARE_NOT_CLEARED, "").outcome())
        .isEqualTo(notCleared);
  }
}
