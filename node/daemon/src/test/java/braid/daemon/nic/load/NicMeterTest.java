package braid.daemon.nic.load;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.nic.load.NicMeter.Reading;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NicMeterTest {
  private static final long SECOND = 1_000_000_000;
  private final NicMeter meter = new NicMeter();

  /// The counts are megabits inwards.
  private PortLoad read(int second, long wire, long node, long borrowed, long user, boolean lent) {
    return meter.next(
        new Reading(second * SECOND, 100, in(wire), in(node), in(borrowed), in(user), lent));
  }

  private static Bytes in(long megabits) {
    return new Bytes(megabits * 125_000, 0);
  }

  private static Rates rates(long total, long others, long own) {
    return new Rates(total * 1_000_000, others * 1_000_000, own * 1_000_000, Rates.UNLIMITED);
  }

  @Test
  void theHostsTrafficIsTheLendersOwnAndOtherBorrowersAreNot() {
    assertThat(read(0, 0, 0, 0, 0, true)).isEqualTo(PortLoad.of(Basis.PENDING, 100));
    assertThat(read(1, 90, 60, 50, 20, true).in()).isEqualTo(rates(90, 70, 40));
  }

  @Test
  void aBondsOwnTrafficOnItsActiveMemberIsNobodyElses() {
    read(0, 0, 0, 0, 0, false);
    assertThat(read(1, 90, 80, 30, 50, false).in()).isEqualTo(rates(90, 40, 10));
  }

  @Test
  void anOldReadingBeginsAgain() {
    read(0, 0, 0, 0, 0, false);
    assertThat(read(60, 90, 80, 30, 50, false).basis()).isEqualTo(Basis.PENDING);
  }

  @Test
  void aDriverThatUpdatesItsCountersRarelyIsNotBelieved() {
    read(0, 0, 0, 0, 0, true);
    assertThat(read(1, 0, 50, 50, 50, true).in()).isEqualTo(rates(50, 0, 0));
    assertThat(read(2, 100, 100, 100, 100, true).in()).isEqualTo(rates(50, 0, 0));
  }

  @Test
  void onlyANicWithAPhysicalDriverHasATrustedSpeed(@TempDir Path sysfs) throws IOException {
    Files.createDirectories(sysfs.resolve("veth0"));
    for (String driver : new String[] {"igb", "virtio_net"}) {
      Path device = Files.createDirectories(sysfs.resolve(driver + "0/device"));
      Files.createSymbolicLink(device.resolve("driver"), Path.of("../../drivers", driver));
    }
    LinkFacts facts = new LinkFacts(sysfs);
    assertThat(facts.physical("igb0")).isTrue();
    assertThat(facts.physical("virtio_net0")).isFalse();
    assertThat(facts.physical("veth0")).isFalse();
    assertThat(Bytes.of(facts, "veth0").known()).isFalse();
  }
}
