package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of a lease on a real bridge.
@Tag("real")
@Timeout(60)
class BridgeLeaseTest {
  private static final long STANDBY_MAC = 0xfe00_0000_0001L;
  private static final Duration LONG_TERM = Duration.ofMinutes(5);
  private static final int TYPE = 0x88b6;

  private Namespace space;
  private BridgeLease lease;

  @BeforeEach
  void makeBridge() throws Exception {
    space = new Namespace("brd-lease");
    space.exec("sysctl -qw net.ipv6.conf.default.disable_ipv6=1");
    space.exec("ip link add br0 up type bridge mcast_snooping 0");
    lease = inside(() -> BridgeLease.open("br0"));
  }

  @AfterEach
  void removeAll() {
    lease.close();
    space.close();
  }

  private <T> T inside(Callable<T> action) throws Exception {
    return space.run(action).get(30, TimeUnit.SECONDS);
  }

  private void prepare(Duration term, String... uplinks) {
    lease.prepare(
        new BridgeLease.Ports(List.of(uplinks), "standby", "spare.", STANDBY_MAC),
        term,
        CarriedRules.NONE);
  }

  private Tap standbyTap() throws Exception {
    Tap tap = inside(() -> Tap.open("standby"));
    space.exec("ip link set standby master br0 up");
    await().until(() -> space.exec("bridge link show dev standby").contains("forwarding"));
    return tap;
  }

  /// Adds ports, each with a peer whose name begins with `x`.
  private void ports(String... names) {
    for (String name : names) {
      space.exec("ip link add " + name + " up master br0 type veth peer name x" + name);
      space.exec("ip link set x" + name + " up");
      space.awaitUp(name, "x" + name);
    }
  }

  /// Whether a broadcast that enters the bridge by one port leaves by another.
  private boolean passes(String from, String to) throws Exception {
    return inside(() -> {
      try (Arena arena = Arena.ofConfined();
          Netlink netlink = new Netlink();
          FrameSocket sender = new FrameSocket(0);
          FrameSocket receiver = new FrameSocket(TYPE)) {
        sender.bind(netlink.requireLink("x" + from));
        receiver.bind(netlink.requireLink("x" + to));
        MemorySegment memory = arena.allocate(FramePool.bytesFor(1, 256), 64);
        Frame frame = Objects.requireNonNull(new FramePool(memory, 256, 0).take());
        frame.headLength(60);
        frame.putMac(Ethernet.DESTINATION, Ethernet.BROADCAST);
        frame.putMac(Ethernet.SOURCE, 0x0200_0000_0007L);
        frame.put16(Ethernet.TYPE, TYPE);
        sender.send(frame);
        return receiver.receive(frame, 200);
      }
    });
  }

  /// The number that the kernel raises with each transaction, and that nft waits to stand still.
  private int generation() throws Exception {
    return inside(() -> {
      NetlinkMessage request = new NetlinkMessage(10 << 8 | 16, 0); // NFT_MSG_GETGEN
      request.body(Integer.BYTES);
      int[] found = {0};
      try (NetlinkSocket socket = new NetlinkSocket(12, 0, "use nftables")) {
        new NetlinkBatch(List.of(request))
            .send(
                socket,
                "ask for the generation",
                body -> found[0] = NetlinkMessage.unsigned(body.asSlice(Integer.BYTES), 1));
      }
      return Integer.reverseBytes(found[0]);
    });
  }

  private String element() {
    return space.exec("nft list set bridge braid-br0 lease");
  }

  /// Takes a lease of which most of the term has passed.
  private void acquireAndAge() {
    prepare(LONG_TERM, "eth0");
    lease.acquire();
    assertThat(lease.renew(Duration.ofSeconds(50))).isTrue();
    assertThat(element()).doesNotContainPattern("expires [45]m");
  }

  @Test
  void aRenewalThroughTheStandbyPortIsNoTransaction() throws Exception {
    try (Tap tap = standbyTap()) {
      acquireAndAge();
      int before = generation();

      assertThat(lease.renewThrough(tap)).isTrue();

      assertThat(element()).containsPattern("expires [45]m");
      assertThat(generation()).isPositive().isEqualTo(before);
    }
  }

  @Test
  void aStandbyPortOutsideItsBridgeIsRenewedByATransaction() throws Exception {
    try (Tap tap = standbyTap()) {
      acquireAndAge();
      space.exec("ip link set standby nomaster");

      assertThat(lease.renewThrough(tap)).isTrue();

      assertThat(element()).containsPattern("expires [45]m");
    }
  }

  @Test
  void aLeaseThatHasExpiredIsNotRenewed() throws Exception {
    try (Tap tap = standbyTap()) {
      acquireAndAge();
      assertThat(lease.renew(Duration.ofMillis(20))).isTrue();
      await().until(() -> !lease.held());

      assertThat(lease.renewThrough(tap)).isFalse();
      assertThat(lease.held()).isFalse();
    }
  }

  @Test
  void oneElementSwitchesAllUplinksAndStandbyPorts() throws Exception {
    ports("up0", "up1", "standby", "spare.20", "guest");
    prepare(LONG_TERM, "up0");
    lease.acquire();
    assertThat(passes("guest", "up1")).isTrue();
    prepare(LONG_TERM, "up0", "up1");

    lease.replace();

    assertOpen(List.of("standby", "spare.20"), List.of("up0", "up1"));
    assertThat(lease.renew(Duration.ofMillis(20))).isTrue();
    await().until(() -> !lease.held());
    assertOpen(List.of("up0", "up1"), List.of("standby", "spare.20"));
  }

  private void assertOpen(List<String> open, List<String> blocked) throws Exception {
    for (String port : open) {
      assertThat(passes("guest", port) && passes(port, "guest")).as(port).isTrue();
    }
    for (String port : blocked) {
      assertThat(passes("guest", port) || passes(port, "guest")).as(port).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"eth7, false", "enp5s0, false", "ethan, true", "veth100i0, true"})
  void aNicThatJoinsDuringAFailoverExchangesNoFrameWithAStandbyPort(String port, boolean guest)
      throws Exception {
    ports("standby", "spare.20");
    prepare(LONG_TERM, "eth0");
    lease.acquire();

    ports(port);

    for (String standby : List.of("standby", "spare.20")) {
      assertThat(passes(port, standby)).isEqualTo(guest);
      assertThat(passes(standby, port)).isEqualTo(guest);
    }
  }

  @Test
  void nftCanReadTheRulesThatItPrints() {
    prepare(LONG_TERM, "eth0", "eth0.20");
    lease.acquire();
    String rules = space.exec("nft list ruleset");
    lease.release();

    assertThat(rules).contains("\"eth0.20\"", "update @lease", "iifname \"spare.*\"");
    assertThat(space.exec("nft " + rules.replaceAll("\\s*\n\\s*", "\n").replace(' ', '\t')))
        .isEmpty();
  }
}
