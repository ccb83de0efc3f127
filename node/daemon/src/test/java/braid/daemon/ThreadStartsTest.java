package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every thread of the program starts through [braid.port.thread.Threads], which reports its failure.
class ThreadStartsTest {
  private static final Pattern START =
      Pattern.compile(
          "new Thread\\(|Thread\\.(of|start)(Virtual|Platform)|commonPool|parallelStream");
  private static final List<String> MODULES =
      List.of(
          "port",
          "virtio-spec",
          "kernel-shim",
          "host-backend",
          "guest-frontend",
          "ssi-netstack",
          "cluster/fabric",
          "node/cli");

  /// The JVM's own end runs a hook, which nothing outlives.
  private static final List<String> OTHERS =
      List.of("Threads.java", "CaptureCommand.java", "FullScreen.java");

  @Test
  void noThreadIsStartedAnywhereElse() throws IOException {
    List<String> found = new ArrayList<>();
    int read = 0;
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Checkout.file(module, "src", "main", "java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          read++;
          String name = file.getFileName().toString();
          if (!OTHERS.contains(name) && START.matcher(Files.readString(file)).find()) {
            found.add(name);
          }
        }
      }
    }
    assertThat(read).isGreaterThan(200);
    assertThat(found).isEmpty();
  }
}
