package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A probe that leaves by one interface comes in where the LAN sends it.
@Tag("real")
@Timeout(60)
class LoopProbeTest {
  private Namespace space;

  @BeforeEach
  void makeLan() {
    space = new Namespace("brd-lp");
    space.exec("ip link add lan type bridge");
    space.exec("ip link add br0 type bridge");
    for (String name : List.of("0", "1")) {
      space.exec("ip link add e" + name + " type veth peer name p" + name);
      space.exec("ip link set p" + name + " master lan");
      space.exec("ip link set p" + name + " up");
      space.exec("ip link set e" + name + " up");
    }
    space.exec("ip link set lan up");
    space.exec("ip link set br0 up");
    space.awaitUp("e0", "p0", "e1", "p1", "lan");
  }

  @AfterEach
  void removeAll() {
    space.close();
  }

  /// Sends by e0.
  ///
  /// @return the interfaces that received it
  private List<String> received() throws Exception {
    return space
        .run(() -> {
          try (Netlink netlink = new Netlink();
              LoopProbe probe = LoopProbe.open()) {
            assertThat(probe.send(netlink.requireLink("e0"), 77)).isTrue();
            List<Link> links = netlink.links();
            List<String> names = new ArrayList<>();
            LoopProbe.Echo echo = probe.receive(500);
            while (echo != null) {
              int index = echo.link();
              assertThat(echo.number()).isEqualTo(77);
              links.stream()
                  .filter(link -> link.index() == index)
                  .forEach(link -> names.add(link.name()));
              echo = probe.receive(500);
            }
            return names;
          }
        })
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void theBridgeOfAPortReceivesWhatComesInThere() throws Exception {
    // The LAN's own bridge is an interface of this namespace too.
    assertThat(received()).containsExactlyInAnyOrder("lan", "e1");
    space.exec("ip link set e1 master br0");
    assertThat(received()).containsExactlyInAnyOrder("lan", "br0");
    space.exec("ip link set p1 nomaster");
    assertThat(received()).containsExactly("lan");
  }
}
