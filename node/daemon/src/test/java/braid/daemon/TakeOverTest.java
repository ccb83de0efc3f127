package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.daemon.config.NodeYaml;
import braid.daemon.wiring.takeover.HandOverSocket;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.Fd;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.socket.UnixListener;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.pipe.LoopbackPorts;
import braid.ssi.vswitch.SwitchConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Filter;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node takes over from another one while guests send. Both are in this process.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
@Tag("extended")
class TakeOverTest {
  private static final String ID = "bt" + ProcessHandle.current().pid() + "-";
  private static final Validity DAY = Validity.days(Instant.now(), 1);
  private static final long ONE = 0x0200_0000_0011L;
  private static final long OTHER = 0x0200_0000_0022L;

  /// A test's guest can hold 64 frames back, and forgets further ones.
  private static final int UNDER_WAY_MAX = 48;

  @TempDir Path dir;

  private final CountDownLatch over = new CountDownLatch(1);
  private Path file;
  private Node node;

  @BeforeEach
  void start() throws IOException {
    file = dir.resolve("braid.yaml");
    write("{tap: ID0}");
    node = Node.start(NodeYaml.located(file), source(), over::countDown);
  }

  private void write(String nic) throws IOException {
    Files.writeString(
        file,
        """
        node: alpha
        nics:
          a0: NIC
        guests:
          vm1: {socket: vm1.sock, nic: a0, mac: "02:00:00:00:00:11"}
          vm2: {socket: vm2.sock, nic: a0}
          vm3: {socket: vm3.sock, nic: a0}
        control: node.sock
        """
            .replace("NIC", nic)
            .replace("ID", ID));
  }

  private Node.Source source() {
    return new Node.Source(file.toString(), () -> NodeYaml.located(file));
  }

  @AfterEach
  void end() {
    node.close();
    assertThat(interfaces()).isEmpty();
    assertThat(dir.resolve("vm1.sock.sent")).doesNotExist();
  }

  private static List<String> interfaces() {
    try (Netlink netlink = new Netlink()) {
      return netlink.links().stream()
          .map(Link::name)
          .filter(name -> name.startsWith(ID))
          .sorted()
          .toList();
    }
  }

  private static void exchange(TestGuest one, TestGuest other) {
    await().until(() -> passes(one, other, ONE));
    await().until(() -> passes(other, one, OTHER));
  }

  private static boolean passes(TestGuest from, TestGuest to, long mac) {
    from.send(mac);
    return to.received(mac) > 0;
  }

  /// Another process with the same configuration takes over; the old one ends as it does when the
  /// node says so.
  private void takeOver() throws InterruptedException {
    Node before = node;
    Thread old =
        Thread.ofPlatform()
            .start(() -> {
              try {
                over.await();
                before.close();
              } catch (InterruptedException e) {
                throw new AssertionError(e);
              }
            });
    node = Node.takeOver(NodeYaml.located(file), source(), () -> {});
    old.join();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("proof")
  void guestsStayConnectedAndNoFrameIsLost(int workers) throws Exception {
    assertThatNoFrameIsLost(workers, () -> {});
  }

  /// The thread of the receiver's session is kept, by a line that it logs, for longer than a switch
  /// keeps a frame.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void framesWaitForAGuestThatGoesOnLaterThanTheirSender(int workers) throws Exception {
    Logger log = Logger.getLogger(VhostUserEndpoint.class.getName());
    AtomicBoolean kept = new AtomicBoolean();
    Filter slow =
        line -> {
          if (line.getMessage().equals("vm2: front-end connected")) {
            kept.set(true);
            LockSupport.parkNanos(5 * SwitchConfig.NIC.staleNanos());
          }
          return true;
        };
    try {
      assertThatNoFrameIsLost(workers, () -> log.setFilter(slow));
    } finally {
      log.setFilter(null);
    }
    assertThat(kept).isTrue();
  }

  /// @param before runs when one guest sends to the other, just before the takeover
  private void assertThatNoFrameIsLost(int workers, Runnable before) throws Exception {
    node.close();
    Files.writeString(file, "workers: " + workers + "\n", StandardOpenOption.APPEND);
    node = Node.start(NodeYaml.located(file), source(), over::countDown);
    try (TestGuest one = new TestGuest(dir.resolve("vm1.sock"));
        TestGuest other = new TestGuest(dir.resolve("vm2.sock"))) {
      exchange(one, other);
      await().until(() -> other.received(ONE) == 0);
      AtomicBoolean enough = new AtomicBoolean();
      AtomicInteger sent = new AtomicInteger();
      AtomicInteger received = new AtomicInteger();
      Thread sender =
          Thread.ofPlatform()
              .start(() -> {
                while (!enough.get()) {
                  if (sent.get() - received.get() < UNDER_WAY_MAX) {
                    one.send(ONE);
                    sent.incrementAndGet();
                  }
                  LockSupport.parkNanos(5_000_000);
                }
              });
      Thread receiver =
          Thread.ofPlatform()
              .start(() -> {
                while (!enough.get()) {
                  received.addAndGet(other.received(ONE));
                }
              });
      before.run();
      takeOver();
      enough.set(true);
      sender.join();
      receiver.join();
      await()
          .untilAsserted(() -> {
            received.addAndGet(other.received(ONE));
            assertThat(received).hasValue(sent.get());
          });
      assertThat(one.up()).isTrue();
      assertThat(node.status().guests()).filteredOn(NodeView.Guest::attached).hasSize(2);
      assertThat(interfaces()).containsExactly(ID + "0");
      await().until(() -> Files.exists(dir.resolve("vm3.sock")));
    }
  }

