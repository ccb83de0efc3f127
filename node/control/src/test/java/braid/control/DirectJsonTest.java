package braid.control;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.DirectJson.NeedsMapper;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Compares the direct conversions with Jackson's mapper.
class DirectJsonTest {
  private static final JsonMapper MAPPER = Json.Lazy.MAPPER;
  private static final List<String> VALUES =
      List.of(
          ("null true -0 7 2147483648 9223372036854775808 1.50 1e3 1e99999999999 [] [1] [null] {} 1}{"
                  + " \"\" \"7\" \"\\u001f\\ud800é\" \"nic\" \"2026-01-01T00:00:00+01:00\"")
              .split(" "));

  @Test
  void aNodesAnswersNeedNoMapper() throws NeedsMapper {
    try (TestNode node = new TestNode()) {
      for (Record answer : List.of(node.status(), node.nics())) {
        compare(answer.getClass(), MAPPER.writeValueAsString(answer));
      }
    }
  }

  @Test
  void aChangedAnswerGivesTheMappersResultOrNone() {
    String status;
    try (TestNode node = new TestNode()) {
      status = MAPPER.writeValueAsString(node.status());
    }
    Random random = new Random(1);
    int direct = 0;
    for (int i = 0; i < 1000; i++) {
      int from = status.indexOf("\":", random.nextInt(status.length())) + 2;
      int to = Math.max(from, status.indexOf(',', from));
      String value = VALUES.get(random.nextInt(VALUES.size()));
      try {
        compare(NodeView.Status.class, status.substring(0, from) + value + status.substring(to));
        direct++;
      } catch (NeedsMapper _) {
        // Json then asks the mapper itself.
      }
    }
    assertThat(direct).isBetween(50, 950);
  }

  private static void compare(Class<?> type, String line) throws NeedsMapper {
    JsonNode tree = DirectJson.parse(Json.FACTORY, line);
    assertThat(tree).isEqualTo(MAPPER.readTree(line));
    assertThat(DirectJson.line(Json.FACTORY, tree))
        .isEqualTo(MAPPER.writeValueAsString(MAPPER.readTree(line)));
    Object read = DirectJson.read(type, tree);
    assertThat(read).isEqualTo(MAPPER.treeToValue(tree, type));
  }
}
