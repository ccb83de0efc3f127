package braid.cli.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.cli.frontend.Enablement.Driver;
import braid.cli.frontend.Enablement.Request;
import braid.control.RefusedException;
import braid.ssi.BondMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `braid guest enable` decides and refuses. Each test starts with one NIC, which has a node
/// behind it and a lease from systemd-networkd. `GuestEnableTest` runs the result in a real Debian.
class EnablementTest {
  private static final String FILE = "/etc/systemd/network/80-lan.network";
  private static final String TRIAL = "systemctl start braid-guest-trial";

  private final List<String> said = new ArrayList<>();
  private FakeGuestMachine machine;
  private Enablement enablement;

  @BeforeEach
  void boot(@TempDir Path root) {
    machine = new FakeGuestMachine(root);
    machine.nic("enp1s0", "");
    machine.lease("enp1s0", "10.0.0.5", 100);
    machine.networkd("enp1s0", FILE, "[Match]\nName=en*\n[Network]\nDHCP=yes\n");
    enablement = new Enablement(machine, said::add);
  }

  private static Request with(Driver driver, String... nics) {
    return new Request(List.of(nics), BondMode.ACTIVE_BACKUP, driver, false);
  }

  private List<String> enabledPlan() {
    enablement.enable(Request.DEFAULT);
    assertThat(machine.commands).containsOnlyOnce(TRIAL);
    return machine.read(Enablement.PLAN).lines().toList();
  }

  private String configuration() {
    return machine.read(Enablement.CONFIGURATION);
  }

  private void assertRefused(String... words) {
    assertRefused(Request.DEFAULT, words);
  }

  private void assertRefused(Request request, String... words) {
    assertThatThrownBy(() -> enablement.enable(request))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(words);
    assertThat(machine.commands).doesNotContain(TRIAL);
    assertThat(machine.file(Enablement.PLAN)).doesNotExist();
  }

  private void ifupdown(String interfaces) {
    machine.uninstall("systemctl is-active systemd-networkd");
    machine.write("/run/network/ifstate", "lo=lo\nenp1s0=enp1s0\n");
    machine.write("/etc/network/interfaces", interfaces);
  }

  @Test
  void networkdKeepsItsFileAndItsDhcpIdentity() {
    machine.device("enp1s0").put("mtu", 9000);
    machine.answer(
        "udevadm info --query=property /sys/class/net/enp1s0",
        "ID_NET_NAME_MAC=enx020000000001\nID_NET_NAME_PATH=enp1s0\nID_NET_NAME_SLOT=ens3\n");
    assertThat(enabledPlan())
        .containsSubsequence(
            "version=1",
            "interface=enp1s0",
            "member=enp1s0 02:00:00:00:00:01",
            "manager=networkd",
            "network-file=" + FILE,
            "persistent-name=ssi0 ens3");
    assertThat(configuration()).contains("mac: \"02:00:00:00:00:01\", mtu: 9000, anti-spoof: off");
  }

  @Test
  void netplanBringsStaticAddressesAndVlans() {
    String files = "/run/systemd/network/10-netplan-";
    machine.networkd("enp1s0", files + "lan.network", "[Network]\nVLAN=v20\n");
    machine.write(
        "/etc/systemd/network/10-netplan-lan.network.d/more.conf", "Address=FD00:0::0005/64");
    machine.address("enp1s0", "fd00::5", 64);
    machine.address("enp1s0", "fd01::ff:fe00:1", 64).put("mngtmpaddr", true);
    machine.stack("v20", "vlan", "enp1s0");
    machine.address("v20", "10.20.0.5", 24);
    machine.networkd("v20", files + "v20.network", "[Network]\nAddress=10.20.0.5/24\n");
    assertThat(enabledPlan()).contains("vlan=v20 " + files + "v20.network");
    assertThat(said).anyMatch(line -> line.endsWith("the netplan settings of enp1s0, v20."));
  }

