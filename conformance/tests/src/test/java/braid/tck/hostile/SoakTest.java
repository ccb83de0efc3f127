package braid.tck.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The soak in small, against a node process of what was just compiled: enough to keep it working.
/// Only the long one (`./dev soak`) shows whether memory stays flat.
@Tag("real")
@Tag("long")
class SoakTest {
  @Test
  void hostileGuestsHarmNobodyElse() throws IOException {
    List<String> braid =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-Xmx96m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            "braid.cli.Braid");
    Soak.Result result = Soak.run(braid, 12, 7, System.out::println);
    System.out.println(result.summary());
    assertThat(result.summary()).as("the last look measured").doesNotContain(" 0 threads");
    assertThat(result.faults()).isEmpty();
    assertThat(result.sessions()).isGreaterThan(40);
    assertThat(result.frames()).isGreaterThan(10_000);
  }
}
