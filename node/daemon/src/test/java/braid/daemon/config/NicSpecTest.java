package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The kinds of a NIC, and the interfaces that each uses and makes.
class NicSpecTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "a0=tap:brd-a0                         | TAP     | brd-a0 | brd-a0   | brd-a0",
        "a0=tap=brd-a0                         | TAP     | brd-a0 | brd-a0   | brd-a0",
        "a0=brd-a0                             | TAP     | brd-a0 | brd-a0   | brd-a0",
        "a0=tap:t0,bridge=br0,uplink=eth0      | TAP     | t0     | t0       | eth0",
        "a0=packet:eth0                        | PACKET  | eth0   | -        | eth0",
        "a0=packet=eth0,mtu=9000               | PACKET  | eth0   | -        | eth0",
        "a0=macvtap:eth0,speed=1000            | MACVTAP | eth0   | brd-eth0 | eth0",
        "a0=xdp:eth0                           | XDP     | eth0   | -        | eth0",
        "a0=vfio:0000:03:00.1                  | VFIO    | 0000:03:00.1 | -  | 0000:03:00.1",
        "a0=vfio:03:0A.0,mtu=1500              | VFIO    | 0000:03:0a.0 | -  | 0000:03:0a.0",
      })
  void anOptionNamesTheKindAndTheInterface(
      String option, NicSpec.Kind kind, String interfaceName, String made, String watched) {
    NicSpec nic = NicSpec.option(option);
    assertThat(nic.kind()).isEqualTo(kind);
    assertThat(nic.interfaceName()).isEqualTo(interfaceName);
    assertThat(nic.made()).isEqualTo(made);
    assertThat(nic.watched()).isEqualTo(watched);
  }

  @ParameterizedTest
  @ValueSource(strings = {"eth0", "03:00", "0000:03:20.0", "0000:03:00.8", "x:03:00.0"})
  void aPciFunctionIsNamedByItsAddress(String address) {
    assertThatThrownBy(() -> NicSpec.option("a0=vfio:" + address))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("'vfio' of nic a0 is '" + address + "'")
        .hasMessageContaining("lspci -D");
  }

  @Test
  void beaconsAreOnAndTheNetworkHasNoNameUnlessTold() {
    NicSpec plain = NicSpec.option("a0=packet:eth0");
    assertThat(plain.beacons()).isTrue();
    assertThat(plain.network()).isEmpty();
    NicSpec told = NicSpec.option("a0=packet:eth0,network=office,beacons=off").onInterface("eth1");
    assertThat(told.beacons()).isFalse();
    assertThat(told.network()).isEqualTo("office");
    assertThatThrownBy(() -> NicSpec.option("a0=packet:eth0,network=a/b"))
        .hasMessageContaining("not a valid name");
  }

  @Test
  void aMacvtapOnAnInterfaceWithALongNameHasANameThatLinuxTakes() {
    String one = String.valueOf(NicSpec.option("a0=macvtap:enp130s0f1np1").made());
    String other = String.valueOf(NicSpec.option("a0=macvtap:enp130s0f1np0").made());
    assertThat(one).startsWith("brd-").hasSizeLessThanOrEqualTo(15).isNotEqualTo(other);
  }
}