  @Test
  void ifupdownIsReadWithItsIncludedFilesAliasesAndVlans() {
    ifupdown("source interfaces.d/*.cfg\nsource-directory /etc/network/more\n");
    machine.write(
        "/etc/network/interfaces.d/lan.cfg",
        "iface enp1s0 inet dhcp\niface enp1s0:1 inet static\n  address 10.0.0.6/24\n");
    machine.write("/etc/network/more/vlan", "iface enp1s0.20 inet static\n address 10.20.0.5/24");
    machine.address("enp1s0", "10.0.0.6", 24);
    machine.stack("enp1s0.20", "vlan", "enp1s0");
    machine.address("enp1s0.20", "10.20.0.5", 24);
    assertThat(enabledPlan()).contains("manager=ifupdown", "vlan=enp1s0.20");
  }

  @Test
  void aFileThatIncludesItselfEnds() {
    ifupdown("source /etc/network/interfaces\nsource [\niface enp1s0 inet dhcp\n");
    assertThat(enabledPlan()).contains("manager=ifupdown");
  }

  @Test
  void aLeaseWithoutAnEndIsNoManualAddress() {
    machine.device("enp1s0").remove("addr_info");
    machine.address("enp1s0", "10.0.0.5", 24);
    assertThat(enabledPlan()).contains("interface=enp1s0");
  }

  @Test
  void ofSeveralLeasesOnOneLanTheBestDefaultRouteWins() {
    machine.nic("enp2s0", "");
    machine.lease("enp2s0", "10.0.0.6", 50);
    machine.networkd("enp2s0", FILE, "[Network]\nDHCP=yes\n");
    enablement.enable(new Request(List.of(), BondMode.BALANCE_TLB, Driver.AUTO, false));
    assertThat(machine.read(Enablement.PLAN)).contains("interface=enp2s0", "member=enp1s0");
    assertThat(configuration()).contains("mode: balance-tlb", "mac: \"02:00:00:00:00:02\"");
    assertThat(said).contains("enp1s0 gives up 10.0.0.5/24. Connections to it will end.");
  }

  @Test
  void aNicWithoutANodeIsIgnoredEvenIfItHasTheDefaultRoute() {
    machine.nic("enp2s0", "");
    machine.lease("enp2s0", "192.168.0.6", 0);
    machine.withNode.remove("enp2s0");
    assertThat(enabledPlan()).contains("interface=enp1s0").noneMatch(l -> l.contains("enp2s0"));
    assertThat(configuration()).contains("ignore: [\"02:00:00:00:00:02\"]");
  }

