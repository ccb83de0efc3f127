package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import braid.port.text.ShellWord;
import braid.vm.Child;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `./dev vm --run` with our guest, and a script that uses the commands of a second terminal.
@Tag("real")
@Tag("long")
class VmScriptTest {
  /// The command with a build directory of its own, which is its first argument.
  static final class Main {
    public static void main(String[] arguments) {
      String[] rest = List.of(arguments).subList(1, arguments.length).toArray(String[]::new);
      System.exit(VmCommand.commandLine(Path.of(arguments[0])).execute(rest));
    }
  }

  @Test
  @Tag("sockets")
  void withoutPrivileges() throws IOException {
    assertScriptRuns("sockets");
  }

  @Test
  void withNamespaces() throws IOException {
    assertScriptRuns("namespaces");
  }

  private static void assertScriptRuns(String wiring) throws IOException {
    Path target = Path.of("target", "logs", "vm-script-" + wiring).toAbsolutePath();
    try (Testbed testbed = Testbed.openUnprivileged(target)) {
      List<String> options = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
      if (System.getProperty("braid.app") != null) {
        options.add("-Dbraid.app=" + System.getProperty("braid.app"));
      }
      List<String> vm = JavaProcess.line(Main.class, options, target.toString());
      Path script = Checkout.ROOT.resolve("test-vms/src/test/sh/vm-script.sh");
      List<String> command =
          new ArrayList<>(List.of("env", "VM=" + ShellWord.line(vm), "WIRING=" + wiring));
      command.addAll(vm);
      command.addAll(
          List.of(
              "--wiring", wiring, "--rate", "5", "--memory", "600M", "--run", script.toString()));
      Child run = testbed.start("vm", null, command);

      int status = run.awaitExit(Duration.ofMinutes(15));

      assertThat(run.console().lines())
          .contains("all checks hold")
          .anyMatch(line -> line.contains("alpha's bond all: lan -> "));
      assertThat(status).as("the script's own status").isEqualTo(42);
      assertThat(Files.isSymbolicLink(target.resolve("vm-cluster"))).isFalse();
    }
  }
}
