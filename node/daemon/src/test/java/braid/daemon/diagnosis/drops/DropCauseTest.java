package braid.daemon.diagnosis.drops;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeView;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Whoever adds a reason for a drop must decide whether it can cut somebody off.
class DropCauseTest {
  /// A drop counter's name anywhere, or any text with "drop" from which a counter is made.
  private static final Pattern NAME =
      Pattern.compile("\"([rt]x_drop_\\w+)\"|(?:[cC]ounter|shared)\\([^\")]*\"(\\w*drop\\w*)\"");

  @Test
  void theClassifiedCountersAreThoseInTheSources() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path module : Checkout.modules()) {
      Path sources = module.resolve("src/main/java");
      if (Files.isDirectory(sources)) {
        collect(sources, found);
      }
    }
    assertThat(DropCause.allCounters()).as("the counters in DropCause").hasSameElementsAs(found);
  }

  private static void collect(Path sources, Set<String> found) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file);
        if (text.contains("drop") && !file.endsWith("DropCause.java")) {
          NAME.matcher(text)
              .results()
              .forEach(name -> found.add(name.group(name.group(1) == null ? 2 : 1)));
        }
      }
    }
  }

  @Test
  void noWatchedCounterIsLeftOutOfTheSamplesAsRoutine() {
    assertThat(DropCause.allCounters())
        .filteredOn(counter -> DropCause.watched(counter).isPresent())
        .isNotEmpty()
        .allMatch(NodeView.Port::loss);
  }

  @Test
  void dropsOnAFullLinkAreExplainedAndNoWarning() {
    var full = DropWarnings.event("a0", "tx_drop_busy", 108);
    assertThat(full.text()).startsWith("port a0: tx_drop_busy 108 (the link is full");
    assertThat(full.warning()).isFalse();
    assertThat(DropWarnings.event("vm1", "tx_drop_spoofed", 1).warning()).isTrue();
  }
}
