package braid.vm.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The machine on which a figure was measured.
public final class Environment {
  private Environment() {}

  /// Processors, kernel, Java, load average of now.
  public static ObjectNode describe() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("processors", Runtime.getRuntime().availableProcessors())
        .put("cpu", line("/proc/cpuinfo", "model name"))
        .put("kernel", System.getProperty("os.version"))
        .put("java", System.getProperty("java.vm.version"))
        .put("load_average", load())
        .put("date", java.time.LocalDate.now(java.time.ZoneOffset.UTC).toString());
  }

  /// The same, all as text.
  public static Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    describe().forEachEntry((name, value) -> texts.put(name, value.asString()));
    return texts;
  }

  /// The load average of the last minute, as the kernel prints it.
  public static String load() {
    return line("/proc/loadavg", "").split(" ", 2)[0];
  }

  private static String line(String file, String start) {
    try (var lines = Files.lines(Path.of(file))) {
      return lines
          .filter(l -> l.startsWith(start))
          .findFirst()
          .map(l -> l.substring(l.indexOf(':') + 1).trim())
          .orElse("unknown");
    } catch (IOException e) {
      return "unknown";
    }
  }
}
