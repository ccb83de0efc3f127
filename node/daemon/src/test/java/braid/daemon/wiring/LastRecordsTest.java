package braid.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import braid.directory.NicLan;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.fabric.RemoteNic;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastRecordsTest {
  private static final RemoteNic B =
      new RemoteNic("b", "lan", InetSocketAddress.createUnresolved("b", 1));

  private final LastRecords records = new LastRecords();

  private static NicRecord nic(String node, boolean carrier) {
    return new NicRecord(
        node,
        "lan",
        2,
        "packet",
        1000,
        carrier,
        1500,
        List.of(),
        0,
        null,
        List.of(),
        List.of(),
        NicLan.UNKNOWN);
  }

  private static NicMap map(NicRecord... nics) {
    return new NicMap(1, List.of(), 1, List.of(nics), List.of(), null);
  }

  @Test
  void aNicKeepsItsLastRecordForAsLongAsItIsUsed() {
    NicMap whole = map(nic("a", true), nic("b", true), nic("c", true));
    NicMap split = map(nic("c", true));
    assertThat(records.complete(map(nic("b", false)), List.of(B)).nics()).hasSize(1);
    assertThat(records.complete(whole, List.of(B))).isSameAs(whole);
    for (int i = 0; i < 2; i++) {
      assertThat(records.complete(split, List.of(B, B)).nics())
          .containsExactly(nic("b", true), nic("c", true));
    }
    assertThat(records.complete(split, List.of())).isSameAs(split);
    assertThat(records.complete(split, List.of(B))).isSameAs(split);
  }
}
