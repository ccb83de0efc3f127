package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import braid.daemon.host.snapshot.BridgeEntries;
import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The announcer on real bridges, in virtual time. The bridge `lan` stands for the switch, and a
/// macvlan for the VLAN device of a vnet, so that the kernel needs no 802.1Q.
@Tag("real")
class BridgeAnnouncerTest {
  private static final String GUEST = "02:00:00:00:00:01";
  private static final String VNET_GUEST = "02:00:00:00:00:02";
  private static final String DEVICE = "02:00:00:00:00:03";
  private static final String VIRTUAL = "00:00:5e:00:01:33";
  private static final long MS = 1_000_000;

  @TempDir Path folder;
  private final Netlink kernel = mock(Netlink.class);
  private Namespace host;
  private HostMonitor monitor;
  private BridgeLinks links;
  private Path recent;
  private long now;

  @BeforeEach
  void start() throws IOException {
    recent = Files.createFile(folder.resolve("recent"));
    host = new Namespace("announcer");
    host.exec("sysctl -qw net.ipv6.conf.default.disable_ipv6=1");
    for (String command :
        List.of(
            "ip link add lan up type bridge",
            "ip link add vmbr0 up type bridge",
            "ip link add vnet up type bridge",
            "ip link add eth0 up master vmbr0 type veth peer name to-host",
            "ip link set to-host master lan up",
            "ip link add link vmbr0 name lower master vnet up type macvlan",
            "ip link add veth1 up master vmbr0 type veth peer name far1",
            "ip link add veth2 up master vnet type veth peer name far2",
            "bridge fdb add " + GUEST + " dev veth1 master static",
            "bridge fdb add " + VNET_GUEST + " dev veth2 master static")) {
      host.exec(command);
    }
    host.awaitUp("eth0", "to-host");
    monitor = host.run(HostMonitor::start).join();
    HostSnapshot first = monitor.latest();
    links =
        new BridgeLinks(first.link("vmbr0").orElseThrow(), first.link("eth0").orElseThrow(), null);
  }

  @AfterEach
  void stop() {
    monitor.close();
    host.close();
  }

  private BridgeAnnouncer announcer(HostMonitor source) {
    BridgeAnnouncer made = host.run(() -> new BridgeAnnouncer(source, kernel, recent)).join();
    made.restart(now);
    return made;
  }

  private void turn(BridgeAnnouncer announcer) {
    now = announcer.turn(links, links.uplink(), false, 1000, now);
  }

