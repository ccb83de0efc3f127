package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Unmodified guests stay connected while one `braid node` process after the other takes over, and
/// lose nothing. User-mode Linux cannot connect again: there this is the only way to another node.
@Tag("real")
class TakeOverGuestTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final int TIMES = 3;
  private static final int UDP_PORT = 5000;
  private static final String MAC = "02:00:00:00:00:01";
  private static final String HOST = "10.9.0.1";
  private static final String GUEST = "10.9.0.2";

  private Testbed testbed;
  private Namespace host;

  /// Kinds of guests.
  enum Kind {
    USER_MODE_LINUX((testbed, socket) ->
        UmlVm.start(testbed, new UmlVm.Options("uml", 192, List.of(socket), GUEST + "/24"))),
    QEMU((testbed, socket) -> qemu(testbed, socket, "off")),
    QEMU_WITH_PACKED_RINGS((testbed, socket) -> qemu(testbed, socket, "on"));

    private final BiFunction<Testbed, Path, Guest> start;

    Kind(BiFunction<Testbed, Path, Guest> start) {
      this.start = start;
    }

    private static Guest qemu(Testbed testbed, Path socket, String packed) {
      return QemuVm.builder("stock")
          .nic(new Nic.VhostUser(socket, MAC + ",packed=" + packed))
          .address(GUEST + "/24")
          .start(testbed);
    }
  }

  @BeforeEach
  void open(TestInfo test) {
    testbed =
        Testbed.open(
            Path.of("target", "logs", "takeover" + test.getDisplayName().replaceAll("\\W", "")));
    host = testbed.namespace("host");
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  private Child node(String name, String... more) {
    List<String> command = new ArrayList<>(BraidProgram.command("node"));
    command.addAll(List.of("--nic", "a0=tap:brd-a0,bridge=br0"));
    command.addAll(List.of("--guest", "vm1=" + socket() + ",nic=a0"));
    command.addAll(List.of("--control", testbed.directory().resolve("node.sock").toString()));
    command.addAll(List.of(more));
    Child node = testbed.start(name, host, command);
    node.console().await(READY, WAIT);
    return node;
  }

  private Path socket() {
    return testbed.directory().resolve("vm1.sock");
  }

  @Test
  void noPacketIsLostOrSentTwice() {
    takeOverUnderTraffic(Kind.USER_MODE_LINUX);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "USER_MODE_LINUX")
  @Tag("long")
  void noPacketOfAQemuGuestIsLostOrSentTwice(Kind kind) {
    takeOverUnderTraffic(kind);
  }

  private void takeOverUnderTraffic(Kind kind) {
    Child node = node("node");
    host.address("br0", HOST + "/24");
    Guest vm = kind.start.apply(testbed, socket());
    vm.awaitReady(Guest.BOOT);
    new Pings(3, 200, HOST).assertAnswered(vm);
    String changes = vm.check("cat /sys/class/net/eth0/carrier_changes");
    UdpProbe probe = UdpProbe.start(testbed, "udp", vm, host, GUEST, HOST, UDP_PORT);
    Deadline.pause(Duration.ofMillis(500)); // until both ends listen
    UdpProbe.Mark begin = probe.mark();
    for (int i = 0; i < TIMES; i++) {
      Child next = node("node" + i, "--takeover");
      assertThat(node.awaitExit(WAIT)).isZero();
      node = next;
    }
    Deadline.pause(Duration.ofMillis(500));
    UdpProbe.Mark end = probe.mark();
    Traffic.Reports reports = probe.finish();
    System.out.printf(
        "%s, %d takeovers: outage of %.0f ms at most, %d of %d packets lost%n",
        kind,
        TIMES,
        reports.peer().longestOutageWithin(begin.out(), end.out()),
        reports.peer().lostWithin(begin.out(), end.out()),
        end.out() - begin.out());
    assertThat(end.out()).isGreaterThan(begin.out());
    assertThat(reports.peer().lostWithin(begin.out(), end.out())).as("from the guest").isZero();
    assertThat(reports.guest().lostWithin(begin.in(), end.in()))
        .as("to the guest, which may have dropped some itself if it was starved")
        .isLessThanOrEqualTo(socketOverflows(vm));
    assertThat(reports.peer().duplicated() + reports.guest().duplicated()).isZero();
    assertThat(vm.check("cat /sys/class/net/eth0/carrier_changes")).isEqualTo(changes);
    vm.close();
    node.signal("TERM");
    assertThat(node.awaitExit(WAIT)).isZero();
    assertThat(host.ip("link")).doesNotContain("brd-a0", "br0");
  }

  /// Datagrams that reached the guest's kernel and found their socket full.
  private static long socketOverflows(Guest vm) {
    List<List<String>> rows =
        vm.check("grep '^Udp:' /proc/net/snmp").lines().map(l -> List.of(l.split("\\s+"))).toList();
    return Long.parseLong(rows.get(1).get(rows.get(0).indexOf("RcvbufErrors")));
  }
}
