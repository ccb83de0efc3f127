package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.bridge.AddressEvidence.Activity;
import braid.kernel.net.BridgeDatabase.FdbEntry;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules by which a protected bridge takes an address to be on its host.
class AddressEvidenceTest {
  private static final long SECOND = 1_000_000_000;
  private static final long VIRTUAL = 0x5e00_0233L;
  private static final long ORDINARY = 0x0200_0000_0001L;

  private final AddressEvidence evidence = new AddressEvidence();
  private long now;

  private void pass(int seconds, boolean connected, long... fdb) {
    for (int i = 0; i < seconds; i++) {
      now += SECOND;
      evidence.connected(connected, now);
      evidence.stations(LongStream.of(fdb).mapToObj(mac -> new FdbEntry(mac, 0, 1)).toList(), now);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, true, true",
    "169.254.0.1, true, true",
    "fd00::1, true, true",
    "10.0.0.1, false, false",
    "fe80::1, true, false",
    "fd00::200:5eff:fe00:233, true, false"
  })
  void aDeviceNeedsCarrierAndAnAddressThatABackupLacks(String ip, boolean carrier, boolean used) {
    assertThat(AddressEvidence.inUse(VIRTUAL, carrier, List.of(InetAddress.ofLiteral(ip))))
        .isEqualTo(used);
  }

  @Test
  void onlyALongOutagePutsAVirtualRouterInDoubtAndOnlyUntilTheElectionIsOver() {
    pass(1, true, VIRTUAL);
    pass(1, false, VIRTUAL);
    pass(1, true, VIRTUAL);
    assertThat(evidence.inDoubt(VIRTUAL, now)).isFalse();

    pass(5, false, VIRTUAL);
    pass(3, true, VIRTUAL);
    assertThat(evidence.inDoubt(VIRTUAL, now)).isTrue();
    assertThat(evidence.inDoubt(ORDINARY, now)).isFalse();
    pass(1, true, VIRTUAL);
    assertThat(evidence.inDoubt(VIRTUAL, now)).isFalse();
  }

  @Test
  void theEntryOfAGuestThatWasPromotedByAnOutageCountsOnlyIfItOutlastsTheAgeingTime() {
    pass(1, true);
    pass(4, false);
    pass(400, false, VIRTUAL);
    pass(299, true, VIRTUAL);
    assertThat(evidence.inDoubt(VIRTUAL, now)).isTrue();
    pass(5, true, VIRTUAL);
    assertThat(evidence.inDoubt(VIRTUAL, now)).isFalse();
  }

  @Test
  void aMacvtapIsPresentFromItsFrameUntilItAgesOrShowsUpOnTheLan() {
    Activity arriving = Activity.first(1, true, 0);
    assertThat(arriving.present(0)).isFalse();
    assertThat(arriving.next(2, true, 0).present(0)).isTrue();

    Activity running = Activity.first(1, false, 0);
    assertThat(running.present(299 * SECOND)).isTrue();
    assertThat(running.next(1, false, 299 * SECOND).present(300 * SECOND)).isFalse();
    assertThat(running.next(2, true, 1).next(2, false, 2).present(2)).isFalse();
  }
}
