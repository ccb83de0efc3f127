package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import braid.vm.AppDisk;
import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.QemuVm;
import braid.vm.wiring.FrontEndVm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The library's stack on a cluster with the packaged configuration. `examples/bonded-guest` is
/// compiled outside the checkout, against nothing but the jars that docs/library.md lists.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BondedGuestTest {
  private static final String ADDRESS = "10.77.0.50";
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String JARS =
      "(port|virtio-spec|kernel-shim|ssi-netstack|guest-frontend|slf4j-api|slf4j-jdk14|jspecify)-\\d.*";

  @TempDir Path folder;
  private TestCluster cluster;
  private ClusterHost alpha;

  @BeforeEach
  void start() throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    List<String> jars = new ArrayList<>();
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("braid.app"), "lib"))) {
      for (Path jar : all.filter(it -> it.getFileName().toString().matches(JARS)).toList()) {
        jars.add(Files.copy(jar, folder.resolve(jar.getFileName())).toString());
      }
    }
    Path source = Checkout.file("examples/bonded-guest/src/main/java/example/BondedGuest.java");
    String[] options = {
      "-d", folder.toString(), "-cp", String.join(File.pathSeparator, jars), source.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options)).isZero();
    cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).start();
    alpha = cluster.host("alpha");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<String> sockets() {
    alpha.braid("guests add app per-nic=on view=on socket-mode=0666");
    List<String> all =
        List.of("/run/braid/app.sock", "/run/braid/app@2.sock", "/run/braid/app@3.sock");
    cluster.await("three sockets", () -> all.stream().allMatch(it -> Files.exists(alpha.file(it))));
    return all;
  }

  /// Starts the example as a user without any privilege, and without io_uring.
  private Child example(String mode) throws IOException {
    // Only root can enter the folder of a JDK that ./dev has unpacked for root.
    Path jdk = Files.createDirectory(alpha.file("/run/jdk"));
    List<String> command = new ArrayList<>();
    command.addAll(
        List.of("unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /run/jdk && exec \"$@\""));
    command.addAll(
        List.of(
            System.getProperty("java.home"), Checkout.file("dev.d/without-io-uring").toString()));
    command.addAll(
        List.of(
            "setpriv",
            "--reuid=65534",
            "--regid=65534",
            "--clear-groups",
            "/run/" + jdk.getFileName() + "/bin/java"));
    command.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
    command.addAll(
        List.of("-cp", folder + ":" + folder + "/*", "example.BondedGuest", ADDRESS, mode));
    command.addAll(sockets());
    return cluster.testbed().start("example", null, alpha.commandLine(command));
  }

  private void assertPingsAreAnswered(LanClient client) {
    client.check("ping -q -c 1 -i 0.2 -w 60 " + ADDRESS);
    // With a deadline, ping fails below 20 replies, and can count more if several come at once.
    assertThat(client.check("ping -q -c 20 -i 0.05 -s 1400 -w 60 " + ADDRESS))
        .doesNotContain("duplicates", "corrupted");
  }

  /// The list and the pings follow a pulled cable, the loss of the lender, and the repair.
  private void assertFailovers(Child printing) {
    LanClient client = cluster.gateway();
    printing
        .console()
        .await(
            Pattern.compile("\\[alpha/lan active, beta/lan standby, gamma/lan standby]"), PATIENCE);
    assertPingsAreAnswered(client);

    int mark = printing.console().mark();
    ClusterFault pulled = alpha.pullCable();
    printing.console().awaitAfter(mark, Pattern.compile("alpha/lan down.* active"), PATIENCE);
    assertPingsAreAnswered(client);

    String last =
        printing.console().lines().stream()
            .filter(it -> it.contains("alpha/lan down"))
            .toList()
            .getLast();
    String lender = last.contains("beta/lan active") ? "beta" : "gamma";
    mark = printing.console().mark();
    cluster.host(lender).powerOff();
    printing
        .console()
        .awaitAfter(mark, Pattern.compile("(?=.* active).*" + lender + "/lan down"), PATIENCE);
    assertPingsAreAnswered(client);

    mark = printing.console().mark();
    pulled.close();
    printing.console().awaitAfter(mark, Pattern.compile("alpha/lan active"), PATIENCE);
    assertPingsAreAnswered(client);
  }

  @Test
  void anOrdinaryUserAnswersPingsThroughFaultsOverSockets() throws IOException {
    assertFailovers(example("active-backup"));
  }

  @Test
  void theStackPoolsInBothDirections() throws IOException {
    example("balance-alb").console().await(Pattern.compile("alpha/lan active"), PATIENCE);
    assertPools();
  }

  @Test
  void braidGuestPoolsInBothDirectionsAndKeepsItsMembersNames() {
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "sh", "-c"));
    command.add(
        "braid guest --mode balance-alb --socket "
            + String.join(" --socket ", sockets())
            + " & until ip link set ssi0 up 2>/dev/null; do sleep 0.1; done; ip address add "
            + ADDRESS
            + "/24 dev ssi0; wait");
    Child guest = cluster.testbed().start("guest", null, alpha.commandLine(command));
    guest
        .console()
        .await(Pattern.compile("ready.* n0 = \\S+app.sock, n1 = \\S+app@2.sock"), PATIENCE);
    assertPools();
  }

  /// Six clients ask for twice as much as a port carries, until the lenders' ports have carried a
  /// megabyte each way.
  private void assertPools() {
    List<LanClient> clients = Stream.generate(cluster::addClient).limit(6).toList();
    clients.forEach(client -> client.check("ping -q -c 1 -i 0.2 -w 60 " + ADDRESS));
    cluster.limitPorts(4);
    List<ClusterHost> lenders = cluster.hosts().subList(1, 3);
    long sent = lenders.stream().mapToLong(ClusterHost::sentBytes).sum();
    long received = lenders.stream().mapToLong(ClusterHost::receivedBytes).sum();
    clients.forEach(
        client -> client.start("ping", "-q", "-i", "0.008", "-s", "1400", "-w", "200", ADDRESS));
    cluster.await(
        "the lenders carry traffic in both directions",
        () ->
            lenders.stream().mapToLong(ClusterHost::sentBytes).sum() > sent + 1_000_000
                && lenders.stream().mapToLong(ClusterHost::receivedBytes).sum()
                    > received + 1_000_000);
  }

  @Test
  void itAnswersInAGuestOverVfioAndGivesTheNicsBack() throws IOException {
    List<String> command = FrontEndVm.configCommand("vm1", 512);
    command.add("--per-nic");
    String printed = alpha.check(String.join(" ", command));
    byte[] compiled = Files.readAllBytes(folder.resolve("example/BondedGuest.class"));
    QemuVm vm =
        FrontEndVm.quickBoot(QemuVm.builder("vm1").braid(AppDisk.braid()))
            .definition(FrontEndVm.qemuArguments(printed, alpha.file("/run")))
            .start(cluster.testbed());
    vm.awaitReady(Guest.BOOT);
    vm.check("modprobe virtio_net; mkdir /tmp/example");
    Base64.getMimeEncoder(1000, new byte[] {'\n'})
        .encodeToString(compiled)
        .lines()
        .forEach(
            line -> vm.check("echo " + line + " | base64 -d >>/tmp/example/BondedGuest.class"));
    vm.check(
        "/jre/bin/java --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/tmp:/app/lib/*' example.BondedGuest "
            + ADDRESS
            + " active-backup >/dev/console 2>&1 &");

    assertFailovers(vm.process());

    assertThat(vm.check("ls /sys/bus/pci/drivers/vfio-pci | grep -c :"))
        .isEqualToIgnoringWhitespace("3");
    vm.agent()
        .check(
            "pid=$(pidof java); kill $pid; while [ -e /proc/$pid ]; do sleep 0.2; done", PATIENCE);
    assertThat(vm.check("ls /sys/bus/virtio/drivers/virtio_net | grep -c ^virtio"))
        .isEqualToIgnoringWhitespace("3");
  }
}
