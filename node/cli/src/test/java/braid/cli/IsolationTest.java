package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlClient;
import braid.control.Json;
import braid.daemon.TestGuest;
import braid.kernel.net.LoopProbe;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.Mep;
import braid.ssi.vswitch.RateLimit;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// What SECURITY.md says that a guest cannot do, on a node with default guests and a real LAN.
@Tag("real")
class IsolationTest {
  private static final long HOST = 0x0200_0000_00a2L;
  private static final long GATEWAY = 0x0200_0000_00b1L;
  private static final long STATION = 0x0200_0000_00c1L;
  private static final int MANY = 40;
  private static final int STATION_IP = 0x0a01_0009;

  private static final String LAN =
      """
      ip link set eth2 address 02:00:00:00:00:a2
      ip address add 10.2.0.2/24 dev eth2
      ip route add default via 10.2.0.1
      ip neighbour add 10.2.0.1 lladdr 02:00:00:00:00:b1 dev eth2
      ip netns add station
      ip -n lan link add p3 type veth peer name eth0 address 02:00:00:00:00:c1 netns station
      ip -n lan link set p3 master lan up
      ip -n station address add 10.1.0.9/24 dev eth0
      ip -n station link set eth0 up
      """;

  private static @TempDir Path folder;
  private static RunningHost host;

  @BeforeAll
  static void start() throws Exception {
    host = new RunningHost(folder.resolve("logs"));
    host.run("sh -e " + Files.writeString(folder.resolve("lan"), LAN));
    Path file =
        Files.writeString(
            folder.resolve("braid.yaml"),
            """
            nics: {a0: {packet: eth0}, a1: {packet: eth1}}
            bonds: {b: {members: [a1]}}
            guests:
              nic-hostile: {socket: nic-hostile, nic: a0}
              nic-victim: {socket: nic-victim, nic: a0}
              bond-hostile: {socket: bond-hostile, bond: b}
              bond-victim: {socket: bond-victim, bond: b}
              open: {socket: open, nic: a0, anti-spoof: off}
              limited: {socket: limited, nic: a0, rate: 1}
            control: control
            """);
    host.type("braid node --config " + file).awaitText("node alpha: ready");
  }

  @AfterAll
  static void end() throws IOException {
    host.close();
  }

  private static TestGuest guest(String name) {
    TestGuest guest = new TestGuest(folder.resolve(name));
    await().until(guest::up);
    return guest;
  }

  private static JsonNode status(String list, String prefix) {
    try (ControlClient client = ControlClient.connect(folder.resolve("control"))) {
      return client
          .ask("status", Json.object())
          .get(list)
          .valueStream()
          .filter(each -> each.get("name").stringValue().startsWith(prefix))
          .findFirst()
          .orElseThrow();
    }
  }

  private static long dropped(String guest, String reason) {
    return status("ports", guest + "@").at("/counters/tx_drop_" + reason).asLong(0);
  }

  private static ByteBuffer frame(long to, long from, int type) {
    ByteBuffer bytes = ByteBuffer.allocate(60).putLong(0, to << 16).putLong(6, from << 16);
    return bytes.position(12).putShort((short) type);
  }

  private static byte[] askForStation(long to, long from) {
    ByteBuffer bytes = frame(to, from, Ethernet.TYPE_ARP).putLong(0x0001_0800_0604_0001L);
    byte[] all = new byte[bytes.capacity()];
    bytes.putLong(from << 16).putInt(28, STATION_IP + 1).putInt(38, STATION_IP).get(0, all);
    return all;
  }

