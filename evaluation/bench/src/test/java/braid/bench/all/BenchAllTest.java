package braid.bench.all;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.bench.Bench;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchAllTest {
  @Test
  void everyBenchmarkAcceptsItsOptions() throws Exception {
    assertThat(BenchAll.run(List.of("--list"))).isZero();
    for (SuiteEntry entry : Suite.UNPUBLISHED) {
      assertThat(BenchAll.run(List.of("--list", "--only", entry.name()))).isZero();
    }
    assertThatThrownBy(() -> Bench.check(List.of("path", "--round", "3")))
        .hasMessageContaining("--round");
  }

  @Test
  void thePagesHaveAPlaceForEveryTable() {
    Publisher publisher =
        new Publisher(
            Path.of("../.."), Suite.ENTRIES, new ResultStore(Path.of("unused")), System.out);

    assertThatCode(() -> publisher.check(Suite.ENTRIES)).doesNotThrowAnyException();
  }

  @Test
  void aWrongArgumentIsNamed() {
    assertThatThrownBy(() -> BenchAll.Options.parse(List.of("--only", "dpdk,rnig")))
        .hasMessageContainingAll("'rnig'", "path,pooling");
    assertThatThrownBy(() -> BenchAll.Options.parse(List.of("--only")))
        .hasMessageContaining("Missing required parameter for option '--only'");
    assertThatThrownBy(() -> BenchAll.Options.parse(List.of("--json")))
        .hasMessageContaining("--json");
  }
}
