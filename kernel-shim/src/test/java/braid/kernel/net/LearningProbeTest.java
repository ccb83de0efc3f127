package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.LearningProbe.Answer;
import braid.port.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The kernel's bridge as a switch that learns, and as others.
@Tag("real")
@Timeout(60)
class LearningProbeTest {
  private static final long ADDRESS = 0x02_00_00_00_00_77L;

  private Namespace space;

  @BeforeEach
  void makeLan() {
    space = new Namespace("brd-le");
    space.exec("ip link add lan type bridge");
    for (String name : List.of("0", "1")) {
      space.exec("ip link add e" + name + " type veth peer name p" + name);
      space.exec("ip link set e" + name + " address 02:00:00:00:00:e" + name);
      space.exec("ip link set p" + name + " master lan");
      space.exec("ip link set p" + name + " up");
      space.exec("ip link set e" + name + " up");
    }
    space.exec("ip link set lan up");
    space.awaitUp("e0", "p0", "e1", "p1", "lan");
  }

  @AfterEach
  void removeAll() {
    space.close();
  }

  private Answer asked() throws Exception {
    return space
        .run(() -> {
          try (Netlink netlink = new Netlink();
              LearningProbe probe =
                  new LearningProbe(
                      Clock.SYSTEM, netlink.requireLink("e0"), netlink.requireLink("e1"), 1000)) {
            return probe.ask(ADDRESS);
          }
        })
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void eachKindOfSwitchIsTold() throws Exception {
    assertThat(asked()).isEqualTo(Answer.FOLLOWS);
    assertThat(asked()).as("again, with the address at the second").isEqualTo(Answer.FOLLOWS);
    space.exec("bridge fdb replace 02:00:00:00:00:77 dev p0 master sticky static");
    assertThat(asked()).isEqualTo(Answer.STAYS);
    space.exec("bridge fdb del 02:00:00:00:00:77 dev p0 master");
    space.exec("bridge fdb replace 02:00:00:00:00:e0 dev p0 master static");
    space.exec("bridge link set dev p0 locked on learning off");
    assertThat(asked()).isEqualTo(Answer.REFUSES);
    space.exec("bridge link set dev p0 locked off learning on");
    space.exec("ip link set lan type bridge ageing_time 0");
    assertThat(asked()).isEqualTo(Answer.FLOODS);
    space.exec("ip link set p1 nomaster");
    assertThat(asked()).isEqualTo(Answer.APART);
  }
}
