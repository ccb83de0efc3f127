package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

/// Which demo a command line runs.
class DemoOptionsTest {
  @Test
  void theDefaultIsSsiAndTakesTheOptionsOfTheFormerDefault() {
    Demo.Options options = new Demo.Options("--rounds", "3", "--tcp", "20", "--json", "a.json");

    assertThat(options.name()).isEqualTo("ssi");
    assertThat(options.ssiExtent().rounds()).isEqualTo(3);
    assertThat(options.ssiExtent().tcpMegabytes()).isEqualTo(20);
  }

  @Test
  void anOptionOfBraidGuestStillRunsFailover() {
    assertThat(new Demo.Options("--guest", "--spin=50").name()).isEqualTo("failover");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Demo.Options("ssi", "--guest", "--spin=50"))
        .withMessageContaining("failover");
  }
}
