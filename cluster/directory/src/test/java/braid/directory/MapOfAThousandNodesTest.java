package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the map of 1,000 nodes with 4 NICs each costs; the figures are printed.
class MapOfAThousandNodesTest {
  private static final int NODES = 1000;
  private static final int TABLES = 8;
  private static final int MEGABYTE = 1_000_000;

  private static String name(int node) {
    return "node-%04d".formatted(node);
  }

  private static NicRecord nic(int node, int nic, boolean carrier) {
    return new NicRecord(
        name(node),
        "eth" + nic,
        node * 4L + nic,
        "packet",
        25_000,
        carrier,
        9000,
        List.of("csum", "ecn", "tso4", "tso6", "uso"),
        node % 100,
        new Endpoint("10.1.%d.%d".formatted(node / 250, node % 250), 7440),
        List.of("all"));
  }

  private static List<byte[]> messages() {
    List<byte[]> messages = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      List<NicRecord> nics = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        nics.add(nic(node, i, true));
      }
      messages.add(new Publication(name(node), 1, 1, nics).bytes());
    }
    return messages;
  }

  private static NicTable table(List<byte[]> messages) {
    NicTable table = new NicTable(3);
    List<String> names = new ArrayList<>();
    for (byte[] message : messages) {
      Publication publication = Publication.parse(message);
      names.add(publication.node());
      assertThat(table.publish(publication)).isTrue();
    }
    table.members(names, null, Instant.EPOCH);
    assertThat(table.map().nics()).hasSize(4 * NODES);
    return table;
  }

  private static long used() {
    Runtime runtime = Runtime.getRuntime();
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 3; i++) {
      System.gc();
      least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
    }
    return least;
  }

  private static long processorMicros() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1000;
  }

  @Test
  void itNeedsLessThanFourMegabytesAndAChangeCopiesNoNic() {
    List<byte[]> messages = messages();
    long cold = processorMicros();
    table(messages);
    cold = processorMicros() - cold;
    List<NicTable> tables = new ArrayList<>();
    long before = used();
    long warm = Long.MAX_VALUE;
    for (int i = 0; i < TABLES; i++) {
      long began = processorMicros();
      tables.add(table(messages));
      warm = Math.min(warm, processorMicros() - began);
    }
    long memory = (used() - before) / TABLES;

    NicTable table = tables.getFirst();
    NicMap old = table.map();
    long changes = processorMicros();
    for (int i = 0; i < NODES; i++) {
      NicDelta delta = new NicDelta(name(i), 1, 2, List.of(nic(i, 2, false)), List.of());
      assertThat(table.change(delta)).isTrue();
      assertThat(table.map().version()).isEqualTo(old.version() + 1 + i);
    }
    changes = processorMicros() - changes;
    int same = 0;
    for (int i = 0; i < old.nics().size(); i++) {
      same += old.nics().get(i) == table.map().nics().get(i) ? 1 : 0;
    }
    System.out.printf(
        "%d nodes, 4 NICs each: %.1f MB in memory; applied in %.1f ms of processor time (%.1f the"
            + " first time); a change and a new map of it in %.3f ms%n",
        NODES, memory / 1e6, warm / 1e3, cold / 1e3, changes / 1e3 / NODES);
    assertThat(memory).isLessThan(4 * MEGABYTE);
    assertThat(same).isEqualTo(3 * NODES);
  }
}
