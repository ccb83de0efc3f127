package braid.cli;

import braid.daemon.host.HostChecks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Starts `braid` from the classes that are under test.
@NullMarked
public final class BraidJvm {
  private BraidJvm() {}

  /// The command line of `braid ARGUMENTS`; the caller may change the list.
  ///
  /// @param options more options of the JVM. Without any, it is the built application if there is
  ///                one, which starts faster from its archive of classes
  public static List<String> command(List<String> options, String... arguments) {
    if (arguments.length > 0
        && arguments[0].equals("node")
        && !List.of(arguments).contains("--help")) {
      // Without io_uring this skips the test, which would otherwise wait for the node in vain.
      HostChecks.requireIoUring();
    }
    String app = System.getProperty("braid.app");
    List<String> command =
        new ArrayList<>(
            app != null && options.isEmpty() ? List.of(app + "/bin/braid") : java(options));
    command.addAll(List.of(arguments));
    return command;
  }

  private static List<String> java(List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // These processes end before C2 would pay for itself.
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx96m"));
    command.add("--enable-native-access=ALL-UNNAMED");
    // As the start script does.
    Stream.of(System.getenv().getOrDefault("BRAID_JAVA_OPTIONS", "").split("\\s+"))
        .filter(word -> !word.isEmpty())
        .forEach(command::add);
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Braid.class.getName()));
    return command;
  }
}
