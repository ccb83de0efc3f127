package braid.directory;

import static braid.directory.Nics.nic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that tell each other their NICs over a network that keeps the order of messages to all,
/// and that of messages to one, but not between the two.
class NicExchangeTest {
  private record Sent(String from, byte[] bytes) {}

  private final class Node implements NicExchange.Group {
    private final String name;
    private final NicTable table = new NicTable(0);
    private final NicExchange exchange;
    private final Map<String, Deque<Sent>> waiting = new TreeMap<>();
    private List<NicRecord> nics = List.of();
    private Set<String> seen = Set.of();

    private Node(String name, long life) {
      this.name = name;
      this.exchange = new NicExchange(name, life, table, this);
    }

    private void publish(List<NicRecord> now) {
      nics = now;
      exchange.publish(now);
    }

    @Override
    public void tellAll(byte[] message) {
      messages++;
      bytes += message.length;
      seen.forEach(to -> put(to, "all", message));
    }

    @Override
    public void tell(String to, byte[] message) {
      messages++;
      put(to, "one", message);
    }

    private void put(String to, String way, byte[] message) {
      Node other = nodes.get(to);
      if (other != null && other != this) {
        other
            .waiting
            .computeIfAbsent(name + " " + way, _ -> new ArrayDeque<>())
            .add(new Sent(name, message));
      }
    }
  }

  private final Map<String, Node> nodes = new TreeMap<>();
  private int messages;
  private long bytes;

  private Node start(String name, long life) {
    Node node = new Node(name, life);
    nodes.put(name, node);
    return node;
  }

  /// Everybody sees who is there; those who are new to each other tell all.
  private void view() {
    Set<String> now = Set.copyOf(nodes.keySet());
    for (Node node : nodes.values()) {
      Set<String> strangers = new HashSet<>(now);
      strangers.removeAll(node.seen);
      strangers.remove(node.name);
      node.seen = now;
      node.table.members(now, null, Instant.EPOCH);
      node.exchange.members(now, strangers);
    }
  }

  private boolean deliver(Random random) {
    List<Node> busy = nodes.values().stream().filter(node -> !node.waiting.isEmpty()).toList();
    if (busy.isEmpty()) {
      return false;
    }
    Node node = busy.get(random.nextInt(busy.size()));
    List<String> ways = List.copyOf(node.waiting.keySet());
    String way = ways.get(random.nextInt(ways.size()));
    Sent next = node.waiting.get(way).remove();
    if (node.waiting.get(way).isEmpty()) {
      node.waiting.remove(way);
    }
    node.exchange.heard(next.from(), NicNews.parse(next.bytes()));
    return true;
  }

  private void settle(Random random) {
    for (int left = 100_000; deliver(random); left--) {
      assertThat(left).as("they talk without an end").isPositive();
    }
  }

  private void assertOneMap() {
    List<NicRecord> truth = new ArrayList<>();
    nodes.values().forEach(node -> truth.addAll(node.nics));
    for (Node node : nodes.values()) {
      assertThat(node.table.map().nics()).as(node.name).isEqualTo(truth);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void whateverOvertakesWhatAllEndWithOneMap(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 2000; step++) {
      String name = "n" + random.nextInt(12);
      Node node = nodes.get(name);
      switch (random.nextInt(12)) {
        case 0 -> {
          if (node == null) {
            start(name, step).publish(List.of());
          } else {
            nodes.remove(name); // killed
          }
          view();
        }
        case 1, 2 -> {
          if (node != null) {
            List<NicRecord> nics = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
              if (random.nextInt(6) > 0) {
                nics.add(nic(name, "e" + i, random.nextBoolean(), random.nextInt(3)));
              }
            }
            node.publish(nics);
          }
        }
        default -> deliver(random);
      }
    }
    settle(random);
    nodes.values().forEach(node -> node.exchange.repair());
    settle(random);
    assertOneMap();
  }

  @Test
  void aChangeOfOneNicIsToldAloneAndANewNodeIsToldAll() {
    Random random = new Random(1);
    for (int i = 0; i < 20; i++) {
      String name = "n%02d".formatted(i);
      List<NicRecord> nics = new ArrayList<>();
      for (int k = 0; k < 64; k++) {
        nics.add(nic(name, "e%02d".formatted(k)));
      }
      start(name, 1).publish(nics);
    }
    view();
    settle(random);
    assertOneMap();

    Node one = nodes.get("n07");
    List<NicRecord> changed = new ArrayList<>(one.nics);
    changed.set(5, nic("n07", "e05", false, 0));
    messages = 0;
    bytes = 0;
    one.publish(changed);
    settle(random);
    assertOneMap();
    assertThat(messages).isEqualTo(1);
    assertThat(bytes).isLessThan(500);

    messages = 0;
    start("n99", 1).publish(List.of(nic("n99", "e0")));
    view();
    settle(random);
    assertOneMap();
    assertThat(messages).as("the new one to all, twenty to it").isLessThanOrEqualTo(22);
  }

  @Test
  void nonsenseIsRefusedAndChangesNothing() {
    Random random = new Random(1);
    start("a", 1).publish(List.of(nic("a", "e0")));
    Node b = start("b", 1);
    b.publish(List.of(nic("b", "e0")));
    view();
    settle(random);
    NicMap before = b.table.map();
    for (String text :
        List.of(
            "",
            "GET / HTTP/1.1",
            "[]",
            "{\"format\":4}",
            "{\"format\":2,\"node\":\"a\"}",
            new String(new Publication("c", 1, 1, List.of()).bytes(), StandardCharsets.UTF_8))) {
      assertThatThrownBy(
              () -> b.exchange.heard("a", NicNews.parse(text.getBytes(StandardCharsets.UTF_8))))
          .as(text)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> NicNews.parse(new byte[Publication.SIZE_MAX + 1]))
        .hasMessageContaining("at most " + Publication.SIZE_MAX);
    List<NicRecord> many = new ArrayList<>();
    for (int i = 0; i < NicTable.NICS_MAX; i++) {
      many.add(nic("a", "f" + i));
    }
    assertThatThrownBy(() -> b.exchange.heard("a", new NicDelta("a", 1, 2, many, List.of())))
        .hasMessageContaining("257 NICs");
    assertThat(b.table.map()).isSameAs(before);
  }
}
