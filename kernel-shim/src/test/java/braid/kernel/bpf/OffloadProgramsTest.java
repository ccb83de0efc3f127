package braid.kernel.bpf;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.jextract.Sys;
import braid.kernel.net.PacketSocket;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import braid.port.Ethernet;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The kernel runs each program as the filter of a socket pair.
class OffloadProgramsTest {
  private static final long GUEST = 0x5254_0000_0001L;
  private static final long ROUTER = 0x0200_0000_0003L;
  private static final long LOCAL = 0x5254_0000_0002L;
  private static final List<Station> OWN = List.of(new Station(GUEST, 0));
  private static final int FRAME_BYTES = 60;

  private final Arena arena = Arena.ofConfined();
  private final List<PacketSocket> pair = PacketSocket.pair("test");

  @AfterEach
  void close() {
    pair.forEach(PacketSocket::close);
    arena.close();
  }

  private void attach(List<Long> program) {
    MemorySegment filter =
        HostUnicastFilter.program(arena, program.stream().mapToLong(Long::longValue).toArray());
    int size = (int) filter.byteSize();
    Fd fd = pair.getLast().fd();
    assertThat(
            LinuxSocket.setsockopt(
                fd, Sys.SOL_SOCKET(), HostUnicastFilter.ATTACH, filter.address(), size))
        .isZero();
  }

  private boolean selects(long destination, long source, int type, int nextHeader) {
    MemorySegment frame = arena.allocate(FRAME_BYTES);
    ByteBuffer bytes = frame.asByteBuffer();
    bytes.putLong(0, destination << 16).putLong(6, source << 16).putShort(12, (short) type);
    bytes.put(20, (byte) nextHeader);
    assertThat(Linux.write(pair.getFirst().fd(), frame.address(), FRAME_BYTES)).isPositive();
    return Linux.read(pair.getLast().fd(), frame.address(), FRAME_BYTES) > 0;
  }

  private boolean selects(long destination, long source) {
    return selects(destination, source, Ethernet.TYPE_IPV4, 0);
  }

  @ParameterizedTest
  @CsvSource({
    "0x0800, 0, true",
    "0x86dd, 6, true",
    "0x86dd, 17, true",
    "0x86dd, 58, false",
    "0x86dd, 0, false",
    "0x86dd, 44, false",
    "0x0806, 6, false",
    "0x8100, 6, false",
    "0x88a8, 6, false",
    "0x88b5, 6, false"
  })
  void onlySimpleFramesAreSelectedAndTheSocketDropsExactlyThose(
      int type, int nextHeader, boolean simple) {
    attach(OffloadPrograms.from(OWN, List.of(LOCAL)));
    assertThat(selects(ROUTER, GUEST, type, nextHeader)).isEqualTo(simple);
    attach(OffloadPrograms.to(OWN, List.of()));
    assertThat(selects(GUEST, ROUTER, type, nextHeader)).isEqualTo(simple);

    List<Long> socket = new ArrayList<>(OffloadPrograms.dropTo(OWN));
    socket.addAll(StationPrograms.all());
    attach(socket);
    assertThat(selects(GUEST, ROUTER, type, nextHeader)).isEqualTo(!simple);
    assertThat(selects(LOCAL, ROUTER, type, nextHeader)).isTrue();
  }

  @Test
  void aGuestSendsOnlyFromItsStationsAndOnlyToTheLan() {
    attach(OffloadPrograms.from(OWN, List.of(LOCAL)));
    assertThat(selects(ROUTER, LOCAL)).isFalse();
    assertThat(selects(ROUTER, GUEST ^ 4L << 40)).as("other high bits").isFalse();
    assertThat(selects(LOCAL, GUEST)).isFalse();
    assertThat(selects(Ethernet.BROADCAST, GUEST)).isFalse();

    attach(OffloadPrograms.from(List.of(new Station(GUEST, 20)), List.of()));
    assertThat(selects(ROUTER, GUEST)).as("another VLAN").isFalse();
    attach(OffloadPrograms.from(List.of(), List.of()));
    assertThat(selects(ROUTER, GUEST)).isFalse();
  }

  @Test
  void theLongestProgramFitsAndManyAddressesAreAllFound() {
    SplittableRandom random = new SplittableRandom(1);
    List<Long> macs = random.longs(2048 + 64, 0, 1L << 40).boxed().toList();
    List<Station> own = macs.stream().limit(64).map(mac -> new Station(mac, 0)).toList();
    assertThat(OffloadPrograms.from(own, macs.subList(0, 2048))).hasSizeLessThan(4096);

    // A socket has less memory for its filter than tc.
    List<Long> local = macs.subList(64, 364);
    attach(OffloadPrograms.from(own, local));
    assertThat(own).allMatch(station -> selects(ROUTER, station.mac()));
    assertThat(local).noneMatch(mac -> selects(mac, macs.getFirst()));
  }
}
