package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import braid.vm.AppDisk;
import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.Job;
import braid.vm.QemuVm;
import braid.vm.wiring.FrontEndVm;
import io.netty.handler.codec.dns.DnsQuery;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The library's stack on a cluster with the packaged configuration. The examples are compiled
/// outside the checkout, against nothing but the jars that docs/library.md lists.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BondedGuestTest {
  private static final String ADDRESS = "10.77.0.50";
  private static final String ADDRESS6 = "fd77::50";
  private static final String ADDRESSES = ADDRESS + "/24," + ADDRESS6 + "/64";
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String JARS =
      "(port|virtio-spec|kernel-shim|ssi-netstack|nic|guest-frontend|slf4j-api|slf4j-jdk14|jspecify)-\\d.*";
  private static final String NETTY_JARS =
      "netty-(common|buffer|resolver|transport|codec-base)-\\d.*";

  /// Of 100 requests between two faults, so many may go without an answer.
  private static final int LOST_MAX = 1;

  @TempDir Path folder;
  private TestCluster cluster;
  private ClusterHost alpha;
  private LanClient client;

  @BeforeEach
  void start() throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).start();
    alpha = cluster.host("alpha");
    client = cluster.addClient();
    client.enableIpv6();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void compile(String source, String jarNames, Path... more) throws IOException {
    List<String> jars = new ArrayList<>();
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("braid.app"), "lib"))) {
      Stream<Path> named = all.filter(it -> it.getFileName().toString().matches(jarNames));
      for (Path jar : Stream.concat(named, Stream.of(more)).toList()) {
        jars.add(Files.copy(jar, folder.resolve(jar.getFileName())).toString());
      }
    }
    String[] options = {
      "-d", "" + folder, "-cp", String.join(File.pathSeparator, jars), "" + Checkout.file(source)
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options)).isZero();
  }

  private static Path dnsCodec() {
    var jar = DnsQuery.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(jar.toString()));
  }

  private void compileDnsServer() throws IOException {
    compile(
        "examples/dns-server/src/main/java/example/DnsServer.java",
        JARS + "|" + NETTY_JARS,
        dnsCodec());
  }

  /// The sockets as the guide names them, which an ordinary user can reach.
  private List<String> sockets() {
    return alpha.addGuest("app").stream().map(it -> "/run/braid/" + it.getFileName()).toList();
  }

  /// Starts the example as a user without any privilege, and without io_uring.
  private Child example(String name, String addresses, String mode) throws IOException {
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
        List.of("-cp", folder + ":" + folder + "/*", "example." + name, addresses, mode));
    command.addAll(sockets());
    return cluster.testbed().start("example", null, alpha.commandLine(command));
  }

  private void assertPingsAreAnswered() {
    client.check("ping -q -c 1 -i 0.2 -w 60 " + ADDRESS);
    // One ping for each request: it would not wait for the last replies of a busy machine.
    String replies =
        client.check(
            "for i in $(seq 100); do ping -c 1 -W 3 -s 1400 %s | grep -i 'bytes from\\|wrong' || :; done"
                .formatted(ADDRESS));
    assertThat(replies.lines())
        .allMatch(it -> it.startsWith("1408 bytes from"))
        .hasSizeBetween(100 - LOST_MAX, 100);
  }

  /// Once an answer has come over each version, dig asks 50 times over each, and repeats no query.
  private void assertQueriesAreAnswered() {
    List<String> answers = new ArrayList<>();
    List<String> servers = List.of(ADDRESS, ADDRESS6);
    servers.forEach(it -> client.check("dig +time=1 +tries=60 app.test @" + it));
    for (String server : servers) {
      String queries = " app.test A app.test AAAA".repeat(25);
      answers.addAll(
          client
              .run(("dig +short +time=3 +tries=1 @" + server + queries).split(" "))
              .output()
              .lines()
              .toList());
    }
    assertThat(answers.stream().filter(servers::contains).count())
        .as("right answers among %s", answers)
        .isBetween(100L - LOST_MAX, 100L);
  }

  /// Runs an action, and returns the list of NICs that the program then prints.
  private static String after(Runnable action, Child printing, String list) {
    int mark = printing.console().mark();
    action.run();
    return printing
        .console()
        .awaitAfter(mark, Pattern.compile(".*" + list + ".*"), PATIENCE)
        .group();
  }

  /// The list and the service follow a pulled cable, the loss of the lender, their repair, a silent
  /// port, and a restart of the program's node.
  private void assertFailovers(Child printing, Runnable served) {
    String all = "alpha/lan active, beta/lan standby, gamma/lan standby";
    String borrowing = "alpha/lan down.* active";
    printing.console().await(Pattern.compile(all), PATIENCE);
    served.run();

    after(alpha::pullCable, printing, borrowing);
    served.run();

    String last =
        printing.console().lines().stream()
            .filter(it -> it.contains("alpha/lan down"))
            .toList()
            .getLast();
    String lender = last.contains("beta/lan active") ? "beta" : "gamma";
    after(
        cluster.host(lender)::powerOff,
        printing,
        "(?=.* active)alpha/lan down.*" + lender + "/lan down");
    served.run();

    after(this::repair, printing, all);
    served.run();

    after(alpha::silencePort, printing, borrowing);
    served.run();
    after(this::repair, printing, all);

    after(() -> alpha.inject(ClusterFault.Kind.NODE_KILLED), printing, "alpha/lan down");
    after(this::repair, printing, all);
    served.run();
  }

  private void repair() {
    cluster.faults().forEach(ClusterFault::close);
  }

  @Test
  void withoutNettyAnOrdinaryUserAnswersPingsThroughFaults() throws IOException {
    compile("examples/bonded-guest/src/main/java/example/BondedGuest.java", JARS);
    assertFailovers(example("BondedGuest", ADDRESS, "active-backup"), this::assertPingsAreAnswered);
  }

  @Test
  void anOrdinaryUserAnswersDigThroughFaults() throws IOException {
    compileDnsServer();
    assertFailovers(
        example("DnsServer", ADDRESSES, "active-backup"), this::assertQueriesAreAnswered);
  }

  @Test
  void theStackPoolsInBothDirectionsAndAnswersEachClient() throws IOException {
    compileDnsServer();
    example("DnsServer", ADDRESSES, "balance-alb")
        .console()
        .await(Pattern.compile("alpha/lan active"), PATIENCE);
    assertPools();

    // Full ports drop frames. Without the limit the clients are still on the lenders' ports.
    cluster.limitPorts(0);
    long lent = lentBytes();
    for (LanClient each : cluster.clients()) {
      client = each;
      client.enableIpv6();
      assertQueriesAreAnswered();
    }
    assertThat(lentBytes()).isGreaterThan(lent + 100_000);
  }

  private long lentBytes() {
    return cluster.hosts().stream().skip(1).mapToLong(ClusterHost::sentBytes).sum();
  }

  @Test
  void aDownloadFromNettyOnTheTapStaysIntactThroughFaultsAndPooling() throws IOException {
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:+UseSerialGC", "-cp"));
    command.addAll(List.of(System.getProperty("java.class.path"), TapHttpServer.class.getName()));
    command.addAll(sockets());
    Child server = cluster.testbed().start("http", null, alpha.commandLine(command));
    server.console().await(Pattern.compile("alpha/lan active"), PATIENCE);
    client.check("ping -q -c 1 -i 0.2 -w 60 " + ADDRESS);
    File file = cluster.results().resolve("download").toFile();
    Files.deleteIfExists(file.toPath());
    Job curl = client.start("curl", "-sSf", "--noproxy", "*", "-o", "" + file, "http://" + ADDRESS);
    Runnable goesOn =
        () -> {
          long before = file.length();
          cluster.await(
              "the download to go on",
              () -> {
                assertThat(curl.console().lines()).as("curl's errors").isEmpty();
                return file.length() > before + 1_000_000;
              });
        };

    assertFailovers(server, goesOn);
    server.say("pool");
    assertPools();
    cluster.limitPorts(0);
    goesOn.run();
    server.say("end");

    assertThat(curl.awaitExit(PATIENCE)).as("%s", curl.console().lines()).isZero();
    int chunks =
        Integer.parseInt(server.console().await(Pattern.compile("sent (\\d+)"), PATIENCE).group(1));
    byte[] sent = new byte[chunks * TapHttpServer.CHUNK_BYTES];
    new Random(1).nextBytes(sent);
    assertThat(Arrays.mismatch(Files.readAllBytes(file.toPath()), sent)).isEqualTo(-1);
    Files.delete(file.toPath());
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
    clients.forEach(each -> each.check("ping -q -c 1 -i 0.2 -w 60 " + ADDRESS));
    cluster.limitPorts(4);
    List<ClusterHost> lenders = cluster.hosts().subList(1, 3);
    long sent = lenders.stream().mapToLong(ClusterHost::sentBytes).sum();
    long received = lenders.stream().mapToLong(ClusterHost::receivedBytes).sum();
    clients.forEach(
        each -> each.start("ping", "-q", "-i", "0.008", "-s", "1400", "-w", "200", ADDRESS));
    cluster.await(
        "the lenders carry traffic in both directions",
        () ->
            lenders.stream().mapToLong(ClusterHost::sentBytes).sum() > sent + 1_000_000
                && lenders.stream().mapToLong(ClusterHost::receivedBytes).sum()
                    > received + 1_000_000);
  }

  @Test
  void itAnswersDigInAGuestOverVfioAndGivesTheNicsBack() throws IOException {
    compileDnsServer();
    List<String> command = FrontEndVm.configCommand("vm1", 512);
    command.add("--per-nic");
    String printed = alpha.check(String.join(" ", command));
    QemuVm vm =
        FrontEndVm.quickBoot(QemuVm.builder("vm1").braid(AppDisk.braid()))
            .definition(FrontEndVm.qemuArguments(printed, alpha.file("/run")))
            .start(cluster.testbed());
    vm.awaitReady(Guest.BOOT);
    vm.check("modprobe virtio_net; mkdir /tmp/example");
    copy(dnsCodec(), vm, "/tmp/dns.jar");
    for (File compiled : folder.resolve("example").toFile().listFiles()) {
      copy(compiled.toPath(), vm, "/tmp/example/" + compiled.getName());
    }
    vm.check(
        "/jre/bin/java --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/tmp:/tmp/dns.jar:/app/lib/*' example.DnsServer "
            + ADDRESSES
            + " active-backup >/dev/console 2>&1 &");

    assertFailovers(vm.process(), this::assertQueriesAreAnswered);

    assertThat(vm.check("ls /sys/bus/pci/drivers/vfio-pci | grep -c :"))
        .isEqualToIgnoringWhitespace("3");
    vm.agent()
        .check(
            "pid=$(pidof java); kill $pid; while [ -e /proc/$pid ]; do sleep 0.2; done", PATIENCE);
    assertThat(vm.check("ls /sys/bus/virtio/drivers/virtio_net | grep -c ^virtio"))
        .isEqualToIgnoringWhitespace("3");
  }

  private static void copy(Path file, QemuVm vm, String to) throws IOException {
    Base64.getMimeEncoder(1000, new byte[] {'\n'})
        .encodeToString(Files.readAllBytes(file))
        .lines()
        .forEach(line -> vm.check("echo " + line + " | base64 -d >>'" + to + "'"));
  }
}