  private void runUntilDone(BridgeAnnouncer announcer) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(60))
        .until(() -> {
          turn(announcer);
          return !announcer.quick();
        });
  }

  private void awaitBothGuestsAtTheSwitch() {
    await()
        .untilAsserted(
            () -> assertThat(host.exec("bridge fdb show dev to-host")).contains(GUEST, VNET_GUEST));
    host.exec("ip link set to-host type bridge_slave fdb_flush");
  }

  /// A monitor that knows the interfaces, and is still busy with a large FDB.
  private HostMonitor stillReading() {
    HostSnapshot all = monitor.latest();
    HostMonitor slow = mock(HostMonitor.class);
    when(slow.latest())
        .thenReturn(
            new HostSnapshot(
                1,
                all.links(),
                all.details(),
                all.vlans(),
                all.addresses(),
                all.routes(),
                BridgeEntries.NONE));
    return slow;
  }

  @Test
  void theFirstTurnAfterAChangeAnnouncesBothBridgesWithoutAskingTheKernel() {
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      runUntilDone(announcer);
      awaitBothGuestsAtTheSwitch();

      announcer.restart(now);
      turn(announcer);

      assertThat(announcer.announced()).isTrue();
      awaitBothGuestsAtTheSwitch();
      verifyNoInteractions(kernel);
    }
  }

  @Test
  void theWatchdogAnnouncesWhatTheNodeKnewBeforeItHasReadTheFdb() {
    try (BridgeAnnouncer node = announcer(monitor)) {
      runUntilDone(node);
      awaitBothGuestsAtTheSwitch();
    }
    now += 1000 * MS;

    try (BridgeAnnouncer watchdog = announcer(stillReading())) {
      turn(watchdog);

      assertThat(watchdog.announced()).isTrue();
      awaitBothGuestsAtTheSwitch();
      verifyNoInteractions(kernel);
    }
  }

  @Test
  void withoutSuchAMemoryTheRoundsAreNotOverUntilTheFdbIsRead() {
    HostMonitor slow = stillReading();
    try (BridgeAnnouncer announcer = announcer(slow)) {
      while (now < 20_000 * MS) {
        turn(announcer);
      }
      assertThat(announcer.announced()).isFalse();

      monitor.select(this, snapshot -> new BridgeStack(links, snapshot).ports());
      when(slow.latest()).thenAnswer(_ -> monitor.latest());
      runUntilDone(announcer);

      awaitBothGuestsAtTheSwitch();
    }
  }

  @Test
  void aLongRoundLeavesOutTheStationsOfAPortThatHasGone() {
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      runUntilDone(announcer);
      awaitBothGuestsAtTheSwitch();
      announcer.restart(now);
      now = announcer.turn(links, links.uplink(), false, 1, now);

      host.exec("ip link delete veth1");
      await().until(() -> monitor.latest().link("veth1").isEmpty());
      runUntilDone(announcer);

      await().until(() -> host.exec("bridge fdb show dev to-host").contains(VNET_GUEST));
      assertThat(host.exec("bridge fdb show dev to-host")).doesNotContain(GUEST);
    }
  }

  /// The switch's FDB after all rounds of one more change of path.
  private String learnedAfterChange(BridgeAnnouncer announcer) {
    host.exec("ip link set to-host type bridge_slave fdb_flush");
    monitor.current();
    announcer.restart(now);
    runUntilDone(announcer);
    return await()
        .pollDelay(Duration.ZERO)
        .until(() -> host.exec("bridge fdb show dev to-host"), fdb -> fdb.contains(VNET_GUEST));
  }

  private void addDevice(String mac) {
    host.exec("ip link add link vmbr0 name mv0 address " + mac + " up type macvlan");
  }

  private void isAnnouncedOnlyWithAnAddress(Namespace owner, String mac) {
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      owner.exec("ip address add 10.0.0.50/32 dev mv0");
      assertThat(learnedAfterChange(announcer)).contains(mac);

      owner.exec("ip address flush dev mv0");
      assertThat(learnedAfterChange(announcer)).doesNotContain(mac);
    }
  }

  @Test
  void aVirtualMacIsAnnouncedOnlyByTheMaster() {
    addDevice(VIRTUAL);
    isAnnouncedOnlyWithAnAddress(host, VIRTUAL);
  }

  @Test
  void aContainersMacvlanIsAnnouncedOnTheSameEvidence() {
    addDevice(DEVICE);
    try (Namespace container = new Namespace("announced")) {
      host.exec("ip link set mv0 netns " + container.name() + " up");
      isAnnouncedOnlyWithAnAddress(container, DEVICE);
    }
  }

  @Test
  void aGuestsVirtualMacThatTheLanHasTakenIsNotPutBack() {
    host.exec("bridge fdb add " + VIRTUAL + " dev veth1 master static");
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      assertThat(learnedAfterChange(announcer)).contains(VIRTUAL);

      host.exec("bridge fdb replace " + VIRTUAL + " dev eth0 master dynamic");

      assertThat(learnedAfterChange(announcer)).doesNotContain(VIRTUAL);
      verifyNoInteractions(kernel);
    }
  }

  @Test
  void aStationThatLeavesWhileNoFrameCanComeBackIsNotPutBackByTheNextChange() {
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      assertThat(learnedAfterChange(announcer)).contains(GUEST);
      announcer.observe(true, false, now);
      host.exec("bridge fdb replace " + GUEST + " dev eth0 master dynamic");
      assertThat(learnedAfterChange(announcer)).doesNotContain(GUEST);

      announcer.observe(true, true, now);

      assertThat(learnedAfterChange(announcer)).doesNotContain(GUEST);
    }
  }

  @Test
  void aMasterThatIsCutOffIsNotAnnounced() {
    addDevice(VIRTUAL);
    host.exec("ip address add 10.0.0.50/32 dev mv0");
    try (BridgeAnnouncer announcer = announcer(monitor)) {
      runUntilDone(announcer);
      announcer.observe(false, true, now);

      assertThat(learnedAfterChange(announcer)).doesNotContain(VIRTUAL);
    }
  }
}
