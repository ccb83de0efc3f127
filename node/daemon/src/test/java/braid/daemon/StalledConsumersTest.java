package braid.daemon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeYaml;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.Clock;
import braid.port.wrap.CaptureRing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stalls each user of a lent NIC in turn. All others must go on, and it must work afterwards.
/// The guest `lan` stands for the LAN, at the other end of that NIC's cable. The NICs `left`
/// and `right` have a cable of their own, and only exchange beacons.
@Tag("real")
@Tag("extended")
class StalledConsumersTest {
  private static final String ID = "bq" + ProcessHandle.current().pid() + "-";

  /// More than all queues on the way to a guest hold.
  private static final int FRAMES = 1_500;

  private static final int BEACONS = 2;
  private static final String ADDED = "transparent@2";

  /// The bridge leads from the `tap` guest to a container's interface, `ID5`.
  private static final String LINKS =
      """
      ip link add IDb up type bridge
      ip link add ID0 up type veth peer name ID1
      ip link add ID2 up type veth peer name ID3
      ip link add ID4 up master IDb type veth peer name ID5
      for end in 1 3 5; do ip link set ID$end up; done
      """;

  private static final String LENDER =
      """
      nics: {lent: {packet: ID0}, far: {packet: ID1}, left: {packet: ID2}, right: {packet: ID3}}
      bonds:
        one: {members: [lent]}
        two: {members: [lent]}
        three: {members: [lent]}
        four: {members: [lent]}
        five: {members: [lent]}
      guests:
        lan: {socket: lan.sock, nic: far}
        direct: {socket: direct.sock, nic: lent}
        alone: {socket: alone.sock, bond: one}
        first: {socket: first.sock, bond: two}
        second: {socket: second.sock, bond: two}
        per-nic: {socket: per-nic.sock, bond: three, per-nic: on}
        transparent: {socket: transparent.sock, bond: four, transparent: on}
        tap: {tap: IDt, bond: five}
      """;

  private static final String BORROWER =
      """
      bonds: {borrowed: {members: [beta/lent], hold: 0, flap: 0}}
      guests: {borrower: {socket: borrower.sock, bond: borrowed}}
      """;

  @TempDir Path dir;

  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, TestGuest> guests = new LinkedHashMap<>();
  private int claimMillis;

  @ParameterizedTest(name = "{0} workers")
  @ValueSource(ints = {1, 3})
  void oneStalledPartyStallsNobodyElse(int workers) throws Exception {
    shell(LINKS);
    writeCertificates();
    Node lender = start("beta", workers, LENDER);
    Node borrower = start("alpha", workers, BORROWER);
    shell("ip link set IDt up master IDb");
    List<String> users =
        List.of("alone", "direct", "first", "second", "per-nic", "transparent", "borrower");
    connect("lan");
    users.forEach(this::connect);
    allReceive("lan");

    // A guest that is not read runs out of receive buffers. The next round shows that it resumes.
    for (String frozen : users) {
      allReceive("lan", frozen);
    }
    allReceive("first", "second", "alone");

    whileItsWorkerHangs(borrower, () -> allReceive("lan", "borrower"));

    // The kernel keeps what the node has written to the TAP.
    whileItsQueueHangs("ID4", () -> allReceive("lan", "tap"));

    stallTheClaimedDevice();

    whileItsQueueHangs("ID0", () -> allReceive("first", "lan", "lent", "far"));
    allReceive("first");

    CaptureRing unread = new CaptureRing(CaptureRing.BYTES_MIN, 1, 1500, 1L << 40, Clock.SYSTEM);
    lender.taps().values().forEach(point -> point.attach(unread, 0));
    allReceive("lan");
    assertThat(unread.lost()).isPositive();
  }

  @AfterEach
  void end() throws Exception {
    guests.values().forEach(TestGuest::close);
    nodes.reversed().forEach(Node::close);
    shell("for link in 0 2 4 b t; do ip link delete ID$link; done");
  }

  /// Only one of a transparent guest's two devices receives at a time.
  private void stallTheClaimedDevice() {
    connect(ADDED);
    claimMillis = 10_000;
    allReceive("lan", "transparent");
    allReceive("lan", "transparent", ADDED);
    allReceive("lan", "transparent");
    assertThat(counter("transparent:2", "claims")).as("one claim outlasts the stall").isOne();

    // When the claim of a stalled device expires, the kernel's NIC takes over.
    allReceive("lan", "transparent", ADDED);
    claimMillis = 1;
    renewClaim();
    claimMillis = 0;
    allReceive("lan", ADDED);
    guests.remove(ADDED).close();
  }

