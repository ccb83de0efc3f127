package braid.kernel.bpf;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the programs in an interpreter of the few instructions that they use.
class StationProgramsTest {
  /// A netlink dump of a filter must fit into 32 KiB, or `tc filter show` fails.
  private static final int INSTRUCTIONS_MAX = 3900;

  private static final long OTHER = 0x0200_0000_0001L;

  private final Random random = new Random(1);

  private List<Station> stations(int count) {
    return Stream.generate(() -> new Station(random.nextLong() & 0xfeff_ffff_ffffL, 7))
        .limit(count)
        .toList();
  }

  private static boolean selects(List<Long> program, long source, long destination, int vlan) {
    ByteBuffer frame = ByteBuffer.allocate(16);
    frame.putLong(0, destination << 16).putLong(6, source << 16);
    int a = 0;
    int x = 0;
    for (int at = 0; ; at++) {
      long code = program.get(at);
      int k = (int) (code >>> 32);
      int ifTrue = (int) (code >>> 16) & 0xff;
      int ifFalse = (int) (code >>> 24) & 0xff;
      switch ((int) code & 0xffff) {
        case 0x20 -> a = k < 0 ? 0xa000 | vlan : frame.getInt(k);
        case 0x28 -> a = frame.getChar(k);
        case 0x30 -> a = frame.get(k) & 0xff;
        case 0x64 -> a <<= k;
        case 0x54 -> a &= k;
        case 0x4c -> a |= x;
        case 0x07 -> x = a;
        case 0x87 -> a = x;
        case 0x05 -> at += k;
        case 0x15 -> at += a == k ? ifTrue : ifFalse;
        case 0x25 -> at += Integer.compareUnsigned(a, k) > 0 ? ifTrue : ifFalse;
        case 0x45 -> at += (a & k) != 0 ? ifTrue : ifFalse;
        case 0x06 -> {
          return k != 0;
        }
        default -> throw new AssertionError("unknown instruction at " + at);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 16, 17, 1100, BridgeBypass.STATIONS_MAX})
  void unicastForEachStationIsSelected(int count) {
    List<Station> stations = stations(count);
    List<Long> program = StationPrograms.to(stations);

    assertThat(program).hasSizeLessThan(INSTRUCTIONS_MAX);
    for (Station station : stations) {
      assertThat(selects(program, OTHER, station.mac(), 0)).isTrue();
      assertThat(selects(program, OTHER, station.mac() | 1L << 40, 0)).isFalse();
    }
    assertThat(stations(100)).noneMatch(other -> selects(program, OTHER, other.mac(), 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 17, BridgeBypass.DIRECT_MAX})
  void aPairMustMatchInEveryBitAndInItsVlan(int count) {
    List<Station> sources = stations(count);
    List<Station> destinations = stations(count);
    List<Long> program = StationPrograms.between(sources, destinations);

    assertThat(program).hasSizeLessThan(INSTRUCTIONS_MAX);
    for (int i = 0; i < count; i++) {
      long from = sources.get(i).mac();
      long to = destinations.get(count - 1 - i).mac();
      assertThat(selects(program, from, to, 7)).isTrue();
      assertThat(selects(program, from, to, 8)).isFalse();
      assertThat(selects(program, to, from, 7)).isFalse();
      assertThat(selects(program, from ^ 1L << (i % 48), to, 7)).isFalse();
      assertThat(selects(program, from, to ^ 1L << (i % 48), 7)).isFalse();
    }
  }

  @Test
  void oneAddressMayBeInManyVlans() {
    List<Station> router =
        IntStream.range(0, 256).mapToObj(i -> new Station(OTHER, 2 * i)).toList();
    List<Long> program = StationPrograms.between(router, router);

    for (int vlan = 0; vlan < 512; vlan++) {
      assertThat(selects(program, OTHER, OTHER, vlan)).isEqualTo(vlan % 2 == 0);
    }
    assertThat(selects(StationPrograms.to(router), 0, OTHER, 0)).isTrue();
  }
}
