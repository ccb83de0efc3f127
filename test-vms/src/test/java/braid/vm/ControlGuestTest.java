package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.ControlClient;
import braid.control.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Linux's own tools change a NIC of `braid node`: user-mode Linux hands its control queue to the
/// node, and the frames that arrive show what that does.
///
/// The guest has three NICs: eth0 and eth2 may use any address, eth1 only two. The queues of eth0
/// belong to one worker of the node, or to two, which both do what the guest orders.
@Tag("real")
@ParameterizedClass
@ValueSource(ints = {1, 3})
@Tag("long")
class ControlGuestTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int PINGS = 20;
  private static final String OPEN = "02:00:00:00:00:01";
  private static final String GUARDED = "02:00:00:00:00:11";
  private static final String ALLOWED = "02:00:00:00:00:12";

  private static Testbed testbed;
  private static Namespace host;
  private static UmlVm vm;

  @Parameter int workers;

  @BeforeParameterizedClassInvocation
  static void open(int workers) {
    testbed = Testbed.open(Path.of("target", "logs", "ControlGuestTest"));
    host = testbed.namespace("host");
    BraidProgram.node(
        testbed,
        "node",
        host,
        "--control",
        file("control"),
        "--workers",
        "" + workers,
        "--nic",
        "a0=tap:brd-a0,bridge=br0",
        "--nic",
        "a1=tap:brd-a1,bridge=br1",
        "--guest",
        "open=" + file("open.sock") + ",queues=2,nic=a0,anti-spoof=off,mac=" + OPEN,
        "--guest",
        "guarded=%s,nic=a1,mac=%s,allow=%s".formatted(file("guarded.sock"), GUARDED, ALLOWED),
        "--guest",
        "far=" + file("far.sock") + ",nic=a0,anti-spoof=off");
    host.address("br0", "10.9.0.1/24");
    host.address("br1", "10.9.1.1/24");
    vm =
        UmlVm.start(
            testbed,
            new UmlVm.Options(
                "uml",
                192,
                Stream.of("open.sock", "guarded.sock", "far.sock")
                    .map(name -> Path.of(file(name)))
                    .toList(),
                "10.9.0.2/24"));
    vm.awaitReady(Guest.BOOT);
    vm.check("ip address add 10.9.1.2/24 dev eth1; ip link set eth1 up");
  }

  @AfterParameterizedClassInvocation
  static void close() {
    testbed.close();
  }

  private static String file(String name) {
    return testbed.directory().resolve(name).toString();
  }

  private static long count(String guest, String counter) {
    JsonNode status;
    try (ControlClient client = ControlClient.connect(Path.of(file("control")))) {
      status = client.ask("status", Json.object(), WAIT);
    }
    for (JsonNode port : status.path("ports")) {
      if (port.path("name").asString().equals(guest)) {
        return port.path("counters").path(counter).longValue();
      }
    }
    throw new AssertionError("no port " + guest + " in " + status);
  }

  private static long received() {
    return Long.parseLong(vm.check("cat /sys/class/net/eth0/statistics/rx_packets"));
  }

  /// Sends frames that nobody answers.
  private static void send(String to) {
    host.run("sh", "-c", "ping -q -c %d -i 0.01 -W 1 %s || true".formatted(PINGS, to));
  }

  private static void neighbour(String address, String mac, String at) {
    host.ip("neighbour", "replace", address, "lladdr", mac, "dev", at, "nud", "permanent");
  }

  private static void answers(String address) {
    host.run("sh", "-c", "until ping -q -c 1 -W 1 %s; do true; done".formatted(address));
    new Pings(PINGS, 10, address).assertAnswered(host);
  }

  /// Sends frames that the guest does not want.
  private static void areFiltered(String kind, String to) {
    long filtered = count("open", "filtered_" + kind);
    long before = received();
    send(to);
    assertThat(received() - before).isLessThan(PINGS);
    assertThat(count("open", "filtered_" + kind) - filtered).isGreaterThanOrEqualTo(PINGS);
  }

  /// Sends frames that the guest wants.
  private static void arrive(String to) {
    long before = received();
    send(to);
    assertThat(received() - before).isGreaterThanOrEqualTo(PINGS);
  }

  @Test
  void onlyInPromiscuousModeDoFramesForOthersArrive() {
    neighbour("10.9.0.77", "02:00:00:00:00:77", "br0");
    areFiltered("unicast", "10.9.0.77");
    vm.check("ip link set eth0 promisc on");
    arrive("10.9.0.77");
    vm.check("ip link set eth0 promisc off");
    areFiltered("unicast", "10.9.0.77");
  }

  @Test
  void aGroupArrivesWhileItIsJoined() {
    host.ip("route", "add", "239.0.0.0/8", "dev", "br0");
    areFiltered("multicast", "239.1.2.3");
    vm.check("ip maddress add 01:00:5e:01:02:03 dev eth0");
    arrive("239.1.2.3");
    vm.check("ip maddress delete 01:00:5e:01:02:03 dev eth0");
    areFiltered("multicast", "239.1.2.3");
    vm.check("ip link set eth0 allmulticast on");
    arrive("239.1.2.3");
    vm.check("ip link set eth0 allmulticast off");
  }

  /// Tagged frames come from another NIC of the guest's: not every host has VLANs.
  @Test
  void aVlanArrivesWhileItHasAnInterface() {
    vm.check(
        """
        set -e
        for module in llc stp garp mrp 8021q; do
          file=$(find $UML_MODULES -name "$module.ko*" | head -n 1)
          [ -z "$file" ] || insmod "$file"
        done
        ip netns add far
        ip link set eth2 netns far
        ip -n far link set eth2 up
        ip -n far link add link eth2 name eth2.7 type vlan id 7
        ip -n far address add 10.9.7.1/24 dev eth2.7
        ip -n far link set eth2.7 up
        """);
    String ping = "ip netns exec far ping -q -c %d -i 0.01 -W 1 10.9.7.2".formatted(PINGS);
    long before = count("open", "filtered_vlan");
    assertThat(vm.agent().run(ping, WAIT).text()).contains(" 0 received");
    long filtered = count("open", "filtered_vlan");
    assertThat(filtered - before).as("requests for the address").isPositive();

    vm.check(
        """
        ip link add link eth0 name eth0.7 type vlan id 7
        ip address add 10.9.7.2/24 dev eth0.7
        ip link set eth0.7 up
        """);
    Pings pings = new Pings(PINGS, 10, "10.9.7.2");
    pings.assertAnswered(vm.check("ip netns exec far " + pings.command()));

    vm.check("ip link delete eth0.7");
    assertThat(vm.agent().run(ping, WAIT).text()).contains(" 0 received");
    assertThat(count("open", "filtered_vlan") - filtered).isGreaterThanOrEqualTo(PINGS);
  }

  @Test
  void theAddressChangesAndTheOldOneNoLongerArrives() {
    String next = "02:00:00:00:00:02";
    answers("10.9.0.2");
    vm.check("ip link set eth0 address " + next);
    host.ip("neighbour", "flush", "dev", "br0");
    answers("10.9.0.2");
    assertThat(host.ip("neighbour", "show", "dev", "br0")).contains(next);
    neighbour("10.9.0.78", OPEN, "br0");
    areFiltered("unicast", "10.9.0.78");
    vm.check("ip link set eth0 address " + OPEN);
    host.ip("neighbour", "flush", "dev", "br0");
  }

  /// Bytes in a frame, of those that TCP brings to the guest.
  private static long bytesInAFrame() {
    String counters = "cd /sys/class/net/eth0/statistics; cat rx_bytes rx_packets";
    List<Long> before = vm.check(counters).lines().map(Long::valueOf).toList();
    vm.check("iperf3 -R -n 4M -c 10.9.0.1");
    List<Long> after = vm.check(counters).lines().map(Long::valueOf).toList();
    return (after.get(0) - before.get(0)) / (after.get(1) - before.get(1));
  }

  @Test
  void largeFramesAreCutForAGuestThatWantsNone() {
    Child server = testbed.start("iperf3", host, List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("Server listening"), WAIT);
    assertThat(bytesInAFrame()).isGreaterThan(1514);
    vm.check("ethtool -K eth0 rx-gro-hw off");
    assertThat(bytesInAFrame()).isLessThanOrEqualTo(1514);
    vm.check("ethtool -K eth0 rx-gro-hw on");
    assertThat(bytesInAFrame()).isGreaterThan(1514);
    server.close();
  }

  /// Interrupts of eth0 while frames come that it does not answer.
  private static long interrupts() {
    String count = "awk '/virtio-uml.0/ { print $2 }' /proc/interrupts";
    long before = Long.parseLong(vm.check(count));
    send("10.9.0.79");
    return Long.parseLong(vm.check(count)) - before;
  }

  @Test
  void interruptsWaitForEachOther() {
    neighbour("10.9.0.79", OPEN, "br0");
    assertThat(interrupts()).isGreaterThan(PINGS / 2);
    vm.check("ethtool -C eth0 rx-usecs 10000000 rx-frames 1000 tx-usecs 0 tx-frames 1");
    assertThat(interrupts()).isLessThan(PINGS / 4);
    vm.check("ethtool -C eth0 rx-usecs 0 rx-frames 0 tx-usecs 0 tx-frames 1");
    assertThat(interrupts()).isGreaterThan(PINGS / 2);
  }

  @Test
  void anAddressThatWouldBeSpoofedIsRefused() {
    answers("10.9.1.2");
    assertThat(vm.agent().run("ip link set eth1 address 02:00:00:00:00:13", WAIT).status())
        .isNotZero();
    assertThat(count("guarded", "control_refused")).isEqualTo(1);
    assertThat(vm.check("cat /sys/class/net/eth1/address")).isEqualTo(GUARDED);
    answers("10.9.1.2");
    vm.check("ip link set eth1 address " + ALLOWED);
    host.ip("neighbour", "flush", "dev", "br1");
    answers("10.9.1.2");
    assertThat(host.ip("neighbour", "show", "dev", "br1")).contains(ALLOWED);
  }
}
