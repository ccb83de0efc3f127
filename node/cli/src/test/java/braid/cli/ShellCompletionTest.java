package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `braid completion` prints, in the shells themselves: a person presses Tab.
@Tag("real")
@Timeout(120)
@Tag("long")
class ShellCompletionTest {
  /// Types a line and a tab at the terminal of a shell, in which `braid` only says what it was
  /// given. Arguments: the shell, what it runs first, the line.
  private static final String TYPIST =
      """
      zmodload zsh/zpty
      zpty shell "$1"
      zpty -w shell "$2; braid() { echo GI''VEN:\\$*:; }; echo REA''DY"
      zpty -r shell screen '*READY*'
      zpty -w shell "$3"$'\\t'
      zpty -r shell screen '*GIVEN:*:*'
      print -r -- "$screen"
      """;

  private static final String COMPINIT = "autoload -Uz compinit; compinit -u -D";

  @TempDir private Path folder;

  private Path script(String shell, String name) throws IOException {
    Path script = folder.resolve(name);
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(script))) {
      int code =
          Braid.commandLine("completion").setOut(out).execute("completion", "--shell", shell);
      assertThat(code).isZero();
    }
    return script;
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  @ParameterizedTest
  @CsvSource({
    "braid st, status",
    "braid bond set-a, bond set-active",
    "braid events --ty, events --type",
    "braid completion --shell z, completion --shell zsh",
  })
  void bashAndZshCompleteALine(String line, String whole) throws Exception {
    String bash = "source " + script("bash", "braid.bash");
    String fpath = "fpath=(" + script("zsh", "_braid").getParent() + " $fpath); ";
    for (List<String> shell :
        List.of(
            List.of("bash --norc -i", bash),
            List.of("zsh -f -i", fpath + COMPINIT),
            List.of("zsh -f -i", COMPINIT + "; " + bash))) {
      assertThat(run("zsh", "-f", "-c", TYPIST, "typist", shell.get(0), shell.get(1), line))
          .as("%s", shell)
          .contains("GIVEN:" + whole + ":")
          .doesNotContain("not found");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'braid st', status",
    "'braid --ver', --version",
    "'braid bond set-a', set-active",
    "'braid bond set-active --so', --socket",
    "'braid status -o j', json",
    "'braid completion --shell ', fish",
    "'braid config check /et', /etc/",
  })
  void fishOffersWhatFits(String line, String offered) throws Exception {
    String source = "source " + script("fish", "braid.fish");
    assertThat(run("fish", "--no-config", "-c", source + "; complete -C '" + line + "'").lines())
        .anyMatch(each -> each.split("\t", 2)[0].equals(offered));
  }

  @Test
  void thePackagePutsThemWhereDebiansShellsLook() throws Exception {
    String folders = Files.readString(Checkout.file("dev.d", "package.sh"));
    assertThat(folders)
        .contains(
            "/usr/share/bash-completion/completions/braid\"",
            "/usr/share/zsh/vendor-completions/_braid\"",
            "/usr/share/fish/vendor_completions.d/braid.fish\"");
    assertThat(run("zsh", "-f", "-c", "print -l $fpath").lines())
        .contains("/usr/share/zsh/vendor-completions");
    assertThat(run("fish", "-c", "string join \\n $fish_complete_path").lines())
        .contains("/usr/share/fish/vendor_completions.d");
  }
}
