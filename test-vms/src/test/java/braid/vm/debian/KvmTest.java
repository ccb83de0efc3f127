package braid.vm.debian;

import static braid.vm.debian.DebianVm.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.Child;
import braid.vm.Console;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Testbed;
import braid.vm.measure.TcpReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The package with its own configuration serves KVM guests of libvirt, which AppArmor confines.
/// The host is emulated and very slow, so the guests run one after the other, and only states are
/// asserted.
@Tag("real")
@Tag("long")
@Tag("debian")
@Tag("kvm")
class KvmTest {
  private static final int BYTES = 1 << 20;

  /// The configuration does not have this socket, so the package's hook has to report it.
  private static final String TWO_PAIRS =
      """
      <!-- In <domain>: -->
      <memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>
      <!-- In <devices>: -->
      <interface type='vhostuser'>
        <source type='unix' path='/run/braid/stock.sock' mode='client'>
          <reconnect enabled='yes' timeout='1'/>
        </source>
        <model type='virtio'/>
        <driver queues='2'/>
      </interface>
      """;

  /// For the guests' scripts. `exchange PORT` is the other end of [#exchange].
  private static final String FUNCTIONS =
      """
      connect() {
        ip address add $2/24 dev $1
        ip link set $1 up
        until /bin/ping -q -c 1 -w 2 %1$s >/dev/null; do sleep 1; done
      }
      exchange() {
        traffic tcp-receive $1
        traffic tcp-send %1$s $1 %2$d 0 $1
      }
      """
          .formatted(KvmHost.GATEWAY, BYTES);

  /// The guest has one processor, so XPS chooses each transmit queue in turn.
  private static final String STOCK =
      """
      ethtool -L eth0 combined 2
      connect eth0 10.77.0.101
      for pair in 0 1; do
        echo 1 >/sys/class/net/eth0/queues/tx-$pair/xps_cpus
        echo 0 >/sys/class/net/eth0/queues/tx-$((1 - pair))/xps_cpus
        exchange 500$pair
      done
      grep virtio /proc/interrupts
      """;

  private static final String FRONT_END =
      """
      BRAID_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 braid guest --ccm 1s &
      until [ -e /sys/class/net/ssi0 ]; do kill -0 $!; sleep 1; done
      connect ssi0 10.77.0.102
      exchange 5002
      grep vfio /proc/interrupts
      """;

  private static Testbed testbed;
  private static Lan lan;
  private static KvmHost host;

  @BeforeAll
  static void boot() throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", "kvm"));
    lan = Lan.create(testbed, "lan");
    lan.address(KvmHost.GATEWAY + "/24");
    // A guest may take longer than the usual 3 s to answer ARP, which would fail a connection.
    lan.namespace().run("sysctl", "net.ipv4.neigh.br0.retrans_time_ms=10000");
    host = new KvmHost(testbed, lan);
  }

  @AfterEach
  void endDomains() {
    host.run("virsh list --name | xargs -r -n 1 virsh destroy");
  }

  @AfterAll
  static void end() {
    testbed.close();
  }

  @Test
  void aStockGuestSendsOnTwoQueuePairs() {
    Console guest = host.start(new KvmDomain("stock", false, TWO_PAIRS, FUNCTIONS + STOCK));

    exchange(guest, "10.77.0.101", 5000);
    exchange(guest, "10.77.0.101", 5001);

    assertInterrupts(guest, "PCI-MSI.*output.0", "PCI-MSI.*output.1");
    assertServedAndConfined("stock");
  }

  @Test
  void braidsDriverWorksInThePrintedMachine() {
    // The spare ports for hot-plug would only lengthen the boot.
    String pieces = host.run("braid guest-config vm1 --ssi").replaceAll("<controller .*", "");
    Console guest = host.start(new KvmDomain("vm1", true, pieces, FUNCTIONS + FRONT_END));

    exchange(guest, "10.77.0.102", 5002);

    assertInterrupts(guest, ".*vfio-msix");
    assertServedAndConfined("vm1");
  }

  @Test
  void theOomKillerSparesTheNode() {
    assertThat(host.run("cat /proc/$(systemctl show --value -p MainPID braid)/oom_score"))
        .isEqualTo("0");
  }

  /// Sends a TCP stream to the guest, receives one from it, and compares both ends' hashes.
  private static void exchange(Console guest, String address, int port) {
    Child receiver = traffic(port, "tcp-receive", port);
    receiver.console().await(Pattern.compile("^listening"), PATIENCE);
    guest.await(Pattern.compile("listening port=" + port), PATIENCE);
    Child sender = traffic(port, "tcp-send", address, port, BYTES, 0, 2 * port);
    for (Child end : List.of(sender, receiver)) {
      end.console().await(Pattern.compile("^tcp "), PATIENCE);
      TcpReport report = TcpReport.parse(end.console().lines());
      assertThat(report.bytes()).isEqualTo(BYTES);
      guest.await(Pattern.compile("sha256=" + report.sha256()), PATIENCE);
    }
  }

  private static Child traffic(int port, String verb, Object... arguments) {
    List<String> command = new ArrayList<>(List.of(GuestFiles.here().traffic().toString(), verb));
    List.of(arguments).forEach(argument -> command.add(argument.toString()));
    return testbed.start(verb + "-" + port, lan.namespace(), command);
  }

  /// The guest's script has succeeded, and its /proc/interrupts counts some for each pattern.
  private static void assertInterrupts(Console guest, String... vectors) {
    guest.await(Pattern.compile(KvmDomain.ENDED + " 0"), PATIENCE);
    for (String vector : vectors) {
      assertThat(String.join("\n", guest.lines())).containsPattern(": +[1-9]\\d* +" + vector);
    }
  }

  private static void assertServedAndConfined(String name) {
    String qemu = "/proc/$(cat /run/libvirt/qemu/" + name + ".pid)";
    assertThat(host.run("ls -l " + qemu + "/fd")).contains("kvm-vcpu");
    assertThat(host.run("cat " + qemu + "/attr/current"))
        .containsPattern("libvirt-.*\\(enforce\\)");
    assertThat(host.run("dmesg")).doesNotContain("apparmor=\"DENIED\"");
    assertThat(host.run("systemctl show --value -p NRestarts braid")).isEqualTo("0");
    // An emulated node may miss the deadline of a request.
    assertThat(
            await()
                .atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(host::status, _ -> true)
                .required("guests"))
        .filteredOn(guest -> guest.required("attached").booleanValue())
        .map(guest -> guest.required("name").stringValue())
        .containsExactly(name);
  }
}
