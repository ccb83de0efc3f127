package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.ControlServer;
import braid.control.Json;
import braid.control.TestNode;
import braid.control.health.Condition;
import braid.control.health.Finding;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.vmm.Qemu;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.Checkout;
import braid.port.pipe.LoopbackPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ProcessBuilder.Redirect;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/// `braid doctor` on the machine that the tests run on.
class DoctorCommandTest {
  /// As a process, so that it asks neither the machine's node nor its configuration.
  @Test
  @Tag("real")
  void theExitCodeSaysWhetherAnInterfaceCanBeUsed(@TempDir Path folder) throws Exception {
    String config = "--config=" + folder.resolve("braid.yaml");
    ProcessBuilder doctor =
        new ProcessBuilder(BraidJvm.command(List.of(), "doctor", "-o", "json", config))
            .redirectError(Redirect.INHERIT);
    doctor.environment().put("BRAID_SOCKET", folder.resolve("node.sock").toString());
    Process process = doctor.start();
    JsonNode interfaces =
        Json.parse(process.inputReader().readAllAsString().strip()).get("interfaces");
    int code = process.waitFor();
    boolean usable = false;
    for (JsonNode one : interfaces) {
      assertThat(one.get("ways")).as("ways to use %s", one.get("name")).hasSize(4);
      usable |= one.has("fastest") || !one.get("bridge").stringValue().isEmpty();
    }
    assertThat(code).isEqualTo(usable ? 0 : 1);
  }

  @Test
  void theSwitchIsTriedBetweenTwoInterfaces() {
    StringWriter err = new StringWriter();
    CommandLine braid = Braid.commandLine("doctor").setErr(new PrintWriter(err));
    assertThat(braid.execute("doctor", "--test-switch", "eth0")).isEqualTo(2);
    assertThat(err.toString()).contains("--test-switch eth0 is not two interfaces. Write two");
    assertThat(braid.execute("doctor", "--test-switch", "eth0,no-such-one")).isEqualTo(1);
  }

  @Test
  void aQemuWithATrapIsNamed() {
    assertThat(DoctorCommand.qemu(new Qemu(7, 2, false)).remedy()).contains("braid guest-config");
    assertThat(DoctorCommand.qemu(new Qemu(7, 2, true)).level()).isEqualTo(Level.OK);
    assertThat(DoctorCommand.qemu(Qemu.unknown(false)).level()).isEqualTo(Level.OK);
  }

  @Test
  void whatIsWrongWithTheRunningNodeIsListed(@TempDir Path folder) {
    Path socket = folder.resolve("node.sock");
    Path config = folder.resolve("braid.yaml");
    assertThat(DoctorCommand.node(socket, config, false))
        .singleElement()
        .satisfies(one -> assertThat(one.text()).startsWith("no node listens at "));
    try (TestNode node = new TestNode();
        ControlServer _ = ControlServer.open(socket, node)) {
      assertThat(DoctorCommand.node(socket, config, false).getFirst().text())
          .contains("nothing is wrong");
      node.conditions.add(
          Condition.of(Kind.CERTIFICATE, "a.pem", Level.WARNING, "a.pem ends soon", "Renew it"));
      assertThat(DoctorCommand.node(socket, config, false))
          .containsExactly(
              new Finding("node node-a", Level.WARNING, "a.pem ends soon", "Renew it"));
      Finding away = new Finding("b fabric", Level.WARNING, "nobody listens at b:7440", "Start it");
      node.between.add(away);
      assertThat(DoctorCommand.node(socket, config, false)).hasSize(2).contains(away);
    }
  }

  @Test
  void aNodeThatListensAndGivesNoStatusIsAFault(@TempDir Path folder) throws IOException {
    Path socket = folder.resolve("node.sock");
    try (ServerSocketChannel node = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      node.bind(UnixDomainSocketAddress.of(socket));
      CompletableFuture<List<Finding>> found =
          CompletableFuture.supplyAsync(
              () -> DoctorCommand.node(socket, folder.resolve("none"), false));
      node.accept().close();

      assertThat(found.join()).map(Finding::level).containsExactly(Level.FAULT);
    }
    assertThat(DoctorCommand.node(socket, folder.resolve("none"), false))
        .as("the socket of a node that has ended")
        .map(Finding::level)
        .containsExactly(Level.OK);
  }

