package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the kernel says of a thread, in a process that another program has restricted. Needs root.
@Tag("real")
class RealTimeClassTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          env                                               | usable 0/-20 1/-20 0/-20 thrown 0/-20
          prlimit --rttime=200000                           | unusable 0/-20
          chrt --batch 0                                    | unusable 3/-20
          prlimit -r0 -e0 setpriv --bounding-set=-sys_nice  | unusable 0
          """)
  void aThreadIsInTheClassOnlyDuringAnActionAndOnlyWhereThatIsHarmless(
      String starter, String policiesAndNiceValues) throws IOException {
    List<String> command = new ArrayList<>(List.of(starter.split(" ", -1)));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:ActiveProcessorCount=2",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Child.class.getName()));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(String.join(" ", child.inputReader().lines().toList()))
        .isEqualTo(policiesAndNiceValues);
  }

  /// Prints its policy, and its nice value unless it could not change that.
  static final class Child {
    // Fields 19 and 41 of proc_pid_stat(5), counted from the end of the name.
    private static final int NICE = 16;
    private static final int POLICY = 38;

    private static boolean raised;

    static void main() {
      raised = ThreadPriority.raise();
      boolean usable = RealTimeClass.usable();
      System.out.println(usable ? "usable" : "unusable");
      print();
      if (usable) {
        RealTimeClass.run(Child::print);
        print();
        try {
          RealTimeClass.run(() -> {
            throw new IllegalStateException("thrown");
          });
        } catch (IllegalStateException e) {
          System.out.println(e.getMessage());
        }
        print();
      }
    }

    private static void print() {
      try {
        String stat = Files.readString(Path.of("/proc/thread-self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        System.out.println(fields[POLICY] + (raised ? "/" + fields[NICE] : ""));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
