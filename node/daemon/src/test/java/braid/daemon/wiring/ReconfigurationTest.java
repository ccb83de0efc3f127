package braid.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import braid.control.EventHub;
import braid.daemon.config.ConfigException;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.InOrder;

/// A change that fails halfway, after all checks have passed.
class ReconfigurationTest {
  @TempDir Path folder;

  private final Wiring wiring = mock();
  private final EventHub events = mock();
  private NodeConfig before;
  private LocatedConfig next;
  private Reconfiguration changes;

  @BeforeEach
  void failTheChange() throws IOException {
    before = written("vm1").config();
    next = written("vm2");
    changes = new Reconfiguration(before, Instant.EPOCH, wiring, events, () -> {}, () -> {});
    when(wiring.apply(any(), eq(next.config()))).thenReturn(List.of("vm2: no descriptors"));
  }

  private LocatedConfig written(String guest) throws IOException {
    String yaml =
        """
        node: a
        nics: {a0: {tap: brd-rollback}}
        guests: {NAME: {socket: NAME.sock, nic: a0}}
        control: node.sock
        """;
    return NodeYaml.located(
        Files.writeString(folder.resolve("node.yaml"), yaml.replace("NAME", guest)));
  }

  @Test
  void itIsRolledBack() {
    assertThatThrownBy(() -> changes.apply(next, "node.yaml"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("vm2: no descriptors", "Nothing was changed");
    InOrder order = inOrder(wiring);
    order.verify(wiring).apply(any(), eq(next.config()));
    order.verify(wiring).openNew(any(), eq(before));
    order.verify(wiring).apply(any(), eq(before));
    assertThat(changes.config()).isEqualTo(before);
    assertThat(changes.appliedAt()).isEqualTo(Instant.EPOCH);
    assertThat(changes.problems()).isEmpty();
    verifyNoInteractions(events);
  }

  @Test
  void aRollbackThatFailsTooIsReportedAndTheNextReloadTriesAgain() throws IOException {
    when(wiring.apply(any(), eq(before)))
        .thenReturn(List.of("vm1: socket gone"))
        .thenReturn(List.of());
    assertThatThrownBy(() -> changes.apply(next, "node.yaml"))
        .hasMessageContainingAll("could not be undone completely", "vm1: socket gone");
    assertThat(changes.problems()).containsExactly("vm1: socket gone");
    assertThat(changes.config().guests()).isEmpty();

    assertThat(changes.apply(written("vm1"), "node.yaml")).anyMatch(line -> line.contains("vm1"));
    assertThat(changes.config()).isEqualTo(before);
    assertThat(changes.problems()).isEmpty();
  }
}
