package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Who gets a port, a name or a secret from a host with the packaged configuration. The host has
/// the group kvm, and no libvirt.
@Tag("real")
@Tag("extended")
class PackagedRightsTest {
  private static final String SECRET = "PLANTED";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private Testbed testbed;
  private Lan lan;
  private Machine host;

  @BeforeEach
  void makeHost(TestInfo test) {
    testbed =
        Testbed.open(
            Path.of("target", "logs", "rights", test.getTestMethod().orElseThrow().getName()));
    lan = Lan.create(testbed, "lan");
    lan.address("10.77.0.1/24");
    host = new Machine(testbed, "alpha");
    lan.attach("to-alpha", host.network(), "eth0");
    host.shell(
        """
        ip address add 10.77.0.11/24 dev eth0
        ip route add default via 10.77.0.1
        sed -i -E '/^(kvm|qemu|libvirt-qemu):/d' /etc/group
        echo kvm:x:64101: >>/etc/group
        """);
    host.install(BraidProgram.source("packaging/debian/braid.yaml"));
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  private void start() {
    host.startNode();
    host.awaitNode();
  }

  private void restart() {
    host.stopNode();
    start();
  }

  private List<String> groups() {
    return host.shell("cd /run/braid; stat -c '%n %G' *.sock").lines().toList();
  }

  private List<String> guestsWithView() {
    return host.ask("guests")
        .valueStream()
        .filter(guest -> guest.required("view").booleanValue())
        .map(guest -> guest.required("name").stringValue())
        .toList();
  }

  @Test
  void aNewInstallationGivesNobodyAPortOrTheHostsNamesUnasked() {
    start();
    host.run("braid guests add vm2");
    host.run("braid guests add vm3 view=off");
    restart();
    assertThat(groups()).containsExactly("vm1.sock root", "vm2.sock root", "vm3.sock root");
    host.run("braid guest-config vm1");
    assertThat(guestsWithView()).isEmpty();

    assertThat(host.shell("braid guest-config vm1 --ssi 2>&1")).contains("saved view=on");
    assertThat(host.shell("braid guest-config vm3 --ssi 2>&1")).contains("'view' is not on");
    assertThat(guestsWithView()).containsExactly("vm1");

    host.shell("echo libvirt-qemu:x:64102: >>/etc/group");
    host.run("braid guests add vm4");
    assertThat(groups()).contains("vm4.sock libvirt-qemu");
  }

  @Test
  void onlyTheGuestsOfAnEarlierReleaseKeepTheGroupKvm() {
    host.shell(
        """
        mkdir /var/lib/braid
        cat >/var/lib/braid/state.json <<END
        {"format": 1, "guest-options": {"old": {"view": "on"}}, "guests": {
          "old": {"socket": "/run/braid/old.sock", "bond": "all"},
          "closed": {"socket": "/run/braid/closed.sock", "bond": "all"},
          "again": {"socket": "/run/braid/again.sock", "bond": "all"}}}
        END
        """);
    start();
    assertThat(groups()).hasSize(4).allMatch(line -> line.endsWith(" kvm"));
    assertThat(host.run("braid guests add old")).contains("exists already");
    host.shell(
        """
        braid guests add new
        braid guests set closed socket-group=root
        braid guests set closed socket-group=
        braid guests remove again
        braid guests add again
        """);
    for (Runnable event : List.<Runnable>of(() -> {}, this::restart)) {
      event.run();
      assertThat(groups())
          .containsExactly(
              "again.sock root",
              "closed.sock root",
              "new.sock root",
              "old.sock kvm",
              "vm1.sock kvm");
      assertThat(guestsWithView()).containsExactly("old");
    }
  }

  @Test
  void deletingTheListOfEarlierGuestsClosesTheirSockets() {
    host.shell("mkdir /var/lib/braid; echo '{\"format\": 1}' >/var/lib/braid/state.json");
    start();
    assertThat(groups()).containsExactly("vm1.sock kvm");
    host.shell("cd /var/lib/braid; until grep -q kvm state.json; do sleep 0.1; done; rm *.kvm");
    restart();
    assertThat(groups()).containsExactly("vm1.sock root");
  }

  @Test
  void aTakeoverKeepsTheGroupKvmAndRefusesAReadOnlyFolder() {
    host.shell(
        """
        mkdir /run/vms
        sed -i '/^guests:/a\\  far: {socket: /run/vms/far.sock, bond: all}' /etc/braid/braid.yaml
        """);
    start();
    assertThatThrownBy(() ->
            host.shell(
                """
                unshare -m sh -ec 'mount --bind -o ro /run/vms /run/vms
                  braid node --takeover --config /etc/braid/braid.yaml'
                """))
        .hasMessageContainingAll("guest far", "ReadWritePaths=-/run/vms");
    assertThat(host.node().alive()).isTrue();

    // As an earlier release, which has saved no change, has made it.
    host.run("chgrp kvm /run/braid/vm1.sock");
    host.upgradeNode();
    restart();
    assertThat(groups()).containsExactly("vm1.sock kvm");
  }

  @Test
  void noOutputHasASecretOfTheEnvironmentOfAProcessOrOfAFile() throws IOException {
    host.shell(
        """
        ip link add eth1 up type veth peer name other
        ip link set other up
        ip address add 10.78.0.11/24 dev eth1
        braid cluster init
        cat >>/etc/braid/braid.yaml <<END
        # the switch's password is %1$s-in-a-comment
        metrics: 127.0.0.1:9440 # %1$s-behind-a-value
        END
        """
            .formatted(SECRET));
    String key = host.run("sed -n 2p /etc/braid/alpha.key").strip();
    String authorityKey = host.run("sed -n 2p /etc/braid/ca/ca.key").strip();
    testbed.start(
        "neighbour",
        null,
        List.of("sh", "-c", "sleep 600; :", "--password=" + SECRET + "-argument"));
    String env =
        "env https_proxy=http://a:%1$s-variable@proxy.invalid BRAID_JAVA_OPTIONS=-Dp=%1$s-property "
            .formatted(SECRET);
    Child node = host.start("node", env + "braid node --config " + Machine.CONFIGURATION);
    node.console().await(Pattern.compile("node is ready"), PATIENCE);

    testbed.start("traffic", lan.namespace(), List.of("ping", "-b", "10.77.0.255"));

    Map<String, String> outputs = new TreeMap<>();
    for (String command :
        List.of(
            "guests add vm2",
            "status --wide",
            "doctor",
            "guest-config vm1",
            "config check " + Machine.CONFIGURATION,
            "config check /etc/braid/alpha.key",
            "capture lan --count 1 -w /run/capture",
            "bugreport --record 1 --to /run/report.zip")) {
      String script = env + "braid " + command + " 2>&1 || true";
      outputs.put(command, Testbed.run(shell(script), PATIENCE));
    }
    outputs.put(
        "metrics",
        Testbed.run(
            shell(
                "exec 3<>/dev/tcp/127.0.0.1/9440; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")));
    outputs.put("log", String.join("\n", node.console().lines()));
    for (String file : host.run("find /run /var/lib/braid -type f").lines().toList()) {
      outputs.put(file, latin1(Files.readAllBytes(host.file(file))));
    }
    try (var zip = new ZipInputStream(Files.newInputStream(host.file("/run/report.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        outputs.put(entry.getName(), latin1(zip.readAllBytes()));
      }
    }

    assertThat(outputs).containsKeys("/run/capture", "/var/lib/braid/state.json", "events.jsonl");
    assertThat(outputs.get("metrics")).contains("braid_port");
    assertThat(outputs.get("recording.jfr")).contains("braid-wiring");
    assertThat(outputs.get("configuration.yaml"))
        .contains("metrics: 127.0.0.1:9440")
        .hasLineCount(Files.readAllLines(host.file(Machine.CONFIGURATION)).size());
    for (String secret : List.of(SECRET, key, authorityKey)) {
      assertThat(outputs.keySet()).as(secret).noneMatch(it -> outputs.get(it).contains(secret));
    }
  }

  private List<String> shell(String script) {
    List<String> command = new ArrayList<>(host.inside("bash -c"));
    command.add(script);
    return command;
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
