package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.ControlServer;
import braid.control.Json;
import braid.control.TestNode;
import braid.daemon.config.MacAddresses;
import braid.port.Checkout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// `braid guest-config` as a user types it: asking a node, or reading its file.
class GuestConfigTest {
  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Path qemu;

  @BeforeEach
  void program() throws IOException {
    qemu = directory.resolve("qemu");
    Files.writeString(qemu, "#!/bin/sh\necho QEMU emulator version 9.2.1\n");
    assertThat(qemu.toFile().setExecutable(true)).isTrue();
  }

  private int run(String... words) {
    List<String> all = new ArrayList<>(List.of("guest-config"));
    all.addAll(List.of(words));
    if (!all.contains("--qemu")) {
      all.addAll(List.of("--qemu", qemu.toString()));
    }
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Braid.commandLine("guest-config")
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all.toArray(String[]::new));
  }

  private void refused(int code, String... parts) {
    assertThat(code).isEqualTo(2);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString()).startsWith("braid: ").contains(parts);
    assertThat(err.toString().lines()).hasSize(1);
  }

  @Test
  void aRunningNodeIsAsked() {
    Path path = directory.resolve("node.sock");
    try (TestNode node = new TestNode();
        ControlServer _ = ControlServer.open(path, node)) {
      assertThat(run("vm1", "--socket", path.toString())).as("%s", err).isZero();
      assertThat(out.toString())
          .contains("path='/run/braid/vm1.sock' mode='client'")
          .contains("<mac address='02:00:00:00:00:01'/>")
          .contains("<driver queues='2'/>");
      assertThat(run("vm1", "--format", "qemu", "--memory", "4G", "--socket", path.toString()))
          .isZero();
      assertThat(out.toString()).contains("-m 4G", "reconnect-ms=100");
      refused(run("vm9", "--socket", path.toString()), "no guest 'vm9'", "Known: vm1");
    }
  }

  @Test
  void theLinesThatTheGuideAddsToADomainArePrinted() throws IOException {
    assertThat(
            run(
                "vm1",
                "--ssi",
                "--config",
                Checkout.file("packaging/debian/braid.yaml").toString()))
        .isZero();
    String printed = out.toString();

    assertThat(Files.readAllLines(Checkout.file("docs", "front-end.md")))
        .filteredOn(line -> line.startsWith("+ "))
        .isNotEmpty()
        .allSatisfy(line -> assertThat(printed).contains(line.substring(1).strip()));
  }

  @Test
  void aFrontEndGetsAnIommuAndIsToldWhenViewIsOff() throws IOException {
    String file =
        Files.writeString(
                directory.resolve("braid.yaml"),
                """
                nics: {a0: {tap: brd-a0}}
                guests:
                  vm1: {socket: vm1.sock, nic: a0, view: on, queues: 2}
                  vm2: {socket: vm2.sock, nic: a0}
                """)
            .toString();
    assertThat(run("vm1", "--config", file, "--ssi")).isZero();
    assertThat(out.toString())
        .contains("<iommu model='intel'>", "<driver queues='2' iommu='on' ats='on'/>", "iommu=pt");
    assertThat(err.toString()).isEmpty();
    assertThat(run("vm2", "--config", file, "--ssi", "--format", "qemu")).isZero();
    assertThat(out.toString())
        .containsSubsequence("q35", "intel-iommu", "pcie-root-port", "iommu_platform=on,ats=on");
    assertThat(err.toString()).contains("'view' is not on for guest vm2");
    refused(run("vm1", "--config", file, "--ssi", "--format", "cloud-hypervisor"), "Leave it out");
  }

  @Test
  void onlyTheAddedDevicesOfATransparentGuestAreBehindTheIommu() throws IOException {
    String file =
        Files.writeString(
                directory.resolve("braid.yaml"),
"""
nics: {lan: {tap: brd-a0}}
guests:
  vm1: {socket: vm1.sock, nic: lan, transparent: on}
  vm2: {socket: vm2.sock, nic: lan}
""")
            .toString();
    assertThat(run("vm1", "--config", file, "--ssi", "--transparent")).isZero();
    assertThat(out.toString())
        .containsOnlyOnce("iommu='on'")
        .containsSubsequence("/vm1.sock", "address='b2:a1:d0:", "/vm1@2.sock", "iommu='on'");
    refused(run("vm2", "--config", file, "--transparent"), "transparent: on");
  }

  @Test
  void aPerNicGuestGetsEachDeviceOnItsOwnPort() throws IOException {
    String file =
        Files.writeString(
                directory.resolve("braid.yaml"),
                """
                node: alpha
                nics: {lan: {tap: brd-a0}}
                bonds: {all: {members: ["*"]}}
                guests:
                  vm1: {socket: vm1.sock, bond: all, per-nic: on, devices: [lan, beta/lan]}
                  vm2: {socket: vm2.sock, bond: all}
                """)
            .toString();
    assertThat(run("vm1", "--config", file, "--ssi", "--per-nic", "--format", "qemu")).isZero();
    assertThat(out.toString())
        .containsSubsequence("/vm1.sock", "bus=braid.port1", "/vm1@2.sock", "bus=braid.port2");
    assertThat(err.toString()).contains("use alpha/lan, beta/lan", "--hot-plug NODE/NIC");
    assertThat(run("vm1", "--config", file, "--hot-plug", "beta/lan")).isZero();
    assertThat(out.toString()).containsOnlyOnce("<interface").contains("/vm1@2.sock");
    assertThat(run("vm1", "--config", file)).isZero();
    assertThat(err.toString()).contains("this one uses only alpha/lan");
    refused(run("vm1", "--config", file, "--hot-plug", "bta/lan"), "Did you mean 'beta/lan'?");
    refused(run("vm2", "--config", file, "--hot-plug", "beta/lan"), "It has one device");
    refused(run("vm2", "--config", file, "--per-nic"), "Leave out --config");
  }

  @Test
  void withoutANodeItsFileWillDo() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("braid.yaml"),
            """
            node: alpha
            nics: {a0: {tap: brd-a0}}
            guests:
              vm1: {socket: vm1.sock, nic: a0, mtu: 9000}
              vm2: {socket: vm2.sock, nic: a0, mode: client}
            """);
    assertThat(run("vm1", "--config", file.toString(), "-o", "json", "--no-kvm")).isZero();
    JsonNode json = Json.parse(out.toString());
    assertThat(json.path("qemu").stringValue("")).isEqualTo("9.2");
    assertThat(json.path("pieces").valueStream().map(each -> each.path("place").stringValue("")))
        .containsExactly("<domain>", "<devices>", "<domain>");
    assertThat(json.path("pieces").path(1).path("text").stringValue(""))
        .contains("path='" + directory.resolve("vm1.sock") + "'")
        .contains(MacAddresses.text(MacAddresses.ofGuest("alpha", "vm1")));
    assertThat(json.path("pieces").path(2).path("text").stringValue(""))
        .contains("name='host_mtu' type='unsigned' value='9000'");
    assertThat(run("vm2", "--config", file.toString(), "--format", "cloud-hypervisor")).isZero();
    assertThat(out.toString()).contains("vhost_mode=server");
    refused(run("vm3", "--config", file.toString()), "Known: vm1, vm2");
    refused(run("vm1", "--config", file.toString(), "--memory", "4"), "--memory 4 is no size");
    refused(run("vm1", "--config", file.toString(), "--qemu", "/bin/true"), "/bin/true is no QEMU");
  }
}