  @Test
  void aNodeWhoseFirstAnswersCameTooLateIsFound() {
    machine.lateAnswers = 2;
    assertThat(enabledPlan()).contains("interface=enp1s0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"enp1s0", "02:00:00:00:00:01", "0000:01:00.0", "01:00.0"})
  void aNamedNicNeedsNoNode(String name) {
    machine.withNode.clear();
    enablement.enable(with(Driver.AUTO, name));
    assertThat(configuration()).contains("devices: [\"02:00:00:00:00:01\"]");
  }

  @Test
  void aNicThatIsDownIsRaisedOnlyForTheProbe() {
    machine.nic("enp2s0", "").putArray("flags");
    machine.answer("ip link set dev enp2s0 up", "");
    assertThat(enabledPlan()).contains("member=enp2s0 02:00:00:00:00:02");
    assertThat(machine.commands)
        .containsSubsequence("ip link set dev enp2s0 up", "ip link set dev enp2s0 down", TRIAL);
  }

  @Test
  void aChangedMacMovesToSsi0AndTheDeviceIsKnownByItsPciAddress() {
    machine.device("enp1s0").put("permaddr", "52:54:00:00:00:01");
    assertThat(enabledPlan()).contains("member=enp1s0 52:54:00:00:00:01");
    assertThat(configuration()).contains("[\"0000:01:00.0\"]", "mac: \"02:00:00:00:00:01\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"there is no IOMMU", "the module vfio-pci is not loaded"})
  void withoutVfioTheKernelDrivesUnlessVfioIsDemanded(String obstacle) {
    machine.nics.clear();
    machine.nic("enp1s0", obstacle);
    assertRefused(with(Driver.VFIO), obstacle, "Without --driver vfio");
    assertThat(enabledPlan()).isNotEmpty();
    assertThat(said).anyMatch(line -> line.contains("the kernel's driver, because " + obstacle));
  }

  @Test
  void aDryRunStoresNothing() {
    enablement.enable(new Request(List.of(), BondMode.ACTIVE_BACKUP, Driver.AUTO, true));
    assertThat(machine.file("/etc/braid")).isDirectoryNotContaining("glob:**/guest*");
    assertThat(machine.commands).doesNotContain(TRIAL);
  }

  @Test
  void missingNicsAndNodesAreRefused() {
    assertRefused(with(Driver.AUTO, "eth7"), "--nic eth7", "enp1s0");
    machine.withNode.clear();
    assertRefused("no Braid node answers on enp1s0", "--nic");
    machine.nics.clear();
    assertRefused("no virtio NIC", "guest-config");
  }

  @Test
  void missingPartsOfTheSystemAreRefused() throws IOException {
    machine.uninstall("modprobe tun");
    assertRefused("module tun");
    machine.device("ssi0");
    assertRefused("ssi0 already exists");
    machine.uninstall("ip -json -details address show");
    assertRefused("iproute2");
    Files.delete(machine.file(Enablement.SCRIPT));
    assertRefused("dpkg -i");
    Files.move(machine.file("/run/systemd/system"), machine.file("/run/other"));
    assertRefused("does not run systemd");
  }

  @Test
  void otherNetworkManagersAreRefused() {
    machine.uninstall("systemctl is-active systemd-networkd");
    assertRefused("no supported network manager has configured enp1s0", "netplan");
    machine.answer("systemctl is-active NetworkManager", "active");
    assertRefused("NetworkManager is running", "ifupdown");
  }

  @Test
  void whatWasSetByHandIsRefused() {
    machine.stack("v30", "vlan", "enp1s0");
    assertRefused("v30 is not in the configuration of systemd-networkd");
    machine.address("enp1s0", "10.0.0.50", 24);
    assertRefused("the address 10.0.0.50/24 of enp1s0");
  }

  @Test
  void stackedInterfacesAreRefused() {
    machine.stack("mv0", "macvlan", "enp1s0");
    assertRefused("mv0 on enp1s0 would be lost");
    machine.device("enp1s0").put("master", "br0");
    assertRefused("enp1s0 is a port of br0");
  }

  @Test
  void aSecondMemberWithSettingsOfItsOwnIsRefused() {
    machine.nic("enp2s0", "");
    machine.lease("enp2s0", "10.0.1.6", 200);
    assertRefused("enp2s0 would lose its lease in another subnet, 10.0.1.6/24");
    machine.device("enp2s0").remove("addr_info");
    machine.address("enp2s0", "10.0.0.6", 24);
    assertRefused("enp2s0 would lose its static address 10.0.0.6/24");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iifname \"enp1s0\" drop",
        "oifname \"enp1s0\" masquerade comment \"not ssi0\"",
        "iifname \"en*\" tcp dport 22 accept",
        "elements = { \"lo\", \"enp1s0\" }",
        "iifname enp1s0 accept\ntcp dport 22 drop\niifname ssi0 accept",
        "iifname enp1s0 accept\n}\nchain other {\niifname ssi0 accept",
        "-A INPUT -i enp+ -j DROP",
        "-A INPUT -i enp1s0 -j DROP\n-A INPUT -i ssi0 -j ACCEPT"
      })
  void firewallRulesForTheOldNameAreRefused(String rules) {
    machine.answer(rules.startsWith("-A") ? "iptables-save" : "nft list ruleset", rules);
    assertRefused("a firewall rule", "from enp1s0", "Add the same rule for ssi0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "iif \"enp1s0\" accept;iifname \"ssi0\" accept | hold an index",
        "oif != { lo, enp1s0, ssi0 } drop | hold an index",
        "iif ssi0 accept | hold an index",
        "type filter hook ingress device \"enp1s0\" priority 0 | bound to a device",
        "iifname != enp1s0 drop;iifname != ssi0 drop | both names in one rule",
        "-A INPUT ! -i enp1s0 -j DROP;-A INPUT ! -i ssi0 -j DROP | both names in one rule"
      })
  void firewallRulesThatACopyCannotMendAreRefused(String rules, String remedy) {
    machine.answer("nft list ruleset", rules.replace(';', '\n'));
    assertRefused(remedy, "--transparent");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tc qdisc show dev enp1s0 | qdisc tbf 8001: root refcnt 2 rate 1Mbit",
        "tc filter show dev enp1s0 ingress | filter protocol all pref 1 bpf chain 0",
        "ip link show dev enp1s0 | prog/xdp id 7",
        "ip -details link show | '    vxlan id 5 dev enp1s0 srcport 0 0'",
        "ip -6 rule show | 100: from all oif enp1s0 lookup 100",
        "ip neighbour show dev enp1s0 | 10.0.0.1 lladdr 02:00:00:00:00:09 PERMANENT",
        "ip neighbour show proxy dev enp1s0 | 10.0.0.9 proxy"
      })
  void whatOtherProgramsAttachedToTheNicIsRefused(String command, String line) {
    machine.answer(command, line);
    assertRefused(line.strip(), "--transparent");
  }

  @Test
  void theDefaultQdiscAndAConfiguredOnePass() {
    machine.answer("tc qdisc show dev enp1s0", "qdisc fq_codel 0: root refcnt 2");
    enablement.enable(new Request(List.of(), BondMode.ACTIVE_BACKUP, Driver.AUTO, true));
    machine.answer("tc qdisc show dev enp1s0", "qdisc cake 8001: root refcnt 2");
    machine.write(FILE + ".d/shape.conf", "[CAKE]\nBandwidth=10M\n");
    assertThat(enabledPlan()).isNotEmpty();
  }

  @Test
  void aContainerOnTheNicIsRefused() {
    String links = "nsenter --net=/run/netns/app ip -d -o link";
    machine.write("/run/netns/app", "");
    machine.answer(links, "5: eth0@if1: <UP> \\    link/ether \\    macvlan mode bridge");
    assertRefused("/run/netns/app has an interface on enp1s0");
    machine.answer(links, "5: eth0@if1: <UP> \\    link/ether \\    veth addrgenmode eui64");
    assertThat(enabledPlan()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/opt/routes-enp1s0.sh", "/etc/network/if-up.d/routes", "/etc/rc.local"})
  void aScriptThatNamesTheNicIsRefused(String script) {
    ifupdown("iface enp1s0 inet dhcp\n  post-up /opt/routes-enp1s0.sh\n");
    machine.write(script, "ip route add 10.9.0.0/24 dev enp1s0\n");
    assertRefused(script + " names enp1s0", "--transparent");
    machine.write(script, "# For enp1s0\nip route add 10.9.0.0/24 dev $IFACE\n");
    assertThat(enabledPlan()).isNotEmpty();
  }

  @Test
  void aSysctlSettingMustCoverSsi0() {
    String setting = "net.ipv6.conf.enp1s0.accept_ra=2\n";
    machine.write("/etc/sysctl.d/ra.conf", setting);
    assertRefused("/etc/sysctl.d/ra.conf names enp1s0");
    machine.write("/etc/sysctl.d/ra.conf", setting + setting.replace("enp1s0", "ssi0"));
    assertThat(enabledPlan()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iifname { \"enp1s0\", \"ssi0\" } drop",
        "iifname \"enp1s0\" counter packets 3 bytes 9 drop\niifname \"ssi0\" counter packets 0 bytes 0 drop",
        "iifname \"enp1s01\" drop comment \"unlike enp1s0\"",
        "-A INPUT -i enp1s0 -m comment --comment old -j DROP\n-A INPUT -i ssi0 -j DROP"
      })
  void firewallRulesThatCoverSsi0Pass(String rules) {
    machine.answer("nft list ruleset", rules);
    assertThat(enabledPlan()).isNotEmpty();
  }

  @Test
  void firewallRulesThatLoadAtBootCountToo() {
    machine.answer("systemctl is-enabled nftables", "enabled");
    machine.write("/etc/nftables.conf", "define wan = enp1s0\n");
    assertRefused("/etc/nftables.conf", "define wan = enp1s0");
  }

  @Test
  void aFullDiskLeavesNoFile() throws IOException {
    Files.createSymbolicLink(machine.file(Enablement.CONFIGURATION + ".new"), Path.of("/dev/full"));
    assertRefused("cannot write to /etc/braid", "Make room");
    assertThat(machine.file("/etc/braid")).isDirectoryNotContaining("glob:**/guest*");
  }

  @Test
  void aConfigurationOfTheUserIsNotOverwritten() {
    machine.write(Enablement.CONFIGURATION, "mine");
    assertRefused("guest.yaml exists");
    assertThat(configuration()).isEqualTo("mine");
  }

  @Test
  void aSecondEnableChangesNothing() {
    List<String> plan = enabledPlan();
    assertThat(enabledPlan()).isEqualTo(plan);
    assertThat(said).last().asString().contains("already enabled");
    assertThatThrownBy(() -> enablement.enable(with(Driver.KERNEL)))
        .hasMessageContaining("'braid guest disable' first");
    machine.uninstall("systemctl is-active braid-guest");
    assertThatThrownBy(() -> enablement.enable(Request.DEFAULT))
        .hasMessageContaining("systemctl start braid-guest");
  }

  @Test
  void anEnableDuringAnotherIsRefused() {
    machine.on(
        "modprobe vfio-pci",
        () -> {
          assertRefused("under way");
          return new GuestMachine.Outcome(0, "");
        });
    enablement.enable(new Request(List.of(), BondMode.ACTIVE_BACKUP, Driver.AUTO, true));
    assertThat(machine.commands).containsOnlyOnce("modprobe vfio-pci");
    machine.answer("systemctl show --value -p ActiveState braid-guest-trial", "activating\n");
    assertRefused("under way");
  }

  @Test
  void aFailedTrialSaysWhatWasMissing() {
    machine.uninstall(TRIAL);
    machine.write(Enablement.MISSING, "the address 10.0.0.5/24\n");
    assertThatThrownBy(() -> enablement.enable(Request.DEFAULT))
        .hasMessageContainingAll("did not get the address 10.0.0.5/24", "were restored");
  }

  @Test
  void aTrialThatTimesOutSaysSo() {
    String result = "systemctl show --value -p Result braid-guest-trial";
    machine.uninstall(TRIAL);
    machine.answer(result, "timeout");
    assertThatThrownBy(() -> enablement.enable(Request.DEFAULT))
        .hasMessageContainingAll("was not ready within 120 s", "were restored");
    assertThat(machine.commands)
        .containsSubsequence(result, "systemctl reset-failed braid-guest-trial");
  }

  @Test
  void disableRunsTheScriptOnlyAfterAnEnable() {
    String script = Enablement.SCRIPT + " disable";
    machine.answer(script, "");
    enablement.disable();
    assertThat(machine.commands).doesNotContain(script);
    enablement.enable(Request.DEFAULT);
    enablement.disable();
    assertThat(machine.commands).containsOnlyOnce(script);
  }
}
