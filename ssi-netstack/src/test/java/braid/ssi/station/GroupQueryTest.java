package braid.ssi.station;

import static braid.ssi.station.StationLab.CONFIG;
import static braid.ssi.station.StationLab.MS;
import static braid.ssi.station.StationLab.SECOND;
import static braid.ssi.station.StationLab.tagged;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.ssi.bond.Bond;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.Pools;
import braid.ssi.vswitch.SwitchPortConfig;
import braid.ssi.wire.LocalAddresses;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// After a failover the stations that listen to multicast groups are asked to report them again.
class GroupQueryTest {
  private static final long A = 0x5254_0000_000aL;
  private static final String IGMP =
      "01005e000016 52540000000a 0800 46c00028 00004000 01020000 0a000002 e0000016 94040000";
  private static final byte[] IGMP_V3 = hex(IGMP + "22000000 00000001 04000000 ef010101");
  private static final byte[] IGMP_V2 = hex(IGMP + "16000000 ef010101");
  private static final byte[] MLD =
      hex(
          "333300000016 52540000000a 86dd 60000000 00240001 fe800000000000000000000000000002"
              + "ff020000000000000000000000000016 3a00050200000100"
              + "8f000000 00000001 04000000 ff020000000000000000000000001234");

  @RegisterExtension final Pools pools = new Pools();
  private final StationLab lab = new StationLab(pools, CONFIG);

  @AfterEach
  void close() {
    lab.close();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  /// The Internet checksum's sum; all ones when the checksum among the bytes is right.
  private static int sum(byte[] frame, int from, int to, int start) {
    int sum = start;
    for (int at = from; at < to; at += 2) {
      sum += ByteBuffer.wrap(frame).getShort(at) & 0xffff;
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return sum;
  }

  @Test
  void onlyListenersAreQueriedAndNoQueryReachesTheLan() {
    Port listener = lab.guest("listener", A);
    Port other = lab.guest("other", A + 1);
    lab.send(listener, IGMP_V3);
    lab.send(listener, MLD);
    lab.failOver();

    List<byte[]> queries = lab.received(listener);
    assertThat(queries).hasSize(2);
    byte[] igmp = queries.getFirst();
    assertThat(HexFormat.of().formatHex(igmp))
        .matches(
            "01005e000001.{12}0800 46c00024 00000000 0102.... 00000000 e0000001 94040000 1100.... 00000000 0a7d0*"
                .replace(" ", ""));
    assertThat(sum(igmp, 14, 38, 0)).isEqualTo(0xffff);
    assertThat(sum(igmp, 38, 50, 0)).isEqualTo(0xffff);
    byte[] mld = queries.getLast();
    assertThat(mld).hasSize(90);
    assertThat(mld[62] & 0xff).isEqualTo(130);
    assertThat(sum(mld, 62, 90, sum(mld, 22, 54, 28 + 58))).isEqualTo(0xffff);

    lab.pass(SECOND);
    assertThat(lab.received(other)).isEmpty();
    assertThat(lab.sent).allMatch(StationLab.Sent::rarp);
  }

  @Test
  void aVersion2HostGetsTimeForItsAnswer() {
    Port guest = lab.guest("vm", A);
    lab.send(guest, IGMP_V2);
    lab.failOver();
    assertThat(lab.received(guest)).singleElement().matches(query -> query[39] == 1);
  }

  @Test
  void aQueryIsTaggedAsTheReportWas() {
    Port trunk = lab.guest("trunk");
    Port access = lab.hub.attach("access", SwitchPortConfig.guest().vlan(5));
    lab.send(trunk, tagged(7, IGMP_V3));
    lab.send(access, IGMP_V3);
    lab.failOver();
    assertThat(lab.received(trunk)).extracting(StationLab::vlan).containsExactly(7);
    assertThat(lab.received(access)).extracting(StationLab::vlan).containsExactly(0);
  }

  @Test
  void anyNumberOfGroupsCostsOneQueryARoundEvenAfterTheStationHasAged() {
    Port guest = lab.guest("vm");
    for (int group = 0; group < 10_000; group++) {
      lab.send(guest, ByteBuffer.wrap(IGMP_V3.clone()).putInt(50, 0xef00_0000 + group).array());
    }
    lab.pass(600 * SECOND);
    lab.failOver();
    lab.pass(SECOND);
    assertThat(lab.received(guest)).hasSize(3);
  }

  @Test
  void aRestoredPortIsQueriedAndSoIsOneOfWhichNothingWasSaved() {
    lab.send(lab.guest("old"), tagged(7, MLD));
    Port restored = lab.guest("restored");
    lab.hub.restoreStations("restored", lab.hub.saveStations("old"));
    lab.pass(MS);
    assertThat(lab.received(restored)).extracting(StationLab::vlan).containsExactly(7);
  }

  @Test
  void reportsCutAnywhereDoNoHarm() {
    Port guest = lab.guest("vm", A);
    lab.sent.clear();
    for (int length = 14; length < 63; length++) {
      lab.send(guest, Arrays.copyOf(MLD, length));
      lab.send(guest, Arrays.copyOf(IGMP_V3, Math.min(length, 33)));
    }
    assertThat(lab.sent).hasSize(2 * 49);
    lab.failOver();
    assertThat(lab.received(guest)).isEmpty();
  }

  @Test
  void aBondInsideAGuestQueriesItsHost() {
    Bond bond = new Bond("ssi0", LocalAddresses.of(A), CONFIG, pools.control, lab.clock, _ -> {});
    List<PipePort> members = List.of(new PipePort("a", "x", 16), new PipePort("b", "y", 16));
    for (PipePort member : members) {
      member.carrier(LinkState.UP);
      bond.add(member, new MemberConfig(member.name(), A + 1 + members.indexOf(member), 0, 0));
    }
    Frame[] frames = new Frame[8];
    assertThat(bond.receive(frames, frames.length)).isZero();
    bond.send(new Frame[] {pools.frame(IGMP_V3), pools.frame(tagged(7, MLD))}, 2);
    members.getFirst().carrier(LinkState.DOWN);
    int count = bond.receive(frames, frames.length);
    assertThat(Arrays.copyOf(frames, count))
        .extracting(frame -> StationLab.type(frame.toBytes()))
        .containsExactly(Ethernet.TYPE_IPV4, Ethernet.TYPE_IPV6);
    Frame.release(frames, 0, count);
    bond.close();
    members.forEach(PipePort::drain);
  }
}
