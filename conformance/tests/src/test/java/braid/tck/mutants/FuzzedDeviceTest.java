package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.hostile.Fuzz;
import braid.tck.hostile.Vitals;
import braid.tck.report.Subject;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The fuzz mode on the kit's own device, whole and with a fault.
@Tag("long")
class FuzzedDeviceTest {
  private static final int PATIENCE_MILLIS = 1_000;

  @TempDir Path folder;

  /// A device in this process.
  private final class Here implements Fuzz.Device {
    private final BiFunction<Path, Path, AutoCloseable> starter;
    private @Nullable AutoCloseable running;

    Here(BiFunction<Path, Path, AutoCloseable> starter) {
      this.starter = starter;
      restart();
    }

    @Override
    public Subject subject() {
      return new Subject(folder.resolve("near"), PATIENCE_MILLIS, false);
    }

    @Override
    public void restart() {
      close();
      running = starter.apply(folder.resolve("near"), folder.resolve("far"));
    }

    @Override
    public @Nullable Vitals vitals() {
      return null;
    }

    @Override
    public void close() {
      try {
        if (running != null) {
          running.close();
        }
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void aGoodDeviceStandsIt() {
    try (Here device = new Here(new ReferenceTarget())) {
      Fuzz.Result result = Fuzz.run(device, 20, 300, 1, _ -> {});
      assertThat(result.faults()).isEmpty();
      assertThat(result.steps()).isGreaterThanOrEqualTo(300);
    }
  }

  /// It never again accepts anything once it was told an MTU.
  @Test
  void theShortestWayToAFaultIsFound() throws Exception {
    Mutant fault =
        new Mutant(
            Path.of("../kit/src/main/java/braid/tck/device/BackEnd.java"),
            "braid.tck.device.BackEnd",
            List.of(
                List.of(
                    "private void order(WireMessage message) {",
                    """
                    private void order(WireMessage message) {
                      Breach.unless(!conduct.unknownFlags, "broken");
                      conduct.unknownFlags |= message.request() == Request.NET_SET_MTU;
                    """)),
            List.of(),
            List.of(),
            false);
    try (Here device = new Here(fault.in(ReferenceTarget.class, "braid.tck.device"))) {
      Fuzz.Result result = Fuzz.run(device, 0, 100_000, 1, _ -> {});
      assertThat(result.faults()).singleElement().asString().contains("serves nobody any more");
      assertThat(result.shortest())
          .containsExactly("a guest connects and sets its rings up", "NET_SET_MTU");
    }
  }
}
