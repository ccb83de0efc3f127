package braid.ssi.announce;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The expected frames were decoded by tshark, which found their checksums right.
class ProxyReportTest {
  @ParameterizedTest
  @CsvSource({
    "239.129.2.3, , 01005e010203020000000001080046c00020000040000102f29300000000ef810203940400001600f87aef8102030000000000000000000000000000",
    "232.1.2.3, 10.0.0.9, 01005e000016020000000001080046c0002c00004000010203f600000000e0000016940400002200e8ef0000000101000001e80102030a0000090000",
    "ff02::1:ff80:1234, , 3333ff80123402000000000186dd6000000000200001fe800000000000000000020000000001ff0200000000000000000001ff8012343a0005020000010083005ab900000000ff0200000000000000000001ff801234",
    "ff3e::8000:1, 2001:db8::9, 33330000001602000000000186dd6000000000340001fe800000000000000000020000000001ff0200000000000000000000000000163a000502000001008f00c2f90000000101000001ff3e000000000000000000008000000120010db8000000000000000000000009"
  })
  void aReportNamesItsGroupAndItsSource(String group, String source, String expected) {
    try (Arena arena = Arena.ofConfined()) {
      Frame frame = new FramePool(arena.allocate(FramePool.bytesFor(1, 256), 64), 256, 0).take();

      ProxyReport.write(
          frame,
          0x0200_0000_0001L,
          InetAddress.ofLiteral(group),
          source == null ? null : InetAddress.ofLiteral(source));

      assertThat(HexFormat.of().formatHex(frame.toBytes())).isEqualTo(expected);
      frame.release();
    }
  }
}
