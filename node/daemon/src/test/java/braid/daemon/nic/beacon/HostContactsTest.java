package braid.daemon.nic.beacon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.ssi.beacon.BeaconSettings.Host;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
class HostContactsTest {
  private static final String NAME = "hc" + ProcessHandle.current().pid();

  @Test
  void contactsAreTheResolvedLanHostsOfTheSubnetWithTheLatestFirst() throws Exception {
    try (Netlink netlink = new Netlink();
        Tap tap = Tap.open(NAME)) {
      Link link = netlink.requireLink(tap.name());
      netlink.setUp(link.index(), true);
      add("10.0.0.1 lladdr 02:00:00:00:00:01 nud reachable");
      add("10.0.0.3 lladdr 02:00:00:00:00:03 nud stale");
      add("10.0.0.4 lladdr 02:00:00:00:00:04 nud reachable");
      add("10.0.0.5 lladdr 52:54:00:00:00:05 nud reachable");
      add("10.0.0.6 nud incomplete");
      add("10.0.1.7 lladdr 02:00:00:00:00:07 nud reachable");
      Host host = new Host(link.mac(), 0x0a00_0002, 24, 0x0a00_0001, 0, List.of());

      Host found = HostContacts.add(host, link, _ -> Set.of(0x5254_0000_0005L));

      assertThat(found.contacts()).containsExactly(0x0a00_0004, 0x0a00_0003);
    }
  }

  private static void add(String entry) throws Exception {
    String command = "ip neighbour add " + entry + " dev " + NAME;
    assertThat(new ProcessBuilder(command.split(" ")).start().waitFor()).as(command).isZero();
  }
}