  /// Where no node runs: a directory of two, of which the other is not there.
  @Test
  void theConfigurationNamesTheOtherNodes(@TempDir Path folder) throws IOException {
    Path config = folder.resolve("braid.yaml");
    Path socket = folder.resolve("node.sock");
    Files.writeString(config, "node: a\nnics: 5\n");
    assertThat(DoctorCommand.node(socket, config, false))
        .last()
        .satisfies(wrong -> {
          assertThat(wrong.level()).isEqualTo(Level.FAULT);
          assertThat(wrong.text()).contains("braid.yaml:2");
          assertThat(wrong.remedy()).isNotEmpty();
        });
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity authority = Certificates.authority("lab", Validity.days(now, 10), random);
    PemFiles.write(folder, PemFiles.AUTHORITY, authority, false);
    PemFiles.write(
        folder, "a", Certificates.issue(authority, "a", Validity.days(now, 9), random), true);
    int nobody = LoopbackPorts.reserve();
    Files.writeString(
        config,
        """
        node: a
        nics: {a0: {packet: lo}}
        fabric: {listen: '127.0.0.1:0', ca: ca.pem, cert: a.pem, key: a.key}
        directory:
          kind: jgroups
          bind: 127.0.0.1:OWN
          members: {a: '127.0.0.1:OWN', b: '127.0.0.1:PORT'}
        """
            .replace("OWN", String.valueOf(LoopbackPorts.reserve()))
            .replace("PORT", String.valueOf(nobody)));
    assertThat(DoctorCommand.node(socket, config, false))
        .anySatisfy(one -> {
          assertThat(one.subject()).isEqualTo("b directory");
          assertThat(one.text()).isEqualTo("nobody listens at 127.0.0.1:" + nobody);
        })
        .anySatisfy(one -> assertThat(one.subject()).isEqualTo("b MTU"));
  }

  /// A host that is fit, and one that is not, as docs/operating.md shows them.
  @Test
  void theDocsShowWhatIsPrinted() throws IOException {
    String page = Files.readString(Checkout.file("docs", "operating.md"));
    Finding ring = new Finding("io_uring", Level.OK, "allowed", "");
    List<Finding> fit =
        List.of(
            ring,
            new Finding("rights", Level.OK, "this user may use all interfaces", ""),
            DoctorCommand.qemu(new Qemu(10, 0, true)),
            Finding.good("node alpha", "runs, and nothing is wrong"),
            Finding.good("beta MTU", "packets of 1500 bytes arrive"),
            Finding.good("beta clock", "the same as here, within 1 ms"),
            Finding.good("beta directory", "answers at 10.0.0.2:7441"),
            Finding.good("beta fabric", "answers at 10.0.0.2:7440"));
    List<Finding> unfit =
        List.of(
            new Finding(
                "io_uring",
                Level.WARNING,
                "allowed only with CAP_SYS_ADMIN, which Braid's services do not have",
                "Write kernel.io_uring_disabled=0 into /etc/sysctl.d/90-braid.conf, and run 'sysctl --system'"),
            DoctorCommand.qemu(new Qemu(7, 2, false)),
            new Finding(
                "node alpha",
                Level.WARNING,
                "certificate alpha.pem ends in 12 days",
                "Run 'braid certs issue --ca /etc/braid/ca --node alpha --out /etc/braid --force'"),
            new Finding(
                "beta clock",
                Level.WARNING,
                "3m12s behind ours: the events of both nodes cannot be put in order",
                "Let NTP set the clocks of both; 'timedatectl' says whether it does"),
            new Finding(
                "gamma fabric",
                Level.WARNING,
                "nothing answers at 10.0.0.3:7440",
                "See whether that machine is up, and its firewall lets TCP port 7440 in"));
    List<Finding> lan =
        List.of(Finding.good("eth0, eth1", "the LAN follows an address from one to the other"));
    for (List<Finding> screen : List.of(fit, unfit, lan)) {
      assertThat(page).contains(DoctorCommand.text(screen));
    }
  }
}
