package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The sizes that docs/limits.md states.
class CapacityTest {
  private static final long DEFAULT_HEAP = 92L << 20;
  private static final String NIC = "node: a\nnics: {a0: {tap: t}}\n";
  private static final SourceLocations PLACES = new SourceLocations("braid.yaml");

  /// `%1$d` is the number of the line, and `%2$d` that of the one before.
  private static String times(int count, String format) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> format.formatted(i, i - 1))
        .collect(Collectors.joining());
  }

  private static NodeConfig read(String text) {
    return NodeYaml.located(Path.of("braid.yaml"), text).config();
  }

  private static String guests(int count) {
    return NIC + "guests:\n" + times(count, "  g%1$d: {socket: /g%1$d, nic: a0}\n");
  }

  private static String bonds(int count) {
    return NIC + "bonds:\n" + times(count, "  b%1$d: {members: [a0]}\n");
  }

  private static String allowing(int count) {
    return NIC
        + "guests: {g: {socket: /g, nic: a0, mac: '02:00:00:00:01:00', allow: ["
        + times(count, "'02:00:00:00:00:%1$02x',")
        + "]}}";
  }

  static Stream<Arguments> tooLarge() {
    String nics = "node: a\nnics:\n" + times(65, "  n%1$d: {tap: t%1$d}\n");
    String chain = "x-0: &a0 {tap: t}\n" + times(3_000, "x-%1$d: &a%1$d {<<: *a%2$d}\n");
    String wide = "x-a: &a {" + times(1_000, "k%1$d: 1,") + "}\n";
    return Stream.of(
        Arguments.of("A node has at most 4096", guests(4_097)),
        Arguments.of("A node has at most 512", bonds(513)),
        Arguments.of("A node has at most 256", "nics:\n" + times(257, "  n%1$d: {tap: t%1$d}\n")),
        Arguments.of(
            "Give at most 64", nics + "bonds: {b: {members: [" + times(65, "n%1$d,") + "]}}"),
        Arguments.of(
            "Give at most 256", NIC + "bonds: {b: {members: " + times(257, "h%1$d/n+") + "a0}}"),
        Arguments.of("Give at most 63", allowing(64)),
        Arguments.of("more than 50000 keys", NIC + "x-a: [" + "x,".repeat(400_000) + "]"),
        Arguments.of("longer than 65536", NIC + "? " + "k".repeat(900_000) + "\n: 1"),
        Arguments.of("Known: node", NIC + "? " + "k".repeat(60_000) + "\n: 1"),
        Arguments.of("and 460 more", bonds(500) + "guests: {g: {socket: /g, bond: unknown}}"),
        Arguments.of("more than 100 deep", chain + "nics: {a0: {<<: *a3000}}"),
        Arguments.of(
            "more than 200000 keys", wide + "nics: {a0: {<<: [" + "*a ,".repeat(201) + "]}}"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource
  void tooLarge(String remedy, String text) {
    Throwable refusal = catchThrowable(() -> read(text));

    assertThat(refusal).isInstanceOf(ConfigException.class);
    assertThat(refusal.getMessage())
        .startsWith("braid.yaml")
        .contains(remedy)
        .hasSizeLessThan(1_300);
  }

  @Test
  void theLimitsThemselvesPass() {
    assertThat(read(bonds(512)).bonds()).hasSize(512);
    assertThat(read(allowing(63)).guests().getFirst().allow()).hasSize(63);
  }

  @Test
  void theDefaultHeapHasRoomForAllGuestsThatCanConnectAndSomeBonds() {
    NodeConfig config = read(guests(500)).bonds(read(bonds(100)).bonds());

    assertThatCode(() -> Capacity.checkChange(config, config.beforeStart(), DEFAULT_HEAP, PLACES))
        .doesNotThrowAnyException();
  }

  @Test
  void aNodeStartsAndShrinksWithMoreThanItMayGrowTo() {
    NodeConfig many = read(guests(1_000));
    NodeConfig fewer = read(guests(999));

    Capacity.checkStart(many, DEFAULT_HEAP, PLACES);
    Capacity.checkChange(fewer, many, DEFAULT_HEAP, PLACES);
    assertThatThrownBy(() -> Capacity.checkChange(many, fewer, DEFAULT_HEAP, PLACES))
        .hasMessageContainingAll("1000 guests", "92 MiB", "-Xmx160m");
    Capacity.checkChange(many, fewer, 150L << 20, PLACES);
    assertThatThrownBy(() -> Capacity.checkStart(many, 48L << 20, PLACES))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void noProtectIsAdvisedThatWouldBeRefused() {
    assertThat(BridgeSpec.howToProtect("vmbr0.10")).contains("'braid protect vmbr0.10'");
    assertThat(BridgeSpec.howToProtect("br$(id)")).doesNotContain("braid protect");
  }
}
