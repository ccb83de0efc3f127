package braid.bench.all;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.measure.Environment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// The whole suite on pages of its own. [SampleResults] take the place of the measurements.
class SuiteRunTest {
  private static final String APPENDIX = "docs/appendix/results.md";

  @TempDir Path root;

  private final List<String> launched = new ArrayList<>();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private String commit = "first";
  private String failing = "";
  private String incomplete = "";
  private String interrupting = "";
  private UnaryOperator<String> change = json -> json;

  @BeforeEach
  void writePages() throws IOException {
    Files.createDirectories(root.resolve("docs/pictures"));
    Files.writeString(
        root.resolve("README.md"),
        marked("headlines") + marked("pooling-headline") + marked("further-headlines"));
    Files.createDirectories(root.resolve("docs/appendix"));
    Files.writeString(root.resolve(APPENDIX), marked("guest"));
    Files.writeString(
        root.resolve("docs/numbers.md"),
        Suite.ENTRIES.stream()
            .flatMap(entry -> entry.tables().stream())
            .filter(table -> !table.marker().equals("guest"))
            .map(table -> marked(table.marker()))
            .collect(Collectors.joining("", marked("ratios"), "")));
  }

  private static String marked(String name) {
    return "Prose.\n<!-- bench %1$s -->\nold %1$s.\n<!-- end -->\n".formatted(name);
  }

  private void launch(List<String> args, Path log, Duration timeout)
      throws IOException, InterruptedException {
    String name = args.getFirst();
    launched.add(name);
    if (name.equals(interrupting)) {
      throw new InterruptedException();
    }
    // A benchmark that fails may have written its JSON too.
    Files.writeString(
        Path.of(args.getLast()),
        name.equals(incomplete) ? "{}" : change.apply(SampleResults.of(args)));
    if (name.equals(failing)) {
      throw new IllegalStateException("exit code 1; see " + log);
    }
  }

  private int run(String... args) throws IOException, InterruptedException {
    launched.clear();
    output.reset();
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    ResultStore store = new ResultStore(root.resolve("results"));
    BenchAll.Options options = BenchAll.Options.parse(List.of(args));
    Publisher publisher = new Publisher(root, Suite.ENTRIES, store, out);
    return new SuiteRun(store, publisher, this::launch, commit, out)
        .run(options.entries(), options.resume());
  }

  private String numbers() throws IOException {
    return Files.readString(root.resolve("docs/numbers.md"));
  }

  private String readme() throws IOException {
    return Files.readString(root.resolve("README.md"));
  }

