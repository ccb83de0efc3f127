package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.DrillReport;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NodeYaml;
import braid.daemon.guest.GuestUnit;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.ssi.monitor.Ccm;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MaId;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A guest with a device for each NIC on a running node. The NICs are TAPs in one bridge, which is
/// the LAN, and the guest `peer` is a station of that LAN.
@Timeout(60)
@Tag("real")
class PerNicTest {
  private static final String ID = "bp" + ProcessHandle.current().pid() + "-";
  private static final long GUEST = 0x0200_0000_0011L;
  private static final long PEER = 0x0200_0000_0022L;
  private static final String FILE =
      """
      node: alpha
      nics:
        a0: {tap: ID0, bridge: IDbr}
        a1: {tap: ID1, bridge: IDbr}
        p0: {tap: IDp, bridge: IDbr}
      bonds:
        all: {members: [a0, a1]}
      guests:
        vm1: {socket: vm1.sock, bond: all, mac: "02:00:00:00:00:11"}
        peer: {socket: peer.sock, nic: p0}
      control: node.sock
      state: state.json
      """;

  @TempDir Path dir;

  private final CountDownLatch over = new CountDownLatch(1);
  private Path file;
  private Node node;

  @BeforeEach
  void start() throws IOException {
    write(FILE);
    open();
    assertThat(node.provisioning().setGuest("vm1", Map.of("per-nic", "on"))).isTrue();
  }

  @AfterEach
  void end() {
    node.close();
  }

  private void write(String text) throws IOException {
    file = Files.writeString(dir.resolve("braid.yaml"), text.replace("ID", ID));
  }

  private Node.Source source() {
    return new Node.Source(file.toString(), () -> NodeYaml.located(file));
  }

  private void open() {
    node = Node.start(NodeYaml.located(file), source(), over::countDown);
  }

  private TestGuest connect(String socket) {
    return new TestGuest(dir.resolve(socket));
  }