  private static byte[] continuityCheck(long from) {
    FramePool pool = new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 192), 64), 192, 0);
    Frame frame = Objects.requireNonNull(pool.take());
    new Mep(Continuity.GUEST, 0).write(frame, from, true, Clock.SYSTEM.nanos());
    return frame.toBytes();
  }

  private static void reachesStation(TestGuest guest, long to) {
    guest.received(STATION);
    await()
        .until(() -> {
          guest.send(askForStation(to, guest.offered()));
          return guest.received(STATION) > 0;
        });
  }

  @ParameterizedTest
  @CsvSource({"nic, false", "nic, true", "bond, false", "bond, true"})
  void aGuestGetsNoAddressThatIsInUse(String behind, boolean claimsABond) {
    String name = behind + "-hostile";
    try (TestGuest victim = guest(behind + "-victim");
        TestGuest hostile = guest(name)) {
      reachesStation(victim, Ethernet.BROADCAST);
      if (claimsABond) {
        hostile.send(continuityCheck(hostile.offered()));
      }
      long before = dropped(name, "spoofed");
      for (long mac : new long[] {HOST, GATEWAY, victim.offered()}) {
        hostile.send(mac);
      }
      await().until(() -> dropped(name, "spoofed") == before + 3);
      await()
          .until(() -> {
            hostile.send(STATION);
            return dropped(name, "spoofed") > before + 3;
          });
      assertThat(status("guests", name).get("refusal").stringValue()).contains("belongs to");
      hostile.received(victim.offered());
      reachesStation(victim, STATION);
      assertThat(hostile.received(victim.offered())).as("frames for the station").isZero();
      reachesStation(hostile, Ethernet.BROADCAST);
    }
  }

  /// At 1 Mbit/s a byte takes 8 microseconds. Each driver sends about one burst, so no two in a row
  /// can be fast. There are many, because on a loaded machine some are slow anyway.
  @Test
  void aResetOfTheDeviceDoesNotForgiveTheDebtOfItsRate() {
    long frames = 44;
    int bytes = 1500;
    long charged = (2 * frames - 1) * bytes - RateLimit.of(1_000_000).burstBytes();
    ConditionFactory often = await().pollInterval(Duration.ofMillis(5));
    long[] began = new long[8];
    for (int i = 0; i < began.length; i++) {
      try (TestGuest limited = new TestGuest(folder.resolve("limited"))) {
        often.until(limited::up);
        long before = sent("limited");
        began[i] = Clock.SYSTEM.nanos();
        for (int k = 0; k < frames; k++) {
          limited.send(Arrays.copyOf(frame(STATION, limited.offered(), 0x88b5).array(), bytes));
        }
        often.until(() -> sent("limited") - before == frames);
        if (i > 0) {
          assertThat(Clock.SYSTEM.nanos() - began[i - 1]).isGreaterThan(charged * 8_000);
        }
      }
    }
  }

  private static long sent(String guest) {
    return status("ports", guest + "@").at("/counters/tx_frames").asLong(0);
  }

  /// With the packaged heap of 96 MiB.
  @Test
  void manyWorkersLeaveRoomForManyGuests() throws Exception {
    StringBuilder yaml = new StringBuilder("node: many\nworkers: 16\ncontrol: many\n");
    yaml.append("nics: {t0: {tap: many0}}\nguests:\n");
    for (int i = 0; i < MANY; i++) {
      yaml.append("  g%d: {socket: g%<d, nic: t0}\n".formatted(i));
    }
    RunningHost.Typed node =
        host.type("braid node --config " + Files.writeString(folder.resolve("many.yaml"), yaml));
    node.awaitText("node many: ready");
    List<SocketChannel> frontEnds = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      frontEnds.add(SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("g" + i))));
      ByteBuffer getFeatures = ByteBuffer.allocate(12).order(ByteOrder.LITTLE_ENDIAN);
      frontEnds.getLast().write(getFeatures.putInt(0, 1).putInt(4, 1));
      assertThat(frontEnds.getLast().read(ByteBuffer.allocate(20))).as("guest " + i).isPositive();
    }
    for (SocketChannel each : frontEnds) {
      each.close();
    }
    node.interrupt();
    node.end();
  }

  @Test
  void evenAGuestWithoutAntiSpoofingCannotReturnALoopProbe() {
    try (TestGuest open = guest("open")) {
      open.send(frame(LoopProbe.GROUP, HOST, 0x88b5).array());
      await().until(() -> dropped("open", "reserved_group") == 1);
    }
  }
}
