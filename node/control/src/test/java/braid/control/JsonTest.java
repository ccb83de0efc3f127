package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void aWholeNodeSurvivesTheWay() {
    try (TestNode node = new TestNode()) {
      NodeView.Status status = node.status();
      String line = Json.line(Json.of(status));
      assertThat(line).doesNotContain("\n");
      assertThat(Json.read(NodeView.Status.class, Json.parse(line))).isEqualTo(status);
      assertThat(Json.read(NodeView.NicMap.class, Json.of(node.nics()))).isEqualTo(node.nics());
    }
  }

  @Test
  void keysAreSnakeCaseAndConstantsKebabCase() {
    NodeView.Port port =
        new NodeView.Port("a0", NodeView.PortKind.NIC, true, 1000, Map.of("tx_drop_full", 3L));
    assertThat(Json.line(Json.of(port)))
        .isEqualTo(
            "{\"name\":\"a0\",\"kind\":\"nic\",\"up\":true,\"speed_mbps\":1000,"
                + "\"counters\":{\"tx_drop_full\":3}}");
    assertThat(Protocol.type(NodeEvent.ActiveChanged.class)).isEqualTo("active-changed");
  }

  @Test
  void whatAnOlderOrNewerNodeSaysIsUnderstood() {
    NodeView.NicMap map =
        Json.read(NodeView.NicMap.class, Json.parse("{\"version\":3,\"colour\":\"green\"}"));
    assertThat(map).isEqualTo(new NodeView.NicMap(3, false, "", Instant.EPOCH, List.of()));
  }

  @Test
  void whatIsNotThereIsEmptyFalseZeroOrTheFirstConstant() {
    assertThat(Json.read(NodeView.Peer.class, Json.object()))
        .isEqualTo(
            new NodeView.Peer("", "", NodeView.PeerState.CONNECTING, "", Instant.EPOCH, Map.of()));
    NodeView.Status status = Json.read(NodeView.Status.class, Json.object());
    assertThat(status.directory())
        .isEqualTo(new NodeView.Directory("", false, "", 0, List.of(), List.of(), List.of()));
    assertThat(status.startedAt()).isEqualTo(Instant.EPOCH);
    assertThat(status.guests()).isEmpty();
  }

  @Test
  void aValueOfAnotherTypeIsRefusedByItsPlace() {
    assertThatThrownBy(
            () -> Json.read(NodeView.NicMap.class, Json.parse("{\"nics\":[{\"mtu\":\"large\"}]}")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("NicMap.nics[].mtu")
        .hasMessageContaining("large");
    assertThatThrownBy(() -> Json.read(NodeView.NicMap.class, Json.parse("[]")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Json.read(NodeView.NicMap.class, Json.parse("{\"nics\":{}}")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("NicMap.nics");
    assertThatThrownBy(() -> Json.read(NodeView.Port.class, Json.parse("{\"kind\":\"toaster\"}")))
        .hasMessageContaining("Port.kind");
    for (String wrong : List.of("{\"up\":\"true\"}", "{\"speed_mbps\":1.5}")) {
      assertThatThrownBy(() -> Json.read(NodeView.Port.class, Json.parse(wrong)))
          .as(wrong)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
