package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.HostMark.Did;
import braid.kernel.net.IpAddress;
import braid.kernel.net.IpRoute;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What is taken back after which nodes, decided from the marks alone.
class StaleChangesTest {
  private static final int UP = 1;

  private final List<Link> links = new ArrayList<>();

  private Link link(int index, String name, String kind, int master, HostMark... marks) {
    Link link =
        new Link(
            index,
            name,
            UP,
            index,
            1500,
            master,
            kind,
            true,
            0,
            List.of(marks).stream().map(HostMark::text).toList());
    links.add(link);
    return link;
  }

  private static HostMark mark(Did did, int detail, int link, String process) {
    return new HostMark(did, detail, true, process, link, "node-" + process);
  }

  private StaleChanges find(String... living) {
    return StaleChanges.find(links, (_, mark) -> Set.of(living).contains(mark.process()));
  }

  private static List<String> undone(StaleChanges leftovers) {
    return leftovers.undone().stream().map(undo -> undo.link().name() + " " + undo.text()).toList();
  }

  private static List<String> kept(StaleChanges leftovers) {
    return leftovers.kept().stream().map(kept -> kept.link().name() + " " + kept.why()).toList();
  }

  @Test
  void aMarkIsReadAsItWasWrittenWhateverTheNodesName() {
    for (String node : List.of("alpha", "a.b-c_d.7", "x".repeat(63))) {
      HostMark mark = new HostMark(Did.PORT, 999_999_999, false, "zz12zz34", 123_456_789, node);
      assertThat(mark.text()).hasSizeLessThan(128).doesNotContain(" ", ":", "/");
      assertThat(HostMark.parse(mark.text())).contains(mark);
    }
    for (String other : List.of("enp3s0", "braid.x.0.up.a.1.n", "braid.made.x.up.a.1.n", "braid")) {
      assertThat(HostMark.parse(other)).isEmpty();
    }
  }

  @Test
  void aDeadNodesUplinkLeavesBeforeItsBridgeIsRemoved() {
    link(5, "br0", "bridge", 0, mark(Did.MADE, 0, 5, "a"));
    link(7, "eth0", "", 5, mark(Did.PORT, 5, 7, "a"), mark(Did.HOST, 5, 7, "a"));
    link(8, "eth1", "", 0);
    assertThat(undone(find()))
        .containsExactly(
            "eth0 taken out of br0, gets the addresses and routes of br0", "br0 removed");
    assertThat(find("a").undone()).isEmpty();
    assertThat(kept(find("a"))).containsExactly("eth0 in use", "br0 in use");
  }

  @Test
  void whatALivingNodeUsesStaysAlsoTheUplinkThatADeadOnePutIntoItsBridge() {
    link(5, "br0", "bridge", 0, mark(Did.MADE, 0, 5, "a"), mark(Did.USED, 0, 5, "b"));
    link(7, "eth0", "", 5, mark(Did.PORT, 5, 7, "a"));
    assertThat(find("b").undone()).isEmpty();
    assertThat(kept(find("b")))
        .containsExactly("eth0 its bridge br0 is used by node-b", "br0 in use");
    // With the last user it all goes.
    assertThat(undone(find())).containsExactly("eth0 taken out of br0", "br0 removed");
  }

  @Test
  void aBridgeWithAPortThatNoNodePutThereStays() {
    link(5, "br0", "bridge", 0, mark(Did.MADE, 0, 5, "a"));
    link(7, "eth0", "", 5, mark(Did.PORT, 5, 7, "a"));
    link(9, "vnet0", "tun", 5);
    assertThat(undone(find())).containsExactly("eth0 taken out of br0");
    assertThat(kept(find())).containsExactly("br0 vnet0 is in it, which no node put there");
  }

  @Test
  void whatSomebodyChangedSinceIsLeftToHim() {
    link(5, "br0", "bridge", 0, mark(Did.USED, 0, 5, "a"));
    link(6, "br-lan", "bridge", 0);
    link(7, "eth0", "", 6, mark(Did.PORT, 5, 7, "a"));
    assertThat(undone(find()))
        .containsExactly(
            "br0 left as it is, without the mark", "eth0 left as it is, without the mark");
  }

  @Test
  void whatWasDownAndATapsMtuComeBack() {
    link(
        7,
        "tap0",
        "tun",
        0,
        new HostMark(Did.MTU, 9000, false, "a", 7, "n"),
        new HostMark(Did.PORT, 5, true, "a", 7, "n"));
    assertThat(undone(find())).containsExactly("tap0 set down, MTU 9000");
  }

  @Test
  void theHostIsSeenAsItWillBeWithoutLeftovers() throws UnknownHostException {
    Link bridge = link(5, "br0", "bridge", 0, mark(Did.MADE, 0, 5, "a"));
    Link uplink = link(7, "eth0", "", 5, mark(Did.PORT, 5, 7, "a"), mark(Did.HOST, 5, 7, "a"));
    HostView now =
        new HostView(
            links,
            List.of(
                new IpAddress(5, InetAddress.getByName("10.0.0.5"), 24),
                new IpAddress(5, InetAddress.getByName("fe80::1"), 64)),
            List.of(new IpRoute(5, 24, false), new IpRoute(5, 0, true)));
    assertThat(now.reached(bridge)).isEqualTo("address 10.0.0.5/24 and default route");
    assertThat(now.reached(uplink)).isEmpty();
    HostView then = now.without(find());
    assertThat(then.link("br0")).isEmpty();
    Link after = then.link("eth0").orElseThrow();
    assertThat(after.master()).isZero();
    assertThat(after.altnames()).isEmpty();
    assertThat(then.reached(after)).isEqualTo("address 10.0.0.5/24 and default route");
  }
}