  private GuestUnit unit(String name) {
    return node.wiring.guests().stream()
        .filter(guest -> guest.spec().name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private List<String> devices() {
    return node.wiring.guests().stream()
        .filter(guest -> !guest.dedicatedNic().isEmpty())
        .map(guest -> guest.spec().name() + " " + guest.dedicatedNic())
        .sorted()
        .toList();
  }

  private void awaitLink(String device, boolean up) {
    await().until(() -> node.wiring.bondOf(unit(device)).switchUsers().link().up() == up);
  }

  private static void awaitFrame(TestGuest from, TestGuest to, long source) {
    await()
        .until(() -> {
          from.send(source);
          return to.received(source) > 0;
        });
  }

  @Test
  void eachDeviceReachesTheLanAndNoneHearsAnother() {
    assertThat(devices()).containsExactly("vm1 alpha/a0", "vm1:2 alpha/a1");
    assertThat(node.status().bonds()).extracting(NodeView.Bond::name).containsExactly("all");
    try (TestGuest first = connect("vm1.sock");
        TestGuest second = connect("vm1@2.sock");
        TestGuest peer = connect("peer.sock")) {
      assertThat(first.offered()).isEqualTo(GUEST).isNotEqualTo(second.offered());
      assertThat(unit("vm1:2").ownerAddress()).isEqualTo(GUEST);
      awaitFrame(peer, first, PEER);
      awaitFrame(peer, second, PEER);
      awaitFrame(first, peer, GUEST);

      Port end = node.wiring.bondOf(unit("vm1:2")).switchUsers().hub().ports().getFirst();
      await().until(() -> end.counters().shared("rx_drop_own").get() > 0);
      assertThat(second.received(GUEST)).isZero();
      awaitFrame(second, peer, MacAddresses.ofMember(second.offered()));
      awaitFrame(second, peer, GUEST);
    }
  }

  @Test
  void anotherGuestCannotLearnAnAddressOfAnyDevice() {
    try (TestGuest peer = connect("peer.sock")) {
      await()
          .until(() -> {
            peer.send(unit("vm1:2").address());
            return !unit("peer").refusal().isEmpty();
          });
      assertThat(unit("peer").address()).isZero();
    }
  }

  @Test
  void aDeviceIsDownWhileTheBondHasABetterNic() {
    awaitLink("vm1", true);
    node.drainNic("a0", Duration.ofSeconds(10));
    awaitLink("vm1", false);
    awaitLink("vm1:2", true);

    assertThatThrownBy(() -> node.drainNic("a1", Duration.ZERO))
        .hasMessageContaining("still carries traffic");
    awaitLink("vm1", true);
    node.undrainNic("a1");
    awaitLink("vm1", false);
  }

  @Test
  void aDeviceThatWasHungUpMayReturnOnceItsGuestRunsAContinuityCheck() throws IOException {
    Path socket = dir.resolve("vm1@2.sock");
    awaitLink("vm1:2", true);
    // Like QEMU, this front-end cannot be told of the link.
    try (TestGuest first = connect("vm1.sock");
        SocketChannel second = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      await().until(() -> node.threads.call(unit("vm1:2")::use).connected());
      node.drainNic("a1", Duration.ofSeconds(10));
      assertThat(second.read(ByteBuffer.allocate(1))).isNegative();
      await().until(() -> !Files.exists(socket));

      await()
          .until(() -> {
            first.send(continuityMessage());
            return Files.exists(socket);
          });
      awaitLink("vm1:2", false);
    }
  }

  private static byte[] continuityMessage() {
    Frame frame =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 256), 64), 256, 0).take();
    Ccm.write(frame, GUEST, Continuity.GUEST, new MaId(Continuity.GUEST.maid()));
    Ccm.stamp(frame, 1, CcmInterval.MS_100, false, 1);
    byte[] bytes = new byte[frame.length()];
    frame.read(0, bytes, 0, bytes.length);
    return bytes;
  }

  @Test
  void aDeviceIsLedToANicThatHasNoneUntilThatOneConnects() {
    try (TestGuest first = connect("vm1.sock");
        TestGuest peer = connect("peer.sock")) {
      awaitFrame(first, peer, GUEST);
      await().until(() -> !node.status().notes().isEmpty());
      assertThat(node.status().notes())
          .anyMatch(note -> note.startsWith("guest vm1 has no device for alpha/a1"))
          .anyMatch(note -> note.contains("'braid guest-config vm1 --hot-plug alpha/a1"));

      // A driver that sees the brief loss of its link resets, and so drops its addresses itself.
      first.pauseDuring(() -> {
        node.drainNic("a0", Duration.ofSeconds(10));
        await().until(() -> unit("vm1").leadsTo().equals("alpha/a1"));
        assertThat(unit("vm1").saveGuard().addresses().learned()).containsExactly(GUEST);
      });
      await().until(first::up);
      awaitFrame(first, peer, GUEST);
      awaitFrame(peer, first, PEER);

      try (TestGuest second = connect("vm1@2.sock")) {
        await().until(() -> unit("vm1").leadsTo().equals("alpha/a0") && !first.up());
        awaitFrame(second, peer, GUEST);
        await().until(() -> node.status().notes().stream().noneMatch(it -> it.contains("vm1")));
      }
    }
  }

  @Test
  void aLedDeviceOutlastsAChangeOfItsGuestAndReturnsWithItsNic() throws IOException {
    try (TestGuest first = connect("vm1.sock");
        TestGuest peer = connect("peer.sock")) {
      write(FILE.replace("[a0, a1]", "[p0]"));
      node.reload();
      await().until(() -> unit("vm1").leadsTo().equals("alpha/p0") && devices().size() == 3);
      assertThat(node.provisioning().setGuest("vm1", Map.of("view", "on"))).isTrue();
      awaitFrame(first, peer, GUEST);

      write(FILE);
      node.reload();
      await().until(() -> unit("vm1").leadsTo().equals("alpha/a0"));
      awaitFrame(peer, first, PEER);
    }
  }

  @Test
  void aDrillNamesTheRunningGuestsThatItDoesNotMove() {
    assertThat(node.drill("all", "", false).getFirst().untested()).isEmpty();
    try (TestGuest first = connect("vm1.sock");
        TestGuest peer = connect("peer.sock")) {
      awaitFrame(first, peer, GUEST);
      assertThat(node.drill("all", "", false).getFirst().untested())
          .singleElement()
          .matches(it -> it.guest().equals("vm1") && it.reason().contains("braid nic drain"));
      assertThat(node.drill("", "", false).getFirst().untested())
          .extracting(DrillReport.Untested::guest)
          .containsExactly("peer", "vm1");
    }
  }

  @Test
  void aNewNicGetsADeviceAndALostOneKeepsItsSocketAcrossARestart() throws IOException {
    GuestUnit first = unit("vm1");
    write(FILE.replace("[a0, a1]", "[a0, p0]"));
    node.reload();
    await().until(() -> devices().size() == 3);
    assertThat(unit("vm1")).isSameAs(first);

    node.close();
    open();

    assertThat(devices()).containsExactly("vm1 alpha/a0", "vm1:2 alpha/a1", "vm1:3 alpha/p0");
    awaitLink("vm1:3", true);
    awaitLink("vm1:2", false);
    try (TestGuest lost = connect("vm1@2.sock")) {
      assertThat(lost.offered()).isEqualTo(unit("vm1:2").address());
    }
  }

  @Test
  void aTakeoverKeepsTheDevicesAndWhichOfThemHasTheAddress() throws Exception {
    try (TestGuest first = connect("vm1.sock");
        TestGuest second = connect("vm1@2.sock");
        TestGuest peer = connect("peer.sock")) {
      awaitFrame(second, peer, GUEST);
      Node before = node;
      FutureTask<Boolean> old =
          new FutureTask<>(() -> {
            over.await();
            before.close();
            return true;
          });
      Thread.ofPlatform().start(old);

      node = Node.takeOver(NodeYaml.located(file), source(), () -> {});

      assertThat(old.get()).isTrue();
      assertThat(unit("vm1:2").saveGuard().addresses().learned()).containsExactly(GUEST);
      assertThat(unit("vm1").saveGuard().addresses().learned()).isEmpty();
      awaitFrame(peer, first, PEER);
      awaitFrame(peer, second, PEER);
    }
  }

  @Test
  void removingTheGuestOrTheKeyRemovesItsDevices() {
    Map<String, String> settings =
        Map.of("socket", dir.resolve("vm2.sock").toString(), "per-nic", "on");
    assertThat(node.provisioning().addGuest("vm2", settings)).isTrue();
    assertThat(node.provisioning().addGuest("vm2", settings)).isFalse();
    assertThat(dir.resolve("vm2@2.sock")).exists();
    assertThat(node.wiring.allBonds()).as("the guests share a bond for each NIC").hasSize(3);
    assertThatThrownBy(() -> node.provisioning().removeGuest("vm2:2"))
        .hasMessageContaining("is a device of guest vm2");

    assertThat(node.provisioning().removeGuest("vm2")).isTrue();
    assertThat(node.provisioning().setGuest("vm1", Map.of("per-nic", ""))).isTrue();

    assertThat(dir).isDirectoryNotContaining("glob:**@*");
    assertThat(dir.resolve("state.json")).content().doesNotContain("vm1", "vm2");
    assertThat(node.wiring.allBonds()).hasSize(1);
    try (TestGuest single = connect("vm1.sock");
        TestGuest peer = connect("peer.sock")) {
      awaitFrame(single, peer, GUEST);
    }
  }

  @Test
  void whatCannotWorkIsRefusedAndChangesNothing() throws IOException {
    for (Map.Entry<String, String> wrong :
        Map.of(
                FILE.replace("all, mac", "all, anti-spoof: off, mac"), "without 'anti-spoof'",
                FILE.replace("bond: all,", "nic: a0,"), "without a 'socket' and a 'bond'",
                FILE.replace("a1]}", "a1], mode: 802.3ad}"), "as one link",
                FILE.replace("peer.sock", "vm1@2.sock"), "use the same file",
                FILE.replace(
                        "nic: p0", "nic: p0, mac: 02:00:00:00:00:22, allow: [02:00:00:00:00:11]"),
                    "may both use the MAC")
            .entrySet()) {
      write(wrong.getKey());
      assertThatThrownBy(node::reload)
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining(wrong.getValue());
    }
    assertThatThrownBy(() -> node.provisioning().setGuest("vm1", Map.of("devices", "a0+*")))
        .hasMessageContaining("is not a list of up to 16 NICs");
    assertThatThrownBy(() -> node.provisioning().setGuest("vm1", Map.of("vlan", "3")))
        .hasMessageContaining("is in the node's configuration");
    assertThat(devices()).hasSize(2);
  }

  @Test
  void aRunningGuestWithAnotherAddressIsNotCutOff() {
    Path socket = dir.resolve("vm2.sock");
    assertThat(node.provisioning().addGuest("vm2", Map.of("socket", socket.toString()))).isTrue();
    try (TestGuest running = new TestGuest(socket);
        TestGuest peer = connect("peer.sock")) {
      awaitFrame(running, peer, 0x0200_0000_0033L);
      await().until(() -> unit("vm2").address() != 0);
      assertThatThrownBy(() -> node.provisioning().setGuest("vm2", Map.of("per-nic", "on")))
          .hasMessageContaining("is running with the MAC 02:00:00:00:00:33");
    }
  }
}