  /// Writes a [braid.daemon.guest.claim.ClaimMessage] itself, so that the test runs on older
  /// releases.
  private void renewClaim() {
    if (claimMillis > 0) {
      ByteBuffer request =
          ByteBuffer.allocate(84)
              .put(HexFormat.of().parseHex("0180c2000030" + "020000000001" + "8902" + "00030004"))
              .put(22, "\3\0\72\1\2\5braid".getBytes(US_ASCII))
              .put(73, "BRDC".getBytes(US_ASCII))
              .putShort(77, (short) claimMillis);
      guests.get(ADDED).send(request.array());
    }
  }

  /// Sends broadcasts until each guest has [#FRAMES] of them, and then, with the queues of a stall
  /// full, until each NIC has accepted [#BEACONS] new beacons.
  ///
  /// @param except the guests and NICs that need not receive; these guests are not read
  private void allReceive(String sender, String... except) {
    TestGuest from = guests.get(sender);
    Map<String, Long> frames = new LinkedHashMap<>();
    guests.keySet().forEach(name -> frames.put(name, 0L));
    frames.remove(sender);
    frames.keySet().removeAll(List.of(except));
    Runnable traffic =
        () -> {
          renewClaim();
          for (int i = 0; i < 30; i++) {
            from.send(from.offered());
          }
          frames.replaceAll((name, count) -> count + guests.get(name).received(from.offered()));
        };
    awaitIncrease(
        FRAMES,
        "frames of " + sender,
        except,
        () -> {
          traffic.run();
          Map<String, Long> counts = new LinkedHashMap<>(frames);
          Path container = Path.of("/sys/class/net", ID + 5, "statistics/rx_packets");
          counts.put("tap", Long.valueOf(Files.readString(container).strip()));
          return counts;
        });
    awaitIncrease(
        BEACONS,
        "beacons",
        except,
        () -> {
          traffic.run();
          return Stream.of("lent", "far", "left", "right")
              .collect(toMap(nic -> nic, nic -> counter(nic, "beacon_rx")));
        });
  }

  private static void awaitIncrease(
      int amount, String what, String[] except, Callable<Map<String, Long>> read) {
    Map<String, Long> first = new LinkedHashMap<>();
    await(what + " at all but " + List.of(except))
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              Map<String, Long> counts = new LinkedHashMap<>(read.call());
              counts.keySet().removeAll(List.of(except));
              counts.replaceAll((name, count) -> count - first.computeIfAbsent(name, _ -> count));
              return counts;
            },
            counts -> counts.values().stream().allMatch(count -> count >= amount));
  }

  /// Reads a counter of one of the lender's ports.
  private long counter(String port, String name) {
    return nodes.getFirst().taps().get(port).counters().shared(name).get();
  }

  private static void whileItsQueueHangs(String link, Runnable check) throws Exception {
    shell("tc qdisc add dev " + link + " root tbf rate 8bit burst 1600 limit 100000000");
    check.run();
    shell("tc -s qdisc show dev " + link + " | grep -q 'backlog [1-9]'");
    shell("tc qdisc delete dev " + link + " root");
  }

  private static void whileItsWorkerHangs(Node node, Runnable check) {
    CompletableFuture<Void> resume = new CompletableFuture<>();
    node.threads.worker().submit(resume::join);
    try {
      check.run();
    } finally {
      resume.complete(null);
    }
  }

  private void connect(String guest) {
    guests.put(guest, new TestGuest(dir.resolve(guest + ".sock")));
  }

  private Node start(String name, int workers, String wiring) throws IOException {
    String common =
        """
        node: %1$s
        workers: %2$d
        control: %1$s.sock
        state: %1$s.json
        directory: {path: map}
        fabric: {listen: '127.0.0.1:0', ca: ca.pem, cert: %1$s.pem, key: %1$s.key}
        """
            .formatted(name, workers);
    Path file = Files.writeString(dir.resolve(name + ".yaml"), common + wiring.replace("ID", ID));
    nodes.add(Node.start(NodeYaml.located(file), new Node.Source(name, null), () -> {}));
    return nodes.getLast();
  }

  private void writeCertificates() {
    SecureRandom random = new SecureRandom();
    Validity validity = Validity.days(Instant.now(), 9);
    Identity authority = Certificates.authority("lab", validity, random);
    PemFiles.write(dir, PemFiles.AUTHORITY, authority, false);
    for (String node : List.of("alpha", "beta")) {
      PemFiles.write(dir, node, Certificates.issue(authority, node, validity, random), true);
    }
  }

  private static void shell(String script) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("sh", "-ec", script.replace("ID", ID)).start();
    List<String> errors = process.errorReader().readAllLines();
    assertThat(process.waitFor()).as("%s: %s", script, errors).isZero();
  }
}
