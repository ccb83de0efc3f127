package braid.vm.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.List;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class TrafficChartTest {
  private final TrafficChart chart = new TrafficChart("title", List.of("low", "high"), 8);

  private String query(String path) throws Exception {
    return XPathFactory.newInstance()
        .newXPath()
        .evaluate(path, new InputSource(new StringReader(chart.svg())));
  }

  @Test
  void ratesAreStackedAndAFaultIsMarkedWhereItHappened() throws Exception {
    chart.sample(100, List.of(5_000_000L, 0L));
    chart.sample(101, List.of(6_000_000L, 1_000_000L));
    chart.mark("<low> & gone");
    chart.sample(105, List.of(6_000_000L, 5_000_000L));

    // The axis is at 212, one line rate at 137, and two at 62. A second is 107 wide.
    assertThat(query("//*[@d and @fill][1]/@d")).isEqualTo("M80 212V62H187V137H615V212z");
    assertThat(query("//*[@d and @fill][2]/@d")).isEqualTo("M80 212V137H187V212H615V212z");
    assertThat(query("//*[text()='<low> & gone']/@x")).isEqualTo("187");
  }
}