  private String printed() {
    return output.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aRunReplacesEveryTable() throws Exception {
    assertThat(run()).as(this::printed).isZero();

    assertThat(numbers())
        .doesNotContain("\nold ", "| 64 | FAR |")
        .contains(
            Environment.texts().get("cpu"),
            "`./dev bench path --rounds 5 --seconds 1` at commit first, on ",
            "| 1 stream in, Gbit/s | 20 | 10.00 | 10.00 | 8.00 | 8.00 | 2.00 | 4.00 | 5 |\n",
            "| 0.90 (0.50..1.00) | 0.50 (0.50..0.50) | 0.25 (0.25..0.25) | 0.50 (0.25..0.75) | 5 |\n",
            "| silent port | 9.0 (8.0..35.0) | 4,029 (3,360..5,316) | 10 |",
            "| carrier loss, the nodes' first failover | 9.0 (8.0..35.0) | | 10 |",
            "| 1 Gbit/s ports, in | 5.00 | 2.00 | 2.50 (0.00..4.50) | 5 |",
            "| idle, % of a core | 7.70 (7.00..9.00) | 5 |\n",
            "| carrier back | 3.4 / 5.9 | 2 / 7 | 1 | 10 |\n",
            "| silent port, uploads | 41.0 / 99.0 | 30.0 / 99.0 | 10 |\n",
            "| event | median / longest outage, ms |",
            "| median / longest outage, ms | floor |",
            "below the guest | 3.4 / 5.9 | 3.4 / 5.9 | not detected | 3.4 / 5.9 | 3.4 / 5.9 | 6 | 3 | 10 |\n",
            "| not detected | 3.4 / 5.9 | not detected | not detected | not counted | not counted | 10 |\n",
            "| takeover | 24.0 / 1,184 | 0 of 900 | 10 |\n",
            "| the device, packed-in-order | 64 | NEAR | 5 | 12.00 | 16.00 | 0.75 (0.50..2.50) | |\n",
            "| the driver, packed | 256 | | too few | | | | |\n",
            "| **the worst row:** switch --guests 40 | 64 | NEAR | 5 | 12.00 | 16.00 | 0.60 (0.50..2.50)"
                + " | 0.90 (0.80..1.00) |\n",
            "| | ours | compared with | ratio | rounds |\n",
            "| guest to TAP, 64 B, Mbit/s | 600 | peer: 800 | 0.75 (0.50..1.00) | 5 FAR |\n",
            "| noise, Mbit/s | not measurable | | | 5 |\n",
            "| too early, Mbit/s | none | one: 1.00 | | 5 FAR |\n",
            "| alone, Mbit/s | 1.00 | | | 5 FAR |\n",
            "| two peers, Mbit/s | 2.00 | one: 1.00 | 2.00 (2.00..2.00) | 5 FAR |\n",
            "| two peers, Mbit/s | 2.00 | zero: none | | 5 FAR |\n",
            "| its resident memory without guests, MiB | 120 | 3 |\n",
            "](pictures/ratios.svg)");
    assertThat(root.resolve(APPENDIX)).content().contains("`./dev bench guest ");
    assertThat(readme())
        .contains(
            "pauses for **40.0 ms**, or for 41.0 ms if uploads fill its 20 Mbit/s and 42.0 ms if",
            "pauses for **9.0 ms**, and one with RSTP for 4,029 ms.",
            "sends **3.00 times** as much",
            "sends **8.00 Gbit/s**, and one on a Linux bridge 20 Gbit/s",
            "receives at **0.75** of",
            "pauses for up to **1,184 ms**.",
            "takes **139 MiB** and 7.70 % of a core",
            "`./dev bench all` at commit first (");
  }

  @Test
  void theChartHasTheCommonestStateAndALineAtOne() throws Exception {
    assertThat(run()).isZero();

    Document svg =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(root.resolve("docs/pictures/ratios.svg").toFile());
    assertThat(elements(svg, "text").stream().map(Element::getTextContent))
        .containsSequence("The driver, against DPDK", "64 bytes (NEAR)", "0.75 (0.50..2.50)")
        .doesNotContain("64 bytes (FAR)");
    Element offloaded = elements(svg, "rect").get(1); // The first is the background.
    double one = attribute(elements(svg, "line").getFirst(), "x1") - attribute(offloaded, "x");
    assertThat(attribute(offloaded, "width") / one).isBetween(0.895, 0.905);
  }

  private static List<Element> elements(Document svg, String name) {
    NodeList all = svg.getElementsByTagName(name);
    return IntStream.range(0, all.getLength()).mapToObj(i -> (Element) all.item(i)).toList();
  }

  private static double attribute(Element element, String name) {
    return Double.parseDouble(element.getAttribute(name));
  }

  @Test
  void aFailureKeepsItsOldTablesAndIsTheOnlyOneToRunAgain() throws Exception {
    failing = "bridge";
    assertThat(run()).isOne();

    assertThat(numbers().lines().filter(line -> line.startsWith("old ")))
        .containsExactly("old bridge.", "old bridge-cost.");
    assertThat(readme()).contains("old further-headlines.").doesNotContain("old headlines.");
    assertThat(printed()).containsSubsequence("scale: done", "have failed", "bridge: exit code 1");

    failing = "";
    commit = "second";
    assertThat(run("--resume")).isZero();

    assertThat(launched).containsExactly("bridge");
    assertThat(numbers()).doesNotContain("\nold ");
    assertThat(readme()).containsSubsequence("at commit first (", ") and commit second (");
  }

  @Test
  void aResultThatLacksAFigureIsAFailure() throws Exception {
    incomplete = "bridge";
    assertThat(run()).isOne();

    assertThat(numbers().lines().filter(line -> line.startsWith("old ")))
        .containsExactly("old bridge.", "old bridge-cost.");
    assertThat(printed()).containsSubsequence("have failed", "bridge: ");
  }

  @Test
  void aResumedRunTakesNothingFromTheRunBefore() throws Exception {
    assertThat(run()).isZero();
    commit = "second";
    interrupting = "node";
    assertThatThrownBy(this::run).isInstanceOf(InterruptedException.class);

    interrupting = "";
    assertThat(run("--resume")).isZero();

    assertThat(launched).containsExactly("node", "scale");
    assertThat(numbers() + readme()).doesNotContain("commit first");
  }

  @Test
  void onlyTheSelectedOnesRun() throws Exception {
    assertThat(run("--only", "node,restart")).isZero();

    assertThat(launched).containsExactly("restart", "node");
    assertThat(numbers())
        .contains("old path.", "old ratios.")
        .doesNotContain("old restart", "old node");
    assertThat(printed()).contains("the chart: unchanged, because there is no result of path,");
  }

  @Test
  void aTableOnBothPagesIsRefused() throws IOException {
    Files.writeString(root.resolve(APPENDIX), marked("guest") + marked("scale"));

    assertThatThrownBy(this::run).hasMessageContaining("scale is in both");
    assertThat(launched).isEmpty();
  }

  @Test
  void aMissingMarkerIsFoundBeforeAnythingRuns() throws IOException {
    Files.writeString(root.resolve("docs/numbers.md"), numbers().replace("bench scale", "other"));

    assertThatThrownBy(this::run).hasMessageContaining("<!-- bench scale -->");
    assertThat(launched).isEmpty();
  }

  @Test
  void anOutageWithNineSamplesIsNotPublished() throws Exception {
    change = json -> json.replace("\"times\": 10", "\"times\": 9");
    assertThat(run()).isOne();
    assertThat(numbers()).contains("old restart.");
    assertThat(readme()).contains("old further-headlines.").doesNotContain("old headlines.");
    assertThat(printed()).contains("has 9 samples, and needs 10");
  }

  @Test
  void theTablesOfAnUnpublishedBenchmarkArePrinted() throws Exception {
    String before = numbers();
    assertThat(run("--only", "fabric")).isZero();
    assertThat(numbers()).isEqualTo(before);
    assertThat(printed())
        .contains(
            "knows, ms | 1.80 | 2.50 | |\n",
            "| 64 bytes, TLS | 5.00 Mpps | a plain UDP tunnel: 0.20 | 25 |\n",
            "| both sleep | 32 / 79 | 2.00 / 3.00 | 18.00 / 50 |\n");
  }
}
