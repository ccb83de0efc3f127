package braid.daemon.wiring.view;

import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import braid.ssi.view.NicList.Nic;
import braid.ssi.view.NicList.State;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NeutralNamesTest {
  private static List<Nic> nics(String... names) {
    return Stream.of(names)
        .map(name -> new Nic(name, State.STANDBY, Cause.RECOVERING, 1000, 9000))
        .toList();
  }

  @Test
  void aBondsListLosesOnlyItsNames() {
    NicList named =
        new NicList("beta", false, 20, nics("alpha/lan", "alpha/wan", "beta/wan", "beta2/lan"));
    assertThat(NeutralNames.ofBond(named, List.of("wan", "lan")))
        .isEqualTo(
            new NicList(
                "host",
                false,
                20,
                nics("lender1/nic1", "lender1/nic2", "host/nic2", "lender2/nic1")));
  }

  @Test
  void aDeviceIsNamedByItsNumberAndTellsOfNoOtherNic() {
    NicList own = new NicList("beta", true, 20, nics("beta/lan"), nics("gamma/lan"));
    NicList lent = new NicList("beta", true, 20, nics("beta2/lan"));
    assertThat(NeutralNames.ofDevice(own, 1))
        .isEqualTo(new NicList("host", true, 20, nics("host/device1")));
    assertThat(NeutralNames.ofDevice(lent, 3))
        .isEqualTo(new NicList("host", true, 20, nics("lender/device3")));
  }
}
