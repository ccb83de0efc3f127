package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import braid.vm.debian.DebianPackage;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Debian package as people use it: installed by dpkg and started by systemd, with nothing
/// edited. A guest gets its network from it, keeps it through an upgrade, and nothing is left after
/// a purge.
@Tag("real")
@Tag("long")
@Tag("package")
class PackageTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final int UDP_PORT = 5000;
  private static final String PEER = "10.9.0.1";
  private static final String HOST = "10.9.0.2";
  private static final String GUEST = "10.9.0.3";

  /// A capability in the table of SECURITY.md.
  private static final Pattern CAPABILITY = Pattern.compile("(?m)^\\| `(CAP_[A-Z_]+)` \\|");

  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");

  /// Numbers of system calls on x86-64, and arguments with which root would not get EPERM.
  private static final String FORBIDDEN =
      """
      my %calls = (mount => [165, 0, 0, 0, 0, 0], ptrace => [101, 99, 0, 0, 0], setuid => [105, 0],
        init_module => [175, 0, 0, 0], kexec_load => [246, 0, 99, 0, 0], reboot => [169, 0, 0, 0, 0],
        bpf => [321, 99, 0, 0], unshare => [272, 0x10000000], getppid => [110],
        futex_wake => [454, 0, 0, 0, 99]);
      for (sort keys %calls) {
        my ($number, @with) = @{$calls{$_}};
        $! = 0;
        syscall($number, @with);
        print "$_: $!\n";
      }
      print "write: $!\n" unless open(F, ">/etc/braid/mine");
      print "chown: $!\n" unless chown($>, -1, "/run/systemd");
      print "home: $!\n" unless opendir(D, "/home");
      """;

  /// Prints the mounts on which a change of the owner is possible. It changes none.
  private static final String WRITABLE_MOUNTS =
      """
      open(M, "/proc/self/mountinfo") or die;
      chown(-1, -1, $_) || !($!{EROFS} || $!{ENOENT}) and print "$_\\n" for map { (split)[4] } <M>;
      """;

  /// Runs all commands of a section of docs/start.md.
  ///
  /// @return what they printed
  private static String follow(DebianBox box, String section) {
    return commands(section)
        .lines()
        .map(command -> box.shell("cd /mnt\n" + command))
        .collect(Collectors.joining());
  }

  /// The text of docs/start.md from this heading to the next. `DocumentedCommandsTest` compares the
  /// calls of this method with the page.
  private static String section(String heading) throws IOException {
    return Stream.of(Files.readString(Path.of("..", "docs", "start.md")).split("(?m)^#{2,} "))
        .filter(text -> text.startsWith(heading + "\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("docs/start.md has no heading '" + heading + "'"));
  }

  private static String commands(String section) {
    return String.join("", blocks(section, ""));
  }

  /// The code blocks in a language; commands have none.
  private static List<String> blocks(String section, String language) {
    return BLOCK
        .matcher(section)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  /// A host on a LAN with the package installed as docs/start.md says, and not touched otherwise.
  private record Host(Lan lan, Namespace network, DebianBox box) {
    static Host install(Testbed testbed, String release) throws IOException {
      Path deb = DebianPackage.file();
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      Namespace network = testbed.namespace("host");
      lan.attach("to-host", network, "eth0");
      network.address("eth0", HOST + "/24");
      network.ip("route", "add", "default", "via", PEER);
      DebianBox box = testbed.own(new DebianBox(testbed, release, network, deb.getParent()));
      assertThat(follow(box, section("1. Install the node")))
          .contains("/etc/braid/braid.yaml")
          .containsPattern("health +ok");
      assertThat(follow(box, section("2. Connect the virtual machine")))
          .contains("vhostuser", "-netdev vhost-user");
      return new Host(lan, network, box);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bookworm", "trixie"})
  void aGuestHasItsNetworkFromTheInstalledPackageAndKeepsItThroughAnUpgrade(String release)
      throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-" + release))) {
      Host host = Host.install(testbed, release);
      Lan lan = host.lan();
      DebianBox box = host.box();

      UmlVm vm =
          UmlVm.start(
              testbed,
              new UmlVm.Options(
                  "uml", 192, List.of(box.file("/run/braid/vm1.sock")), GUEST + "/24"));
      vm.awaitReady(Guest.BOOT);
      new Pings(3, 200, PEER).assertAnswered(vm);
      upgrade(testbed, vm, lan, box);
      poolingIsSavedAndCanBeUndone(vm, box);
      aSecondWay(vm, host);

      vm.close();
      box.run("dpkg", "--purge", "braid");
      assertThat(
              box.shell("ls -d /etc/braid /usr/lib/braid /run/braid /usr/bin/braid 2>&1 || true"))
          .doesNotContainPattern("(?m)^/");
      assertThat(box.shell("find /proc -maxdepth 1 -user braid")).as("its processes").isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bookworm", "trixie"})
  void eachUnitCanWriteOnlyItsOwnFolders(String release) throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-units-" + release))) {
      DebianBox box = Host.install(testbed, release).box();
      hasNoMoreRightsThanWritten(box);
      assertThat(writableMounts(box, "braid"))
          .containsOnly("/run/braid", "/var/lib/braid", "/tmp", "/var/tmp", "/dev/shm");

      // The others need a virtual machine for their work, so another program gets their rights.
      box.shell(
          """
          for unit in braid-guest braid-guest-transparent braid-vfio@; do
            mkdir /run/systemd/system/$unit.service.d
            printf '%s\\n' [Unit] ConditionPathExists= [Service] Type=exec WatchdogSec=0 \\
              ExecStart= 'ExecStart=sleep infinity' >/run/systemd/system/$unit.service.d/test.conf
          done
          systemctl daemon-reload
          systemctl start braid-guest braid-guest-transparent braid-vfio@nic
          """);
      assertThat(writableMounts(box, "braid-vfio@nic")).isEmpty();
      for (String unit : List.of("braid-guest", "braid-guest-transparent")) {
        assertThat(writableMounts(box, unit))
            .filteredOn(mount -> !mount.matches("/sys/bus/pci|/sys/devices|/proc/sys/net"))
            .containsOnly(
                "/run/braid-guest",
                "/run/braid/vfio",
                "/var/lib/braid-guest",
                "/tmp",
                "/var/tmp",
                "/dev/shm");
      }
      assertThat(box.run("journalctl", "--unit=braid", "--output=cat"))
          .containsPattern("futex_wake: (Invalid argument|Function not implemented)");
    }
  }

  private static List<String> writableMounts(DebianBox box, String unit) {
    String process = box.run("systemctl", "show", "-P", "MainPID", unit).strip();
    return box.run("nsenter", "-m", "-t", process, "perl", "-e", WRITABLE_MOUNTS).lines().toList();
  }

  @Test
  void anUpgradeOfTheReleaseKeepsTheSocketsGroupAndWaitsForTheDropInOfTheirFolder()
      throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-released"))) {
      Namespace network = testbed.namespace("host");
      Path folder = DebianPackage.file().getParent();
      DebianBox box = testbed.own(new DebianBox(testbed, "trixie", network, folder));
      Files.copy(GuestFiles.here().debian("released-3429368a.deb"), box.file("/root/old.deb"));
      box.shell(
          """
          dpkg -i /root/old.deb
          getent group kvm || groupadd --system kvm
          install -d -o braid /run/vms
          cat >/etc/braid/braid.yaml <<END
          nics: {a0: {tap: brd-a0}}
          guests: {vm1: {socket: /run/vms/vm1.sock, nic: a0}}
          END
          systemctl start braid
          """);
      String before = mainProcess(box);

      assertThat(box.shell("dpkg -i /mnt/braid_*.deb 2>&1")).contains("ReadWritePaths=-/run/vms");
      assertThat(mainProcess(box)).isEqualTo(before);

      override(box, "[Service]\nReadWritePaths=-/run/vms");
      box.run("systemctl", "restart", "braid");
      box.run("braid", "guests", "add", "vm2");
      assertThat(box.run("stat", "-c", "%G", "/run/vms/vm1.sock", "/run/braid/vm2.sock").lines())
          .containsExactly("kvm", "braid");
    }
  }

  @Test
  void fiveCommandsLeadToAPassedDrillAndTheBridgeOutlastsTheService() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-bridge"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      Lan cluster = Lan.create(testbed, "cluster");
      DebianBox first = bridgedHost(testbed, lan, cluster, 4);
      DebianBox box = bridgedHost(testbed, lan, cluster, 2);
      List<String> perHost = blocks(section("Make a cluster"), "");
      assertThat(perHost).hasSize(2);
      first.shell(
          "cd /mnt\n"
              + perHost
                  .getFirst()
                  .replaceFirst("(?m)^(braid cluster token).*", "$1 >/run/token 2>&1 &"));
      String join =
          await()
              .ignoreExceptions()
              .until(
                  () -> first.shell("grep '^braid join' /run/token").strip(),
                  line -> !line.isEmpty());
      List<String> commands =
          (perHost.getLast() + commands(section("Protect a bridge"))).lines().toList();
      assertThat(commands).hasSizeLessThanOrEqualTo(5);
      List<String> untilProtected = commands.subList(0, commands.size() - 1);

      box.shell("cd /mnt\n" + String.join("\n", untilProtected).replace("braid join TOKEN", join));
      first.shell(untilProtected.getLast());

      assertThat(box.shell(commands.getLast())).contains("drill of vmbr0: passed");

      lan.silence("to-2");
      awaitHost(lan);
      for (String command :
          List.of(
              "systemctl restart systemd-networkd",
              "systemctl kill --kill-whom=main --signal=KILL braid")) {
        box.shell(command);
        awaitHost(lan);
      }
      assertThat(box.run("journalctl", "--unit=braid")).contains("bridge vmbr0 has lost its node");
      box.run("dpkg", "--purge", "braid");
      lan.restore("to-2");
      awaitHost(lan);
      assertThat(box.shell("ip -brief link show master vmbr0").lines())
          .singleElement()
          .asString()
          .startsWith("eth0");
    }
  }

  private static void awaitHost(Lan lan) {
    await()
        .atMost(WAIT.multipliedBy(2))
        .ignoreExceptions()
        .until(
            () -> lan.namespace().run("ping", "-c", "1", "-W", "1", HOST).contains("1 received"));
  }

  /// A host whose bridge systemd-networkd manages, with a second link.
  private static DebianBox bridgedHost(Testbed testbed, Lan lan, Lan cluster, int number)
      throws IOException {
    Namespace network = testbed.namespace("h" + number);
    lan.attach("to-" + number, network, "eth0");
    cluster.attach("to-" + number, network, "eth1");
    network.address("eth1", "10.10.0." + number + "/24");
    DebianBox box =
        testbed.own(new DebianBox(testbed, "trixie", network, DebianPackage.file().getParent()));
    box.shell(
        """
        hostname h%1$d
        cd /etc/systemd/network
        printf '[NetDev]\\nName=vmbr0\\nKind=bridge\\nMACAddress=02:00:00:00:b0:0%1$d\\n' >vmbr0.netdev
        printf '[Match]\\nName=vmbr0\\n[Network]\\nAddress=10.9.0.%1$d/24\\nGateway=10.9.0.1\\n' >vmbr0.network
        printf '[Match]\\nName=eth0\\n[Network]\\nBridge=vmbr0\\n' >eth0.network
        systemctl restart systemd-networkd
        """
            .formatted(number));
    await().until(() -> network.ip("route").contains("default"));
    return box;
  }

  /// QEMU connects again, where user-mode Linux cannot.
  @Test
  void aQemuGuestGoesOnAfterARestartOfTheServiceAndAfterADowngrade() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-qemu"))) {
      DebianBox box = Host.install(testbed, "trixie").box();
      QemuVm vm =
          QemuVm.builder("stock")
              .nic(new Nic.VhostUser(box.file("/run/braid/vm1.sock"), "02:00:00:00:00:01"))
              .address(GUEST + "/24")
              .start(testbed);
      vm.awaitReady(Guest.BOOT);
      assertReachesPeer(vm);
      box.run("systemctl", "restart", "braid");
      assertReachesPeer(vm);

      assertThat(box.run("braid", "cluster", "init")).contains("Next: systemctl restart braid");
      box.run("systemctl", "restart", "braid");
      assertReachesPeer(vm);
      assertThat(box.run("braid", "status")).containsPattern("directory +jgroups.*fresh");

      String before = mainProcess(box);
      box.shell(
          """
          dpkg-deb --raw-extract /mnt/%s /tmp/old
          sed -i 's/^Version: .*/Version: 0.0.1/' /tmp/old/DEBIAN/control
          dpkg-deb -Znone --build /tmp/old /tmp/old.deb
          dpkg --install /tmp/old.deb
          """
              .formatted(DebianPackage.file().getFileName()));
      assertThat(mainProcess(box)).isNotEqualTo(before);
      new Pings(5, 200, PEER).assertAnswered(vm);
      assertThat(box.run("dpkg-query", "--show", "braid")).contains("0.0.1");
    }
  }

  @Test
  void updatesNeedNoRestartAndAHostWithoutIoUringStopsOnce() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-service"))) {
      DebianBox box = Host.install(testbed, "trixie").box();
      assertAll(
          () -> assertThat(box.shell("systemctl show -p OOMScoreAdjust braid")).contains("=-1000"),
          () -> needrestartLeavesTheUnitsAlone(box),
          () -> aReloadTakesOverOnlyAfterALibraryWasReplaced(box),
          () -> anUpgradeWaitsForATakeoverThatOutlastsItsJob(box),
          () -> withoutIoUringTheServiceStopsOnce(box));
    }
  }

  @Test
  void aDamagedClassArchiveIsRebuiltAndValidOnesAreKept() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "package-archives"))) {
      Path folder = DebianPackage.file().getParent();
      DebianBox box =
          testbed.own(new DebianBox(testbed, "trixie", testbed.namespace("host"), folder));
      box.shell("dpkg -i /mnt/braid_*.deb");
      String configure = "/var/lib/dpkg/info/braid.postinst configure 0";
      Path archive = box.file("/usr/lib/braid/braid.jsa");
      FileTime trained = Files.getLastModifiedTime(archive);
      box.shell(configure);
      assertThat(Files.getLastModifiedTime(archive)).isEqualTo(trained);

      // The header stays intact, so only a checksum finds this.
      box.shell(
          "echo spoiled by the test | dd of=/usr/lib/braid/braid.jsa bs=1M seek=8 conv=notrunc");
      box.shell(configure);
      assertThat(
              box.shell("grep -c 'spoiled by the test' /usr/lib/braid/braid.jsa || true").strip())
          .isEqualTo("0");
    }
  }

  /// Reads the file as needrestart does.
  private static void needrestartLeavesTheUnitsAlone(DebianBox box) {
    String exempt =
        """
        do "/etc/needrestart/conf.d/braid.conf";
        for $unit (qw(braid braid-guest braid-guest-ifup braidwood)) {
          print "$unit\\n" if grep { "$unit.service" =~ $_ && !$nrconf{override_rc}{$_} }
            keys %{$nrconf{override_rc}};
        }
        """;
    assertThat(box.run("perl", "-e", exempt).lines())
        .containsExactly("braid", "braid-guest", "braid-guest-ifup");
  }

  private static void aReloadTakesOverOnlyAfterALibraryWasReplaced(DebianBox box) {
    String before = mainProcess(box);
    box.run("systemctl", "reload", "braid");
    assertThat(mainProcess(box)).isEqualTo(before);
    replace(box, "lib/libjava.so");
    box.shell(
        "systemctl reload braid || until systemctl is-active braid | grep -x active; do sleep 1; done");
    assertThat(mainProcess(box)).isNotEqualTo(before);
  }

  private static void anUpgradeWaitsForATakeoverThatOutlastsItsJob(DebianBox box) {
    String before = mainProcess(box);
    override(box, "[Unit]\nJobRunningTimeoutSec=200ms");
    replace(box, "bin/java");
    assertThat(box.shell("/var/lib/dpkg/info/braid.postinst configure 0 2>&1"))
        .doesNotContain("restart", "timed out", "goes on");
    assertThat(mainProcess(box)).isNotEqualTo(before);
  }

  private static void withoutIoUringTheServiceStopsOnce(DebianBox box) {
    override(box, "[Service]\nSystemCallFilter=~io_uring_setup");
    box.shell("systemctl restart braid || true");
    assertThat(box.shell("systemctl show -p ActiveState,NRestarts braid").lines())
        .containsExactlyInAnyOrder("ActiveState=failed", "NRestarts=0");
    await().until(() -> box.run("journalctl", "--unit=braid").contains("/etc/sysctl.d/"));
  }

  /// Replaces a file of the Java runtime as dpkg does.
  private static void replace(DebianBox box, String file) {
    box.shell("cd /usr/lib/braid/runtime; cp -p %1$s new; mv new %1$s".formatted(file));
  }

  private static void override(DebianBox box, String settings) {
    box.shell(
        """
        mkdir -p /run/systemd/system/braid.service.d
        echo '%s' >/run/systemd/system/braid.service.d/test.conf
        systemctl daemon-reload
        """
            .formatted(settings));
  }

  /// Each of the guest's packets arrives, once.
  private static void upgrade(Testbed testbed, Guest vm, Lan lan, DebianBox box)
      throws IOException {
    UdpProbe probe = UdpProbe.start(testbed, "udp", vm, lan.namespace(), GUEST, PEER, UDP_PORT);
    Deadline.pause(Duration.ofMillis(500)); // until both ends listen
    UdpProbe.Mark begin = probe.mark();
    String before = mainProcess(box);
    box.run("dpkg", "--install", "/mnt/" + DebianPackage.file().getFileName());
    assertThat(mainProcess(box)).isNotEqualTo(before);
    UdpProbe.Mark end = probe.mark();
    Deadline.pause(Duration.ofMillis(500));
    Traffic.Reports reports = probe.finish();
    System.out.printf(
        "upgrade under %d packets: %d lost, longest pause %.0f ms%n",
        end.out() - begin.out(),
        reports.peer().lostWithin(begin.out(), end.out()),
        reports.peer().longestOutageWithin(begin.out(), end.out()));
    assertThat(reports.peer().lostWithin(begin.out(), end.out())).as("from the guest").isZero();
    assertThat(reports.guest().lostWithin(begin.in(), end.in())).as("to the guest").isZero();
    assertThat(reports.peer().duplicated() + reports.guest().duplicated()).isZero();
    assertThat(box.run("systemctl", "is-active", "braid")).contains("active");
  }

  private static void poolingIsSavedAndCanBeUndone(Guest vm, DebianBox box) throws IOException {
    String command = commands(section("Pool the uplinks"));
    box.shell(command + "braid reload");
    assertThat(box.run("braid", "bond", "show")).contains("balance-alb");
    assertReachesPeer(vm);
    box.shell(command.replace("balance-alb", "active-backup"));
    assertThat(box.run("braid", "bond", "show")).contains("active-backup");
  }

  /// The rest of docs/start.md: its configuration, its commands, a cable pulled.
  private static void aSecondWay(Guest vm, Host host) throws IOException {
    Lan lan = host.lan();
    DebianBox box = host.box();
    lan.attach("to-host-1", host.network(), "eth1");
    String changes = vm.check("cat /sys/class/net/eth0/carrier_changes");
    String step = section("3. Give it a second uplink");
    Files.writeString(box.file("/etc/braid/braid.yaml"), blocks(step, "yaml").getFirst());
    assertThat(follow(box, step)).contains("uplinks", "left", "right");
    new Pings(3, 200, PEER).assertAnswered(vm);
    await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(box.run("braid", "bond", "show")).doesNotContain("holding", "probing"));
    lan.unplug("to-host");
    vm.check("ping -c 5 -i 0.2 -w 10 " + PEER);
    assertThat(follow(box, section("4. Pull a cable"))).contains("uplinks: left -> right (carrier");
    assertThat(
            box.run("journalctl", "--unit=braid", "BRAID_EVENT=active-changed", "BRAID_FROM=left"))
        .contains("uplinks: left -> right (carrier");
    assertThat(vm.check("cat /sys/class/net/eth0/carrier_changes")).isEqualTo(changes);
  }

  private static void assertReachesPeer(Guest vm) {
    vm.pingUntilAnswered(PEER);
    new Pings(5, 200, PEER).assertAnswered(vm);
  }

  private static String mainProcess(DebianBox box) {
    return box.run("systemctl", "show", "--property=MainPID", "--value", "braid").strip();
  }

  /// The capabilities of the process are those that SECURITY.md explains, and a program that
  /// systemd starts in the same cage gets EPERM where the node has no business.
  private static void hasNoMoreRightsThanWritten(DebianBox box) throws IOException {
    List<String> written =
        CAPABILITY
            .matcher(Files.readString(Path.of("..", "SECURITY.md")))
            .results()
            .map(row -> row.group(1).toLowerCase(Locale.ROOT))
            .sorted()
            .toList();
    assertThat(written).isNotEmpty();
    for (String set : List.of("CapPrm", "CapBnd")) {
      String mask =
          box.shell("sed -n 's/^" + set + ":\\s*//p' /proc/" + mainProcess(box) + "/status")
              .strip();
      String names = Testbed.run(List.of("capsh", "--decode=" + mask)).strip();
      assertThat(Stream.of(names.replaceFirst(".*=", "").split(",")).sorted().toList())
          .isEqualTo(written);
    }
    assertThat(box.shell("cat /proc/" + mainProcess(box) + "/status"))
        .containsPattern("NoNewPrivs:\\s+1");
    Files.writeString(box.file("/run/forbidden.pl"), FORBIDDEN);
    box.shell(
        """
        mkdir -p /run/systemd/system/braid.service.d
        printf '[Service]\\nExecStartPost=perl /run/forbidden.pl\\n' >/run/systemd/system/braid.service.d/try.conf
        systemctl daemon-reload
        systemctl restart braid
        rm -r /run/systemd/system/braid.service.d
        systemctl daemon-reload
        """);
    await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(box.run("journalctl", "--unit=braid", "--output=cat").lines())
                .contains(
                    "bpf: Invalid argument",
                    "chown: Read-only file system",
                    "getppid:",
                    "init_module: Operation not permitted",
                    "kexec_load: Operation not permitted",
                    "mount: Operation not permitted",
                    "ptrace: Operation not permitted",
                    "reboot: Operation not permitted",
                    "setuid: Operation not permitted",
                    "unshare: Operation not permitted",
                    "write: Read-only file system",
                    "home: Permission denied"));
  }
}
