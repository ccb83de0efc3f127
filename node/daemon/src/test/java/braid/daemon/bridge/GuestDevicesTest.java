package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Macvlans and macvtaps on a real bridge. Each reading is half a minute after the last.
@Tag("real")
class GuestDevicesTest {
  private static final long MAC = 0x0200_0000_0003L;
  private static final String ADD = "ip link add link vmbr0 name mv0 address 02:00:00:00:00:03 ";

  @TempDir Path named;
  private final Namespace host = new Namespace("devices");
  private final Namespace container = new Namespace("container");
  private HostMonitor monitor;
  private Netlink netlink;
  private GuestDevices devices;
  private long now;

  @BeforeEach
  void start() {
    addBridge(host);
    monitor = host.run(HostMonitor::start).join();
    netlink = host.run(Netlink::new).join();
    devices = host.run(() -> new GuestDevices(netlink, named)).join();
  }

  @AfterEach
  void stop() {
    devices.close();
    netlink.close();
    monitor.close();
    container.close();
    host.close();
  }

  private static void addBridge(Namespace space) {
    space.exec("ip link add vmbr0 index 50 up type bridge");
    space.exec("ip link add eth0 up master vmbr0 type veth peer name far");
    space.exec("ip link set far up");
    space.awaitUp("eth0", "vmbr0");
  }

  private static void addMacvlan(Namespace on, Namespace in) {
    on.exec(ADD + "netns " + in.name() + " up type macvlan");
    in.exec("ip address add 10.0.0.3/24 dev mv0");
  }

  private void name(Namespace space) throws IOException {
    Files.createSymbolicLink(
        named.resolve(space.name()), GuestDevices.NAMED_NAMESPACES.resolve(space.name()));
  }

  private List<Long> read() {
    now += 30_000_000_000L;
    HostSnapshot all = monitor.current();
    BridgeLinks at =
        new BridgeLinks(all.link("vmbr0").orElseThrow(), all.link("eth0").orElseThrow(), null);
    return devices.read(at, all, now).stream().map(BridgeStack.HostAddress::mac).toList();
  }

  @Test
  void aMacvlanInAnUnknownNamespaceCountsUntilTheLanHasItsAddress() throws IOException {
    Files.createFile(named.resolve("no-namespace"));
    addMacvlan(host, container);
    assertThat(read()).containsExactly(MAC);
    assertThat(read()).containsExactly(MAC);
    assertThat(devices.unreadable()).isEmpty();

    host.exec("bridge fdb add 02:00:00:00:00:03 dev eth0 master dynamic");
    assertThat(read()).isEmpty();
    host.exec("ip link set vmbr0 type bridge fdb_flush");
    assertThat(read()).isEmpty();
    assertThat(devices.unreadable()).containsExactly(MAC);

    name(container);

    assertThat(read()).containsExactly(MAC);
    assertThat(devices.unreadable()).isEmpty();
  }

  @Test
  void aNamespaceThatTheOperatorGaveAnIdIsReadUntilItEnds() {
    try (Namespace ending = new Namespace("ending")) {
      addMacvlan(host, ending);
      host.exec("ip netns set " + ending.name() + " auto");
      assertThat(read()).containsExactly(MAC);
    }
    await().until(() -> read().isEmpty() && devices.unreadable().isEmpty());
  }

  @Test
  void theSameAddressOnAnotherNamespacesBridgeIsNoEvidence() throws IOException {
    host.exec(ADD + "netns " + container.name() + " up type macvlan");
    name(container);
    try (Namespace otherHost = new Namespace("other-host");
        Namespace master = new Namespace("master")) {
      addBridge(otherHost);
      addMacvlan(otherHost, master);
      name(master);

      assertThat(read()).isEmpty();
      container.exec("ip address add 10.0.0.3/24 dev mv0");
      assertThat(read()).containsExactly(MAC);
    }
  }

  @Test
  void aMacvtapCountsFromItsFirstFrameUntilTheLanHasItsAddress() {
    host.exec(ADD + "up type macvtap");
    assertThat(read()).isEmpty();

    host.exec("sysctl -qw net.ipv6.conf.mv0.disable_ipv6=0");
    await().until(() -> read().contains(MAC));

    host.exec("bridge fdb replace 02:00:00:00:00:03 dev eth0 master dynamic");
    assertThat(read()).isEmpty();
  }
}