  @Test
  void aLearnedAddressStaysTheOnlyOne() throws Exception {
    try (TestGuest one = new TestGuest(dir.resolve("vm1.sock"));
        TestGuest other = new TestGuest(dir.resolve("vm2.sock"))) {
      exchange(one, other);
      takeOver();
      other.send(OTHER + 1);
      await().until(() -> dropped("vm2@a0") == 1);
      exchange(one, other);
    }
  }

  private long dropped(String port) {
    return node.status().ports().stream()
        .filter(each -> each.name().equals(port))
        .mapToLong(each -> each.counters().getOrDefault("tx_drop_spoofed", 0L))
        .sum();
  }

  @Test
  void aGuestThatTheNewConfigurationLacksIsToldSo() throws Exception {
    try (TestGuest one = new TestGuest(dir.resolve("vm1.sock"));
        TestGuest other = new TestGuest(dir.resolve("vm2.sock"))) {
      exchange(one, other);
      Files.writeString(file, Files.readString(file).replaceAll("  vm2: .*\n", ""));
      takeOver();
      await().until(() -> !other.up());
      assertThat(one.up()).isTrue();
      assertThat(node.nics().nics()).hasSize(1);
    }
  }

  @Test
  void whenTheOtherProcessDiesBeforeItIsReadyEverythingGoesOn() {
    Path at = dir.resolve("other");
    try (TestGuest one = new TestGuest(dir.resolve("vm1.sock"));
        TestGuest other = new TestGuest(dir.resolve("vm2.sock"));
        UnixListener listener = UnixListener.listen(at)) {
      exchange(one, other);
      Thread dying =
          Thread.ofPlatform()
              .start(() -> {
                try (HandOverSocket from =
                    new HandOverSocket(Objects.requireNonNull(listener.accept()))) {
                  while (!from.receive().kind().equals("ready")) {
                    // what it says is of no use any more
                  }
                }
              });
      assertThatThrownBy(() -> node.handOver(at)).hasMessageContaining("hung up");
      assertThat(dying.isAlive()).isFalse();
      exchange(one, other);
      assertThat(over.getCount()).isOne();
      assertThat(node.status().guests()).filteredOn(NodeView.Guest::attached).hasSize(2);
      await().until(() -> Files.exists(dir.resolve("vm3.sock")));
    }
  }

  /// The first guest's session cannot go on with fewer queues, so it connects again.
  @Test
  void aSessionThatBreaksDoesNotEndTheTakeoverOfTheOthers() throws Exception {
    node.close();
    String text = Files.readString(file);
    Files.writeString(file, text.replace("socket: vm1.sock,", "socket: vm1.sock, queues: 2,"));
    node = Node.start(NodeYaml.located(file), source(), over::countDown);
    try (TestGuest broken = new TestGuest(dir.resolve("vm1.sock"));
        TestGuest one = new TestGuest(dir.resolve("vm2.sock"));
        TestGuest other = new TestGuest(dir.resolve("vm3.sock"))) {
      await().until(() -> passes(one, other, OTHER));
      Files.writeString(file, text);
      takeOver();
      await().until(() -> passes(other, one, OTHER + 1));
      await().until(() -> passes(broken, one, ONE));
    }
  }

  /// The control socket interrupts an operation that takes longer than its limit.
  @Test
  void theOldNodeEndsThoughItsOperationIsInterrupted() throws Exception {
    Path at = dir.resolve("other");
    try (UnixListener listener = UnixListener.listen(at)) {
      FutureTask<Boolean> operation = new FutureTask<>(() -> node.handOver(at), true);
      Thread caller = Thread.ofPlatform().start(operation);
      try (HandOverSocket from = new HandOverSocket(Objects.requireNonNull(listener.accept()))) {
        hearUntil(from, "ready");
        operation.cancel(true);
        caller.join();
        from.send(List.of(), List.of("go"));
        hearUntil(from, "yours");
        from.send(List.of(), List.of("running"));
        assertThat(over.await(30, TimeUnit.SECONDS)).as("the old node ends").isTrue();
      }
    }
  }

  private static void hearUntil(HandOverSocket from, String kind) {
    for (HandOverSocket.Line line = from.receive();
        !line.kind().equals(kind);
        line = from.receive()) {
      line.fds().forEach(Fd::close);
    }
  }

  @Test
  void theClusterIsJoinedWhenTheOldNodeHasLeftIt() throws Exception {
    node.close();
    Identity authority =
        Certificates.authority("test", Validity.days(Instant.now(), 2), new SecureRandom());
    PemFiles.write(dir, PemFiles.AUTHORITY, authority, false);
    Identity own = Certificates.issue(authority, "alpha", DAY, new SecureRandom());
    PemFiles.write(dir, "alpha", own, false);
    write("{tap: ID0}");
    Files.writeString(
        file,
        """
        fabric: {listen: "127.0.0.1:PORT", ca: ca.pem, cert: alpha.pem, key: alpha.key}
        directory: {kind: file, path: map}
        """
            .replace("PORT", Integer.toString(LoopbackPorts.reserve())),
        StandardOpenOption.APPEND);
    node = Node.start(NodeYaml.located(file), source(), over::countDown);
    await().until(() -> node.nics().nics().size() == 1);
    String before = node.nics().nics().toString();
    takeOver();
    await().until(() -> node.nics().nics().toString().equals(before));
  }

  @Test
  void whereNoneRunsItIsAnOrdinaryStart() {
    node.close();
    node = Node.takeOver(NodeYaml.located(file), source(), () -> {});
    assertThat(dir.resolve("vm1.sock")).exists();
  }
}
