package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import org.junit.jupiter.api.Test;

class EventFieldsTest {
  @Test
  void aFieldForEachKeyOfTheControlProtocol() {
    assertThat(EventFields.of(new NodeEvent.LinkChanged("a0", "eth0", true, false)))
        .containsExactly(
            entry("BRAID_EVENT", "link-changed"),
            entry("BRAID_NIC", "a0"),
            entry("BRAID_NETWORK_DEVICE", "eth0"),
            entry("BRAID_UP", "true"),
            entry("BRAID_PRESENT", "false"));
    assertThat(EventFields.of(new NodeEvent.NicChanged("a0", NodeEvent.NicChange.ADDED)))
        .containsEntry("BRAID_CHANGE", "added");
    assertThat(EventFields.of(new NodeEvent.ConfigApplied("file", List.of("one", "two"))))
        .containsEntry("BRAID_CHANGES", "one, two");
    assertThat(EventFields.of(null)).isEmpty();
  }
}
