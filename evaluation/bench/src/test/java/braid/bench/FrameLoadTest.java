package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.offload.Checksum;
import braid.port.wire.VlanTag;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FrameLoadTest {
  private final Frame frame =
      Objects.requireNonNull(new FramePool(Arena.ofAuto().allocate(4096, 64), 2048, 0).take());

  private void write(FrameLoad.Pattern pattern) {
    frame.write(Arrays.copyOf(pattern.head(), pattern.length()));
  }

  @ParameterizedTest
  @EnumSource(names = {"IPV4", "IPV6", "VLAN"})
  void tenThousandFlowsOfValidPacketsComeFrom250Addresses(SwitchTraffic traffic) {
    boolean v6 = traffic == SwitchTraffic.IPV6;
    Set<Long> macs = new HashSet<>();
    Set<Integer> sources = new HashSet<>();
    Set<List<Integer>> flows = new HashSet<>();
    for (FrameLoad.Pattern pattern :
        new FrameLoad(List.of(64, 256, 1500), 10_000, traffic).patterns(1)) {
      write(pattern);
      int ip = VlanTag.payload(frame);
      int udp = ip + (v6 ? 40 : 20);
      assertThat(ip).isEqualTo(traffic == SwitchTraffic.VLAN ? 18 : 14);
      assertThat(frame.u16(ip - 2)).isEqualTo(v6 ? Ethernet.TYPE_IPV6 : Ethernet.TYPE_IPV4);
      assertThat(v6 ? udp + frame.u16(ip + 4) : ip + frame.u16(ip + 2)).isEqualTo(frame.length());
      assertThat(udp + frame.u16(udp + 4)).isEqualTo(frame.length());
      assertThat(v6 || Checksum.fold(Checksum.sum(frame.head() + ip, 20)) == 0xffff).isTrue();
      assertThat(frame.mac(Ethernet.DESTINATION)).isEqualTo(Testpmd.address(0));
      int source = frame.i32(ip + (v6 ? 20 : 12));
      macs.add(frame.mac(Ethernet.SOURCE));
      sources.add(source);
      flows.add(List.of(source, frame.u16(udp)));
    }

    assertThat(macs).hasSize(250).contains(Testpmd.address(1)).doesNotContain(Testpmd.address(0));
    assertThat(sources).hasSize(250);
    assertThat(flows).hasSize(10_000);
  }

  @Test
  void theFramesUnderWayHaveTheProportionsOfTheMixture() {
    List<FrameLoad.Pattern> patterns =
        new FrameLoad(List.of(64, 64, 1500), 1, SwitchTraffic.IPV4).patterns(0);

    assertThat(patterns).hasSize(Generator.FRAMES);
    assertThat(patterns).filteredOn(it -> it.length() == 1500).hasSize(Generator.FRAMES / 3);
  }

  @Test
  void theBondsEchoSwapsOnlyTheAddresses() {
    frame.write(HexFormat.of().parseHex("f1f2f3f4f5f6a1a2a3a4a5a60800"));

    EchoDriver.SwappingEcho.swapAddresses(frame);

    assertThat(frame.toBytes()).asHexString().isEqualTo("A1A2A3A4A5A6F1F2F3F4F5F60800");
  }
}
