package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guide shows the test of `examples/cable-test`, which the part `rootless` runs.
class GuideExampleTest {
  private static final Path EXAMPLE =
      Checkout.file("examples/cable-test/src/test/java/example/CableTest.java");

  @Test
  void theGuideShowsTheExample() throws IOException {
    String source = Files.readString(EXAMPLE);

    assertThat(Files.readString(Checkout.file("docs/test-vms.md")))
        .contains("```java\n" + source.substring(source.indexOf("class CableTest")) + "```");
  }

  @Test
  void itCompiles(@TempDir Path classes) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String path = System.getProperty("java.class.path");

    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, "-proc:none", "-cp", path, "-d", "" + classes, "" + EXAMPLE);

    assertThat(status).as("%s", errors).isZero();
  }
}
