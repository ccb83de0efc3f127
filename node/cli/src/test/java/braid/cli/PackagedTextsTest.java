package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec;
import braid.port.Checkout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the Debian package shows to shells, to `man`, to the journal, to udev and to systemd.
class PackagedTextsTest {
  private static final Path DEBIAN = Checkout.file("packaging/debian");

  private static String run(String... words) {
    StringWriter out = new StringWriter();
    assertThat(Braid.commandLine(words[0]).setOut(new PrintWriter(out)).execute(words)).isZero();
    return out.toString();
  }

  @Test
  void eachCommandHasAManualPage(@TempDir Path folder) throws IOException {
    assertThat(run("manual", folder.toString())).isEmpty();
    try (Stream<Path> pages = Files.list(folder)) {
      assertThat(pages.map(page -> page.getFileName().toString()))
          .contains("braid.1", "braid-node.1", "braid-bond-set.1")
          .doesNotContain("braid-help.1", "braid-rehearse.1", "braid-manual.1");
    }
    List<String> node = Files.readAllLines(folder.resolve("braid-node.1"));
    assertThat(node)
        .contains(
            "braid\\-node \\- Serves guests' network devices on this host",
            "\\fB\\-\\-workers\\fR=\\fIN\\fR",
            ".SH EXAMPLES",
            ".BR braid (1)");
    assertThat(node)
        .as("only macros begin with a dot")
        .allMatch(line -> !line.matches("[.'][^A-Za-z].*"));
  }

  @Test
  void udevGivesTheServiceOnlyTheMacvtapsThatANodeMakes() throws IOException {
    String rule =
        Files.readAllLines(DEBIAN.resolve("60-braid.rules")).stream()
            .filter(line -> line.startsWith("SUBSYSTEM==\"macvtap\""))
            .collect(Collectors.joining());
    String glob = rule.replaceFirst(".*KERNELS==\"([^\"]*)\".*", "$1");
    PathMatcher names = FileSystems.getDefault().getPathMatcher("glob:" + glob);
    for (String uplink : List.of("eth0", "enx0123456789ab")) {
      assertThat(Path.of(NicSpec.option("a0=macvtap:" + uplink).made())).matches(names::matches);
    }
    assertThat(names.matches(Path.of("macvtap0"))).as("libvirt's").isFalse();
  }

  /// systemd drops a `DeviceAllow` for a class of devices that the kernel does not know yet.
  @Test
  void theServiceStartsAfterTheMacvtapModuleIsLoaded() throws IOException {
    assertThat(Files.readAllLines(DEBIAN.resolve("braid.service")))
        .contains("DeviceAllow=char-macvtap rw")
        .anyMatch(line -> line.matches("Wants=.*modprobe@macvtap.service.*"))
        .anyMatch(line -> line.matches("After=.*modprobe@macvtap.service.*"));
  }

  @Test
  void fishCompletesCommandsWhereTheyCanStand() {
    assertThat(run("completion", "--shell", "fish").lines())
        .contains(
            "complete -c braid -n '__fish_use_subcommand' -a bond -d 'Shows and steers bonds'")
        .anyMatch(line ->
            line.startsWith(
                    "complete -c braid -n '__fish_seen_subcommand_from bond; and not"
                        + " __fish_seen_subcommand_from ")
                && line.contains("' -a set-mode "))
        .anyMatch(line -> line.contains("'__fish_seen_subcommand_from node' -l config -rF "))
        .as("quotes are closed")
        .allMatch(line -> line.replace("\\'", "").chars().filter(c -> c == '\'').count() % 2 == 0);
  }

  @Test
  void zshFindsItsFunction() {
    assertThat(run("completion", "--shell", "zsh")).startsWith("#compdef braid\n");
  }

  @Test
  void theJournalGetsTheLevelOfEachLine() {
    LogRecord record = new LogRecord(Level.WARNING, "first\nsecond");
    assertThat(new LogLine(true).format(record)).isEqualTo("<4>first\n<4>  second\n");
    assertThat(new LogLine(false).format(record)).matches("[0-9:.]{12} WARNING first\n  second\n");
  }
}
