package braid.control;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.PropertyNamingStrategies;

/// Every metric and every event is named in docs/, and packaging/ agrees with the code.
class DocumentedTest {
  private static String page(String name) throws IOException {
    return Files.readString(Checkout.file("docs", name));
  }

  @Test
  void everyMetricIsNamed() throws IOException {
    String page = page("metrics.md");
    try (TestNode node = new TestNode()) {
      List<String> names =
          NodeMetrics.of(node.status(), node.nics()).stream()
              .map(metric -> metric.getMetadata().getPrometheusName())
              .toList();
      assertThat(names).hasSizeGreaterThan(20).allMatch(name -> page.contains("`" + name));
    }
  }

  /// What `braid status` does not count as losses is no reason for an alert either.
  @ParameterizedTest
  @ValueSource(strings = {"prometheus/braid.rules.yml", "grafana/braid.json"})
  void alertsAndDashboardLeaveOutRoutineDrops(String file) throws IOException {
    String text = Files.readString(Checkout.file("packaging").resolve(file));
    List<String> left =
        Pattern.compile("reason!~\\\\?\"([a-z_|]+)")
            .matcher(text)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(left)
        .hasSize(2)
        .allSatisfy(reasons ->
            assertThat(reasons.split("\\|", -1))
                .containsExactlyInAnyOrderElementsOf(NodeView.Port.ROUTINE));
  }

  @Test
  void everyEventIsNamedWithItsKeys() throws IOException {
    String page = page("control-protocol.md");
    assertThat(kinds(NodeEvent.class).map(DocumentedTest::row))
        .hasSizeGreaterThan(20)
        .allMatch(page::contains);
  }

  private static Stream<Class<?>> kinds(Class<?> event) {
    return event.isSealed()
        ? Stream.of(event.getPermittedSubclasses()).flatMap(DocumentedTest::kinds)
        : Stream.of(event);
  }

  private static String row(Class<?> event) {
    List<String> keys =
        Stream.of(event.getRecordComponents())
            .map(component ->
                "`"
                    + PropertyNamingStrategies.SNAKE_CASE.nameForField(
                        null, null, component.getName())
                    + "`")
            .toList();
    return "| `" + Protocol.type(event) + "` | " + String.join(", ", keys);
  }
}
