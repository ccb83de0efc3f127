package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each unambiguous way to write something means what the documented way does, in a file and in an
/// option; the others are refused with their cause.
class ValueParserTest {
  private static final String NICS = "node: a;nics: {left: {tap: l}, right: {tap: r}};";
  private static final String BOND = "bonds: {b: {members: [left, right]}};";
  private static final String GUEST = "guests: {vm1: {socket: /s, bond: b}};";

  @TempDir private Path dir;

  private NodeConfig read(String text) throws IOException {
    return NodeYaml.read(Files.writeString(dir.resolve("braid.yaml"), text.replace(';', '\n')));
  }

  /// The keys of an option, one on each line of a file.
  private static String block(String keys) {
    return ";    " + keys.replace("=", ": ").replaceAll(",(?=[\\w-]+: )", ";    ") + ";";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mode=Active-Backup | mode=active-backup",
        "mode=active_backup | mode=active-backup",
        "mode=BALANCE_RR | mode=balance-rr",
        "mode=0 | mode=balance-rr",
        "mode=1 | mode=active-backup",
        "mode=2,hash=1 | mode=balance-xor,hash=layer3+4",
        "mode=2,hash=Layer2 + 3 | mode=balance-xor,hash=layer2+3",
        "mode=3 | mode=broadcast",
        "mode=4,lacp_rate=0,ad_select=2 | mode=802.3ad,lacp-rate=slow,ad-select=count",
        "mode=LACP,lacp-rate=1 | mode=802.3ad,lacp-rate=fast",
        "mode=5 | mode=balance-tlb",
        "mode=6 | mode=balance-alb",
        "Reselect=2 | reselect=failure",
        "lag=TRUE | lag=on",
        "lag=Yes | lag=on",
        "lag=1 | lag=on",
        "lag=Disabled | lag=off",
        "hold=700 ms | hold=700ms",
        "hold=.7S | hold=700ms",
        "hold=2 seconds | hold=2s",
        "hold=1min | hold=60s",
        "hold=1h | hold=3600s",
        "hold=700 \u00b5s | hold=700us",
        "ccm=10 ms | ccm=10ms",
        "monitors=Carrier, CCM | monitors=carrier+ccm",
        "mode=flowlet,local-full=70 % | mode=flowlet,local-full=70",
        "mode=4,lacp-system-priority=0x8000 | mode=802.3ad,lacp-system-priority=32768",
        "mode=4,lacp-system-priority=1_000 | mode=802.3ad,lacp-system-priority=1000",
        "announce_count=2.0 | announce-count=2",
        "arp-target=10.0.0.1, 10.0.0.2 | arp-target=10.0.0.1+10.0.0.2",
        "priorities=left:5, right:7 | priorities=left:5+right:7",
      })
  void ofABond(String typed, String documented) throws IOException {
    BondSpec meant = BondSpec.option("b=left+right," + documented);
    assertThat(BondSpec.option("b=left+right," + typed)).isEqualTo(meant);
    assertThat(read(NICS + GUEST + "bonds:;  b:" + block("members=left+right," + typed)).bonds())
        .containsExactly(meant);
    assertThat(bondSet(typed)).isEqualTo(meant);
  }

  /// A bond after `braid bond set` with the keys of an option.
  private static BondSpec bondSet(String keys) {
    return BondSpec.option("b=left+right")
        .with(
            Stream.of(keys.split(",(?=[\\w-]+=)", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mac=52-54-00-AB-00-01 | mac=52:54:00:ab:00:01",
        "mac=5254.00ab.0001 | mac=52:54:00:ab:00:01",
        "MAC=525400AB0001 | mac=52:54:00:ab:00:01",
        "mac=52:54:0:ab:0:1 | mac=52:54:00:ab:00:01",
        "mac=020000000001,allow=020000000002, 020000000003"
            + " | mac=02:00:00:00:00:01,allow=02:00:00:00:00:02+02:00:00:00:00:03",
        "rate=1G | rate=1000",
        "rate=2.5 Gbit/s | rate=2500",
        "rate=100Mbps | rate=100",
        "rate=100mbit | rate=100",
        "rate=8000k | rate=8",
        "anti_spoof=FALSE | anti-spoof=off",
        "drop=5% | drop=5",
      })
  void ofAGuest(String typed, String documented) throws IOException {
    GuestSpec meant = GuestSpec.option("vm1=/s,bond=b," + documented);
    assertThat(GuestSpec.option("vm1=/s, bond = b, " + typed)).isEqualTo(meant);
    assertThat(read(NICS + BOND + "guests:;  vm1:" + block("socket=/s,bond=b," + typed)).guests())
        .containsExactly(meant);
  }

  @Test
  void ofANic() {
    assertThat(NicSpec.option("a0=TAP:t,speed=10G"))
        .isEqualTo(NicSpec.option("a0=tap:t,speed=10000"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"left, right", "left,right", "left right", "left + right"})
  void ofAList(String members) throws IOException {
    BondSpec meant = BondSpec.option("b=left+right,primary=left");
    assertThat(BondSpec.option("b=" + members + ",primary=left")).isEqualTo(meant);
    String flow = "bonds: {b: {members: " + members + ", primary: left}}";
    String block = "bonds:;  b:;    members: " + members + ";    primary: left";
    assertThat(read(NICS + GUEST + flow).bonds()).containsExactly(meant);
    assertThat(read(NICS + GUEST + block).bonds()).containsExactly(meant);
  }

  @Test
  void ofAChangeOfARunningBond() {
    BondSpec xor = BondSpec.option("b=left+right,mode=balance-xor,hash=layer3+4,hold=2s");
    assertThatThrownBy(() -> bondSet("arp_ip_target=10.0.0.1"))
        .hasMessageContaining("'arp-target'");
    assertThatThrownBy(() -> bondSet("hold=500\u00a0ms")).hasMessageContaining("no-break space");
    assertThat(xor.with(Map.of("Mode", "1", "HOLD", "")))
        .isEqualTo(BondSpec.option("b=left+right"));
  }

  @Test
  void ofTheTopLevel() throws IOException {
    assertThat(read(NICS.replace("nics", "NICs") + BOND + GUEST + "Spin: 1 ms;metrics:"))
        .isEqualTo(read(NICS + BOND + GUEST + "spin: 1000"));
  }

  @Test
  void aFileMayBeUtf16() throws IOException {
    byte[] bytes =
        ("\ufeff" + NICS + BOND + GUEST).replace(";", "\r\n").getBytes(StandardCharsets.UTF_16LE);
    assertThat(NodeYaml.read(Files.write(dir.resolve("windows.yaml"), bytes)))
        .isEqualTo(read(NICS + BOND + GUEST));
  }

  @Test
  void mergeKeysFillInWhatIsNotGiven() throws IOException {
    StringBuilder text = new StringBuilder(NICS + BOND);
    text.append("x-slow: &slow {rate: 10, vlan: 3};defaults: &usual {bond: b, vlan: 7};guests:;");
    for (int i = 0; i < 200; i++) {
      text.append("  vm%1$d: {socket: /s%1$d, Rate: 20, <<: [*usual, *slow]};".formatted(i));
    }
    assertThat(read(text.toString()).guests())
        .hasSize(200)
        .contains(GuestSpec.option("vm199=/s199,bond=b,vlan=7,rate=20"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "arp_ip_target=10.0.0.1 | Braid's key for that is 'arp-target'",
        "xmit_hash_policy=layer2 | Braid's key for that is 'hash'",
        "bond-updelay=200 | Braid's key for that is 'hold'",
        "miimon=100 | Leave it out",
        "mode=7 | Choose one of active-backup",
        "hold=1,5s | 5s'",
        "hold=999999999h | Give 0 to 3600s",
        "hold=1s,Hold=2s | is given twice",
        "announce-count=2.5 | Give a whole number",
        "hold=500\u00a0ms | no-break space (U+00A0)",
        "primary=left\u200b | invisible character (U+200B)",
      })
  void whatABondCannotMean(String typed, String message) {
    assertThatThrownBy(() -> BondSpec.option("b=left+right," + typed))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
    assertThatThrownBy(() -> read(NICS + GUEST + "bonds:;  b:" + block("members=left," + typed)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  /// Bytes or bits, a fraction of a megabit, and a thousand or one.
  @ParameterizedTest
  @ValueSource(strings = {"1GB", "10 MB/s", "10MBps", "500k", "1.000"})
  void aRateThatIsNotClearIsRefused(String rate) {
    assertThatThrownBy(() -> GuestSpec.option("vm1=/s,bond=b,rate=" + rate))
        .hasMessageContaining("in Mbit/s");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "guests:;\u00a0\u00a0vm1: {socket: /s, bond: b} | :5: this line has a no-break space",
        "guests:;  vm1:\u00a0{socket: /s, bond: b} | :5: this line has a no-break space",
        "# a\u00a0b;guests: {vm1: {socket: /s, bond: c}} | unknown bond 'c'",
        "guests: {vm1: &a {<<: *a}} | merges itself",
        "guests: {vm1: {<<: b}} | should be a mapping",
        "geusts: &unused {vm1: {socket: /s, bond: b}} | Did you mean 'guests'?",
        "guests: {vm1: {socket: /s, bond: b, allow: 020000000002, mac: }} | 'mac' of guest vm1 is",
      })
  void whatAFileCannotMean(String guests, String message) {
    assertThatThrownBy(() -> read(NICS + BOND + guests))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }
}
