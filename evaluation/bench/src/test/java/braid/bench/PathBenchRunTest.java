package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// `bench path`, `gigabit` and `pooling` in short: every path carries every load.
@Tag("real")
@Tag("long")
class PathBenchRunTest {
  @Test
  void eachPathHasEachFigure(@TempDir Path directory) {
    Path json = directory.resolve("path.json");

    assertThat(
            Bench.run(
                List.of("path", "--rounds", "1", "--seconds", "1", "--json", json.toString())))
        .isZero();

    JsonNode rows = JsonMapper.shared().readTree(json).required("values");
    assertThat(rows).hasSize(12).allMatch(row -> row.size() == 9);
    assertThat(rows.required("1 stream out, Gbit/s"))
        .allMatch(cell -> cell.required(0).doubleValue() > 0);
  }

  @ParameterizedTest
  @CsvSource({"gigabit, 4, 3", "pooling, 6, 2"})
  void allSidesOfALimitedLinkHaveEachFigure(
      String name, int rows, int sides, @TempDir Path directory) {
    Path json = directory.resolve("result.json");
    assertThat(
            Bench.run(List.of(name, "--rounds", "1", "--seconds", "1", "--json", json.toString())))
        .isZero();
    assertThat(JsonMapper.shared().readTree(json).required("values"))
        .hasSize(rows)
        .allSatisfy(row ->
            assertThat(row).hasSize(sides).allMatch(cell -> cell.required(0).doubleValue() > 0));
  }
}
