package braid.daemon.nic.beacon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.snapshot.HostMonitor;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
class LocalStationsTest {
  private static final String ID = "ls" + ProcessHandle.current().pid() + "-";
  private static final long GUEST = 0x5254_0000_0001L;
  private static final long ON_THE_LAN = 0x5254_0000_0002L;
  private static final long VIA_STANDBY = 0x5254_0000_0003L;
  private static final long UNKNOWN = 0x5254_0000_0004L;

  @Test
  void onlyTheHostAndTheGuestsOfItsBridgeAreLocal() {
    try (Netlink netlink = new Netlink();
        HostMonitor monitor = HostMonitor.start();
        Tap uplink = Tap.open(ID + "up");
        Tap standby = Tap.open(ID + "sb");
        Tap guest = Tap.open(ID + "vm")) {
      assertThat(netlink.createBridge(ID + "br")).isTrue();
      Link bridge = netlink.requireLink(ID + "br");
      try {
        netlink.setUp(bridge.index(), true);
        learn(netlink, bridge, uplink, ON_THE_LAN);
        long standbyMac = learn(netlink, bridge, standby, VIA_STANDBY).mac();
        learn(netlink, bridge, guest, GUEST);
        long host = netlink.requireLink(bridge.name()).mac();

        Set<Long> found =
            LocalStations.find(
                monitor.current(),
                netlink.requireLink(uplink.name()),
                standbyMac,
                Set.of(GUEST, ON_THE_LAN, VIA_STANDBY, UNKNOWN, host));

        assertThat(found).containsExactlyInAnyOrder(GUEST, host);
      } finally {
        netlink.delete(bridge.index());
      }
    }
  }

  private static Link learn(Netlink netlink, Link bridge, Tap port, long mac) {
    Link link = netlink.requireLink(port.name());
    netlink.setMaster(link.index(), bridge.index());
    netlink.setUp(link.index(), true);
    new BridgeDatabase(netlink, bridge.index())
        .learn(new BridgeDatabase.FdbEntry(mac, 0, link.index()));
    return link;
  }
}
