package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class ComparisonTest {
  @Test
  void quickKeepsTheFile() {
    assertThat(TurnOptions.parse(List.of("--json", "x.json", "--quick")))
        .isEqualTo(new TurnOptions(Path.of("x.json"), 1, 2, 1));
  }

  @Test
  void aWrongOptionIsNamed() {
    assertThatThrownBy(() -> TurnOptions.parse(List.of("--round", "3")))
        .hasMessageContaining("--round");
    assertThatThrownBy(() -> TurnOptions.parse(List.of("--seconds", "0")))
        .hasMessageContaining("--seconds")
        .hasMessageContaining("0.2");
    assertThatThrownBy(() -> TurnOptions.parse(List.of("--forks")))
        .hasMessageContaining("Missing required parameter for option '--forks'");
  }

  @Test
  void aSpreadHasTheMedianAndTheEnds() {
    assertThat(Spread.of(List.of(4.0, 1.0, 3.0, 2.0), value -> value))
        .isEqualTo(new Spread(2.5, 1, 4));
  }

  @Test
  void barsAreAsLongAsTheirValues() throws Exception {
    BarChart chart = new BarChart("speed");
    chart.bar("there & back", "ours", new Spread(4, 3, 5));
    chart.bar("there & back", "theirs", new Spread(1, 1, 1));
    assertThat(widths(chart)).satisfies(bars -> assertThat(bars[0] / bars[1]).isEqualTo(4));
  }

  @Test
  void farApartValuesGetALogarithmicScale() throws Exception {
    BarChart chart = new BarChart("time");
    chart.bar("p50", "ours", new Spread(1, 1, 1));
    chart.bar("p99", "ours", new Spread(100, 100, 100));
    chart.bar("p99.99", "ours", new Spread(10_000, 10_000, 10_000));
    double[] bars = widths(chart);
    assertThat(bars[2] - bars[1])
        .isCloseTo(bars[1] - bars[0], org.assertj.core.data.Offset.offset(0.2));
  }

  private static double[] widths(BarChart chart) throws Exception {
    Document svg =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(chart.text())));
    NodeList rects = svg.getElementsByTagName("rect");
    double[] widths = new double[rects.getLength() - 1]; // the first is the background
    for (int i = 0; i < widths.length; i++) {
      widths[i] =
          Double.parseDouble(
              rects.item(i + 1).getAttributes().getNamedItem("width").getNodeValue());
    }
    return widths;
  }
}
