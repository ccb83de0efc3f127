package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.daemon.config.NodeYaml;
import braid.ssi.station.StationTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The stations of a running node. The guests `lan0` and `lan1` share the bond's NICs, and so see
/// what it sends on each.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("real")
@Tag("extended")
class StationsTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final long FIXED = 0x0200_0000_0011L;
  private static final long QUIET = 0x0200_0000_0022L;
  private static final long NESTED = 0x0200_0000_0033L;
  private static final String CONFIG =
      """
      node: alpha
      nics: {a0: {tap: ID0}, a1: {tap: ID1}}
      bonds:
        b: {members: [a0, a1], primary: a0, announce-count: 1}
      guests:
        fixed: {socket: fixed.sock, bond: b, mac: "02:00:00:00:00:11"}
        open: {socket: open.sock, bond: b, anti-spoof: false}
        lan0: {socket: lan0.sock, nic: a0, anti-spoof: false}
        lan1: {socket: lan1.sock, nic: a1, anti-spoof: false}
      control: node.sock
      """
          .replace("ID", "bs" + ProcessHandle.current().pid() + "-");

  @TempDir Path dir;

  private final CompletableFuture<Boolean> replaced = new CompletableFuture<>();
  private Path file;
  private Node node;
  private TestGuest open;
  private TestGuest lan0;
  private TestGuest lan1;

  @BeforeEach
  void start() throws IOException {
    file = Files.writeString(dir.resolve("braid.yaml"), CONFIG);
    node = Node.start(NodeYaml.located(file), source(), () -> replaced.complete(true));
    open = guest("open");
    lan0 = guest("lan0");
    lan1 = guest("lan1");
    await().atMost(WAIT).until(() -> attached() == 3);
  }

  @AfterEach
  void end() {
    open.close();
    lan0.close();
    lan1.close();
    node.close();
  }

  private Node.Source source() {
    return new Node.Source(file.toString(), () -> NodeYaml.located(file));
  }

  private TestGuest guest(String name) {
    Path socket = dir.resolve(name + ".sock");
    await().atMost(WAIT).until(() -> Files.exists(socket));
    return new TestGuest(socket);
  }

  private long attached() {
    return node.status().guests().stream().filter(NodeView.Guest::attached).count();
  }

  /// Two stations send one frame each.
  private void stationsSpeakOnce() {
    for (long mac : new long[] {QUIET, NESTED}) {
      open.send(mac);
      await().atMost(WAIT).until(() -> lan0.received(mac) > 0);
    }
  }

  /// A test's guest counts the frames of one source at a time, so there is a failover for each.
  private void assertThatFailoversAnnounceThem() {
    for (long mac : new long[] {QUIET, NESTED}) {
      node.setActive("b", "a0");
      lan1.received(mac);
      node.setActive("b", "a1");
      await().atMost(WAIT).until(() -> lan1.received(mac) > 0);
    }
  }

  @Test
  void quietStationsAreAnnouncedAfterATakeover() {
    stationsSpeakOnce();
    CompletableFuture<Void> ended = replaced.thenRunAsync(node::close);
    node = Node.takeOver(NodeYaml.located(file), source(), () -> {});
    ended.join();
    assertThatFailoversAnnounceThem();
  }

  @Test
  void quietStationsAreAnnouncedAfterAReload() throws IOException {
    stationsSpeakOnce();
    Files.writeString(file, CONFIG.replace("open.sock,", "open.sock, rate: 100,"));
    assertThat(node.reload()).isNotEmpty();
    assertThatFailoversAnnounceThem();
  }

  @Test
  void aGuestThatHasMovedAwayReachesItsOldNeighbourAndIsReachedByIt() {
    stationsSpeakOnce();
    try (TestGuest fixed = guest("fixed")) {
      await().atMost(WAIT).until(() -> passes(fixed, FIXED, open, QUIET));
    }
    await().atMost(WAIT).until(() -> attached() == 3);
    open.received(FIXED);
    await().atMost(WAIT).until(() -> passes(lan0, FIXED, open, QUIET));
    lan0.received(QUIET);
    await().atMost(WAIT).until(() -> passes(open, QUIET, lan0, FIXED));
  }

  private static boolean passes(TestGuest from, long source, TestGuest to, long destination) {
    from.send(unicast(destination, source));
    return to.received(source) > 0;
  }

  private static byte[] unicast(long destination, long source) {
    return ByteBuffer.allocate(60)
        .putLong(0, destination << 16)
        .putLong(6, source << 16 | 0x88b5)
        .array();
  }

  @Test
  void aGuestOverItsQuotaIsAHealthCondition() {
    AtomicLong source = new AtomicLong(0x0600_0000_0000L);
    await()
        .atMost(WAIT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          for (int i = 0; i < 512; i++) {
            open.send(unicast(QUIET, source.incrementAndGet()));
            open.up(); // waits for the guest's worker
          }
          return node.status().warnings().stream()
              .anyMatch(line -> line.contains("guest open") && line.contains("MAC addresses"));
        });
    assertThat(source.get() - 0x0600_0000_0000L).isGreaterThan(StationTable.PORT_QUOTA);
  }
}
