package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.HelpFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Help.Ansi;

/// `./dev vm` without a guest. `vm-on-terminal.sh` boots them.
class VmCommandTest {
  @TempDir Path target;
  private final StringWriter errors = new StringWriter();

  @ParameterizedTest
  @CsvSource({
    "--disk missing.img, there is no such file",
    "--kernel ., no readable file",
    "--disk pom.xml --append quiet, Add --kernel",
    "--cluster --guest --packed, Omit --guest",
    "--clutser, --cluster",
    "cluster, Did you mean --cluster",
    "--run missing.sh, there is no such file",
    "--run pom.xml, chmod +x",
    "--memory 1T, such as 768M",
    "--memory 9999999G, --memory is 64 to",
    "--processors 0, --processors is 1 to 64",
    "--rate 0, --rate is 1 to",
    "--wiring cables, cables",
    "--front-end --append quiet, Add --disk",
    "--front-end --kernel pom.xml --disk pom.xml, ./dev package",
    "exec guest, WORD",
    "exec guest --, a command",
    "pull, HOST",
    "pull alpha beta, beta"
  })
  void wrongArgumentsStartNothing(String arguments, String message) {
    assertThat(run(arguments.split(" "))).isEqualTo(2);
    assertThat(errors.toString()).contains(message);
    assertThat(target).isEmptyDirectory();
  }

  /// A cluster that answers every request in one way, and whose programs copy their input.
  private record Cluster(UnaryOperator<List<String>> answers) implements SessionSocket.Service {
    @Override
    public List<String> answer(List<String> request) {
      return answers.apply(request);
    }

    @Override
    public int exec(
        String name, List<String> command, InputStream in, OutputStream out, OutputStream err) {
      try {
        in.transferTo(out);
        err.write((name + command).getBytes(StandardCharsets.UTF_8));
        return 9;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static AutoCloseable serve(Path target, Path directory, String answer)
      throws IOException {
    return new SessionSocket(target).serve(directory, new Cluster(_ -> List.of(answer)));
  }

  @Test
  void aProgramOnAHostGetsItsArgumentsUnchangedAndGivesItsStatus() throws Exception {
    Path braid =
        Files.writeString(target.resolve("braid"), "printf '%s\\n' \"$@\" >\"$0.got\"; exit 7");
    Files.setAttribute(braid, "unix:mode", 0755);
    Cluster cluster =
        new Cluster(request ->
            Stream.concat(Stream.of("env", "PATH=" + target + ":/bin"), request.stream().skip(3))
                .toList());
    try (var _ = new SessionSocket(target).serve(target, cluster)) {
      assertThat(run("braid", "beta")).isEqualTo(7);
      assertThat(target.resolve("braid.got")).hasContent("help");
      assertThat(run("braid", "beta", "--help", "page", "a $b", "@pom.xml")).isEqualTo(7);
      assertThat(target.resolve("braid.got")).hasContent("--help\npage\na $b\n@pom.xml");
      assertThat(run("exec", "beta", "--", "braid", "--", "-h", "'a' \"b\"", "status"))
          .isEqualTo(7);
      assertThat(target.resolve("braid.got")).hasContent("--\n-h\n'a' \"b\"\nstatus");
    }
  }

  @Test
  void aProgramElsewhereHasItsStreamsAndItsStatus() throws Exception {
    byte[] input = new byte[1_000_000];
    new Random(1).nextBytes(input);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    try (var _ = serve(target, target, "")) {
      int status =
          new SessionSocket(target)
              .exec(
                  "pc1",
                  List.of("a\nb", ""),
                  new ByteArrayInputStream(input),
                  new PrintStream(out),
                  new PrintStream(err));
      assertThat(status).isEqualTo(9);
    }
    assertThat(out.toByteArray()).isEqualTo(input);
    assertThat(err).hasToString("pc1[a\nb, ]");
  }

  @Test
  void eachCheckoutReachesItsOwnClusterAndHasOnlyOne(@TempDir Path other) throws Exception {
    try (var _ = serve(target, target, "first");
        var _ = serve(other, other, "second")) {
      assertThat(new SessionSocket(target).ask(List.of("page"))).containsExactly("first");
      assertThat(new SessionSocket(other).ask(List.of("page"))).containsExactly("second");
      assertThat(run("--cluster")).isEqualTo(1);
      assertThat(errors.toString()).contains("already");
    }
    assertThat(run("exec", "guest", "--", "true")).isEqualTo(1);
    assertThat(errors.toString()).contains("no cluster runs");
  }

  @Test
  @Tag("real")
  void anotherUsersClusterIsNotAsked(@TempDir Path directory) throws Exception {
    Files.setAttribute(directory, "unix:uid", 65534);
    try (var _ = serve(target, directory, "done")) {
      assertThat(run("pull", "alpha")).isEqualTo(1);
    }
    assertThat(errors.toString()).contains("belongs to");
  }

  @Test
  void theHelpFileIsTheProgramsHelp() throws IOException {
    HelpFile.assertHolds("vm", VmCommand.commandLine(target).getUsageMessage(Ansi.OFF));
  }

  private int run(String... arguments) {
    return VmCommand.commandLine(target).setErr(new PrintWriter(errors)).execute(arguments);
  }
}
