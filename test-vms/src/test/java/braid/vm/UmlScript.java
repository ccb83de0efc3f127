package braid.vm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs a test's shell script in user-mode Linux, whose kernel has VLANs. The script finds the
/// built application in `$app` and the kernel's modules below `/run/modules`. It can use the
/// functions `await` and `space`.
final class UmlScript {
  /// The guest has a /tmp of its own, where the application may lie on the host.
  private static final String SET_UP =
      """
      mkdir /run/host && mount -t hostfs -o ro none /run/host
      export JAVA_HOME='%s' app='/run/host%s'
      mkdir -p /run/modules/lib
      ln -s '/run/host%s' /run/modules/lib/modules

      # await COMMAND...: for less time than a switch keeps an address.
      await() {
        end=$(($(date +%%s) + 120))
        until "$@" >/dev/null 2>&1; do
          [ "$(date +%%s)" -lt $end ] || { echo "failed: $*" && exit 1; }
          sleep 0.3
        done
      }

      space() {
        ip netns add "$1"
        ip -n "$1" link set lo up
        ip netns exec "$1" sysctl -qw net.ipv6.conf.default.disable_ipv6=1
      }
      """;

  private UmlScript() {}

  /// Runs `src/test/resources/NAME.sh`, which must succeed, and returns what it has printed.
  static String run(String name) throws IOException {
    return run(name, UmlVm.Kernel.NEW);
  }

  /// The same in the given kernel.
  static String run(String name, UmlVm.Kernel kernel) throws IOException {
    return run(name, Files.readString(Path.of("src", "test", "resources", name + ".sh")), kernel);
  }

  /// The same with the script's text.
  static String run(String name, String script, UmlVm.Kernel kernel) throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", name + "-" + kernel))) {
      UmlVm vm = UmlVm.start(testbed, new UmlVm.Options("host", 1536, List.of(), "", kernel));
      vm.awaitReady(Guest.BOOT);
      String setUp =
          SET_UP.formatted(
              System.getProperty("java.home"),
              BraidProgram.launcher().toRealPath().getParent().getParent(),
              kernel.modules().toRealPath());
      return vm.agent().check(setUp + script, Duration.ofMinutes(15));
    }
  }
}
