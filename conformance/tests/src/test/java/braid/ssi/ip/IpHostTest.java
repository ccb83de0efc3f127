package braid.ssi.ip;

import static braid.ssi.ip.IpFrames.*;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What [IpHostOracleTest] cannot ask Linux: times, limits and counters.
class IpHostTest {
  private static final String OTHER = "020000000009";

  private final IpLab lab = new IpLab();

  /// The destination and the type of each frame.
  private static List<String> heads(List<byte[]> frames) {
    HexFormat hex = HexFormat.of();
    return frames.stream()
        .map(it -> hex.formatHex(it, 0, 6) + " " + hex.formatHex(it, 12, 14))
        .toList();
  }

  private List<String> pingFrom(String address) {
    boolean v6 = address.contains(":");
    return heads(lab.exchange(v6 ? ip(address, V6, 58, PING6) : ip(address, V4, 1, PING4)));
  }

  @Test
  void anAnswerWaitsForItsNeighbourInBothVersions() {
    assertThat(pingFrom("10.77.0.9")).containsExactly(ALL + " 0806");
    assertThat(pingFrom("10.77.0.9")).isEmpty();
    assertThat(pingFrom("fd77::9")).containsExactly("3333ff000009 86dd");

    assertThat(heads(lab.exchange(arp(2, OTHER, "10.77.0.9", V4))))
        .containsExactly(OTHER + " 0800", OTHER + " 0800");
    byte[] advertisement =
        ip("fd77::9", V6, 58, "8800 0000 60000000" + hex("fd77::9") + "0201" + OTHER);
    assertThat(heads(lab.exchange(advertisement))).containsExactly(OTHER + " 86dd");
    assertThat(lab.host.deadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aSilentNeighbourIsAskedThreeTimesAndItsPacketIsCounted() {
    pingFrom("10.77.0.9");

    assertThat(IntStream.range(0, 500).map(_ -> lab.after(20).size()).sum()).isEqualTo(2);
    assertThat(lab.count("tx_drop_ip_unresolved")).isEqualTo(1);
    assertThat(lab.pool.balanced()).isTrue();
  }

  @Test
  void aNeighbourThatHasChangedItsAddressSilentlyIsFoundAgain() {
    lab.after(30_000);
    for (int i = 0; i < 3; i++) {
      assertThat(pingFrom(PEER4)).containsExactly(PEER + " 0806", PEER + " 0800");
      lab.after(1000);
    }

    assertThat(pingFrom(PEER4)).containsExactly(ALL + " 0806");
    assertThat(heads(lab.exchange(arp(2, OTHER, PEER4, V4)))).containsExactly(OTHER + " 0800");
  }

  @Test
  void aFloodOfSourcesKeepsNoNeighbourFromItsAnswers() {
    for (int i = 1; i <= 20_000; i++) {
      assertThat(pingFrom("fd77::1:%x".formatted(i))).hasSize(1);
      assertThat(lab.pool.available()).isGreaterThanOrEqualTo(lab.pool.size() / 2);
      if (i % 100 == 0) {
        assertThat(pingFrom(PEER6)).containsExactly(PEER + " 86dd");
      }
    }

    pingFrom("10.77.0.9");
    assertThat(heads(lab.exchange(arp(2, OTHER, "10.77.0.9", V4))))
        .containsExactly(OTHER + " 0800");
  }

  @Test
  void errorsAreLimitedToAThousandASecond() {
    byte[] closed = ip(PEER4, V4, 17, CLOSED);

    assertThat(IntStream.range(0, 200).map(_ -> lab.exchange(closed).size()).sum()).isEqualTo(50);
    lab.after(10);
    assertThat(IntStream.range(0, 200).map(_ -> lab.exchange(closed).size()).sum()).isEqualTo(10);
  }

  @Test
  void itAnnouncesItselfWhenTheLinkComesAndReportsItsGroupsWhenAsked() {
    String report = "333300000016 86dd";
    lab.port.carrier(LinkState.DOWN);
    assertThat(lab.after(1)).isEmpty();
    lab.port.carrier(LinkState.UP);

    assertThat(heads(lab.after(1)))
        .containsExactly(report, report, ALL + " 0806", "333300000001 86dd", "333300000001 86dd");
    String query = "8200 0000 2710 0000" + hex("::");
    String alert = "3a00 05020000 0100";
    assertThat(heads(lab.exchange(ip("333300000001", "fe80::1", "ff02::1", 0, alert, query))))
        .containsOnly("3333ff000050 86dd");
    assertThat(
            heads(
                lab.exchange(
                    ip("333300000001", "fe80::1", "ff02::1", 0, alert, query + "027d0000"))))
        .containsOnly(report);
  }

  @Test
  void whatItCannotTakeIsCountedAndWhatIsForOthersIsNoDrop() {
    byte[] fragment = ip(PEER4, V4, 17, ECHO);
    fragment[20] = 0x20;
    byte[] damaged = ip(PEER6, V6, 17, ECHO);
    damaged[damaged.length - 1]++;
    List.of(
            withChecksums(fragment),
            damaged,
            arp(1, OTHER, V4, V4),
            ip(PEER4, V4, 1, PING4 + "00".repeat(1470)),
            ip(PEER4, "10.77.0.51", 17, ECHO))
        .forEach(frame -> assertThat(lab.exchange(frame)).isEmpty());

    assertThat(lab.received).isEmpty();
    assertThat(lab.port.counters().all().stream().filter(it -> it.get() > 0).map(Object::toString))
        .filteredOn(it -> it.contains("_ip_"))
        .containsExactlyInAnyOrder(
            "rx_drop_ip_fragment=1",
            "rx_drop_ip_invalid=1",
            "rx_drop_ip_conflict=1",
            "tx_drop_ip_too_long=1",
            "rx_ip_ignored=1");
  }

  @Test
  void aBroadcastOrMappedSourceIsRefused() {
    byte[] mapped = ip("::fffe:a4d:1", V6, 17, ECHO);
    mapped[33] = (byte) 0xff;

    assertThat(lab.exchange(withChecksums(mapped))).isEmpty();
    assertThat(pingFrom("10.77.0.255")).isEmpty();
    assertThat(lab.count("rx_drop_ip_invalid")).isEqualTo(2);
  }

  @Test
  void withOffloadsEachSegmentIsADatagram() {
    byte[] unfinished = ip(PEER4, V4, 17, ECHO);
    unfinished[40]++;

    lab.exchange(
        unfinished,
        frame -> {
          Memory.putShort(frame.base(), (short) 0x0501);
          Memory.putShort(frame.base() + 4, (short) 2);
        });

    assertThat(lab.received)
        .map(it -> it.substring(it.indexOf('[')))
        .containsExactly("[104, 101]", "[108, 108]", "[111]");
  }

  @Test
  void answeringAllocatesNothing() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[][] frames = {ip(PEER4, V4, 1, PING4), ip(PEER6, V6, 58, PING6), arp(1, PEER, PEER4, V4)};
    Frame[] one = new Frame[1];
    long least = Long.MAX_VALUE;
    for (int round = 0; round < 20; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < 3000; i++) {
        one[0] = lab.lan.take();
        one[0].write(frames[i % frames.length]);
        lab.port.far().send(one, 1);
        lab.host.pump();
        Frame.release(one, 0, lab.port.far().receive(one, 1));
      }
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }

    assertThat(lab.port.counters().txFrames.get()).isGreaterThan(60_000);
    assertThat(least).isLessThan(3000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.77.0.50 | with its prefix",
        "10.77/24 | Write it as",
        "example.test/24 | Write it as",
        "10.77.0.50/33 | 1 to 32",
        "10.77.0.255/24 | one station",
        "10.77.0.0/24 | one station",
        "ff02::1/64 | one station",
        "10.77.0.50/24 10.77.0.50/16 | twice",
        "10.77.0.50/24 10.78.0.1 | gateway 10.78.0.1",
        "10.77.0.50/24 10.77.0.50 | gateway 10.77.0.50",
        "10.77.0.50/24 fe80::1 | gateway fe80",
        "10.77.0.50/24 10.77.0.1 10.77.0.2 | one gateway"
      })
  void wrongSettingsAreRefused(String words, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> IpConfig.of(words.split(" ")))
        .withMessageContaining(message);
  }
}
