package braid.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The decisions of `./dev`. A copy of the script runs with stubs for the machine's privileges and
/// for all that installs or builds.
class DevScriptTest {
  /// The variable `LACKS` names the privileges that the machine lacks.
  private static final String STUBS =
      """
      for check in namespaces tun io_uring; do
        eval "check_$check() { [[ \\${LACKS:-} != *$check* ]] || \\$1 'no $check' remedy; }"
      done
      is_root() { [[ ${LACKS:-} != *root* ]]; }
      for step in check_system check_ownership need_packages need_packages_of need_jdk need_guests \\
        need_maven need_linters need_libvirt lint_scripts keep_processors_awake; do
        eval "$step() { :; }"
      done
      memory_limit() { echo "${MEMORY:-4096}"; }
      df() { echo "${DISK:-9999}"; }
      build_app() { echo built; }
      run_main() { echo "ran $2 with $BRAID_WIRING"; }
      maven() {
        echo "$*" >>"$ROOT/maven.calls"
        [[ $* != *"${FAILS:-nothing}"* ]] || return 1
        [ "$1" = test ] || return 0
        printf '[INFO] %s\\n' "Tests run: ${RUN:-1}, Failures: 0, Errors: 0, Skipped: ${SKIPPED:-0}" 'BUILD SUCCESS'
        [ -z "${SILENT:-}" ] || return 0
        mkdir -p node/cli/target/surefire-reports
        echo '<testcase name="m"/>' >node/cli/target/surefire-reports/TEST-OneTest.xml
      }
      """;

  @TempDir Path checkout;

  @BeforeEach
  void copyTheScript() throws Exception {
    run("cp -r '%1$s/dev' '%1$s/dev.d' '%1$s/.ci' '%1$s/pom.xml' .".formatted(Checkout.ROOT));
    stub(STUBS);
  }

  static Stream<String> verbs() throws IOException {
    return Stream.concat(
        Pattern.compile("(?m)^verb_(\\w+)\\(\\)")
            .matcher(Files.readString(Checkout.file("dev")))
            .results()
            .map(verb -> verb.group(1)),
        Stream.of("doctor"));
  }

  @ParameterizedTest
  @MethodSource("verbs")
  void helpComesBeforeAnyCheckOrBuild(String verb) throws Exception {
    stub("exit 9");

    assertThat(run("./dev " + verb + " --help"))
        .containsIgnoringCase("usage")
        .contains(verb)
        .endsWith("exit 0\n")
        .isEqualTo(run("./dev help " + verb));
  }

  @ParameterizedTest
  @ValueSource(strings = {"braid alpha --help", "exec guest -- ls --help", "--cluster -- -h"})
  void anotherProgramsHelpIsPassedOn(String arguments) throws Exception {
    stub("exit 9");

    assertThat(run("./dev vm " + arguments)).isEqualTo("exit 9\n");
  }

  @ParameterizedTest
  @CsvSource({
    "./dev demo, namespaces",
    "LACKS=root ./dev demo, namespaces",
    "LACKS=namespaces ./dev demo, sockets",
    "LACKS=tun ./dev vm --cluster, sockets",
    "LACKS=io_uring ./dev conformance device:braid, sockets",
    "./dev demo --wiring sockets --json bridge, sockets",
    "LACKS=tun ./dev vm --run true, sockets",
    "./dev vm --cluster --wiring=sockets, sockets",
    "BRAID_WIRING=sockets ./dev conformance, sockets",
    "BRAID_WIRING=sockets ./dev demo --wiring namespaces, namespaces",
    "./dev demo wiring --wiring mesh, namespaces"
  })
  void theWiringFollowsTheOptionTheVariableAndTheMachine(String command, String wiring)
      throws Exception {
    assertThat(run(command)).endsWith(" with " + wiring + "\nexit 0\n");
  }

  @Test
  void theFrontEndForAnImageGetsThePackageAndUefi() throws Exception {
    stub("build_package() { echo packaged; }; need_packages() { echo \"$*\"; }");

    assertThat(run("./dev vm --disk a --front-end")).contains("ovmf", "packaged");
    assertThat(run("./dev vm --cluster")).contains("built").doesNotContain("ovmf", "packaged");
  }

  @Test
  void anOrdinaryUserIsNotAskedForUefiBeforeADiskNeedsIt() throws Exception {
    stub("need_packages() { echo \"$*\"; }; need_packages_of() { echo \"$*\"; }");

    assertThat(run("LACKS=root ./dev vm --cluster --disk a"))
        .doesNotContain("ovmf", "uefi")
        .endsWith("ran braid.vm.interactive.VmCommand with namespaces\nexit 0\n");
  }

  @Test
  void aContainersImageGetsUefiWhileItIsBuilt() throws Exception {
    stub("need_packages() { echo \"$*\"; }");

    assertThat(run("LACKS=namespaces ./dev setup")).contains("ovmf").endsWith("exit 0\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./dev demo bridge",
        "./dev demo --wiring namespaces",
        "./dev vm",
        "./dev conformance driver:uml",
        "./dev soak",
        "./dev bench ring",
        "./dev test --all",
        ".ci/run"
      })
  void whatCannotWorkSaysWhyBeforeItBuildsAndNamesWhatDoes(String command) throws Exception {
    assertThat(run("LACKS=io_uring " + command))
        .contains("error: no io_uring", "need no privilege: ./dev demo")
        .doesNotContain("built")
        .endsWith("exit 1\n");
  }

  @ParameterizedTest
  @CsvSource({
    "MEMORY=1024, need 2 GiB",
    "DISK=1000, set BRAID_CACHE",
    "DISK=10, has 10 MiB free",
    "BRAID_CACHE=$PWD/a:b, without a colon",
    "BRAID_CACHE=$PWD$(printf /%0200d 1 2 3), at most 500 characters",
    "BRAID_WIRING=cables, give namespaces or sockets"
  })
  void anUnsuitableMachineIsRefusedBeforeTheBuild(String setting, String message) throws Exception {
    assertThat(run(setting + " ./dev demo"))
        .contains(message)
        .doesNotContain("built")
        .endsWith("exit 1\n");
  }

  @Test
  void withAllPrivilegesNoTestIsLeftOutOrMaySkip() throws Exception {
    assertThat(run("./dev test")).doesNotContain("Left out").endsWith("exit 0\n");
    assertThat(testRuns())
        .hasSize(4)
        .allSatisfy(call -> assertThat(call).contains("-Preal", "requireIoUring"));
  }

  @Test
  void inAContainerTheTestsWithSocketsRunAndTheLastLinesSayWhatDidNot() throws Exception {
    assertThat(run("LACKS=namespaces,io_uring ./dev test"))
        .containsSubsequence("Left out", "no namespaces", "no io_uring", "4 passed, 0 failed")
        .endsWith("exit 0\n");
    assertThat(testRuns())
        .hasSize(4)
        .allSatisfy(call ->
            assertThat(call)
                .contains("(!real | sockets)")
                .doesNotContain("-Preal", "requireIoUring"));
  }

  @Test
  void aFaultOfFormatOrLintFailsBeforeTheBuild() throws Exception {
    assertThat(run("FAILS=spotless ./dev test"))
        .contains("./dev format")
        .doesNotContain("built")
        .endsWith("exit 1\n");
    stub("lint_scripts() { false; }");
    assertThat(run("./dev test")).doesNotContain("built").endsWith("exit 1\n");
    assertThat(testRuns()).isEmpty();
  }

  /// Each fault happens where the tests of `ssi-netstack` would run, which is in the background.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "without_deadlines() { exit 0; }",
        "renice() { kill -KILL $BASHPID; }",
        "renice() { SHELL_OF_STAGE=$BASHPID; maven() { kill -KILL $SHELL_OF_STAGE; }; }",
        "renice() { maven() { kill -KILL $BASHPID; }; }",
        "renice() { RUN=0; }",
        "renice() { SKIPPED=1; }",
        "renice() { maven() { echo 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0';"
            + " printf '[INFO] BUILD %s\\n' SUCCESS FAILURE; }; }"
      })
  void aStageThatIsLostOrRunsNoTestFailsThePart(String fault) throws Exception {
    stub(fault);

    assertThat(run("./dev test --part extended"))
        .containsPattern("part extended FAILED after \\d+ s: simulated \\(")
        .endsWith("exit 1\n");
    assertThat(checkout.resolve("target/passed-parts")).isEmptyDirectory();
  }

  @Test
  void aPartWithoutAStageFails() throws Exception {
    stub("part_extended() { :; }");

    assertThat(run("./dev test --part extended")).contains("no stage has run").endsWith("exit 1\n");
  }

  @Test
  void aModuleMustReportTestsInThePartsThatItsTagsName() throws Exception {
    writeTest("@" + "Tag(\"extended\")");

    assertThat(run("SILENT=1 ./dev test --part default")).endsWith("exit 0\n");
    assertThat(run("./dev test --part extended")).endsWith("exit 0\n");
    assertThat(run("SILENT=1 ./dev test --part extended"))
        .contains("the module node/cli has reported no test")
        .endsWith("exit 1\n");
  }

  @Test
  void thePartWorkflowRunsItsStepsExceptTheOneThatChangesTheKernel() throws Exception {
    run("cp -r '%s/.github' .".formatted(Checkout.ROOT));
    stub(
        """
        for step in need_container_image new_container git; do eval "$step() { :; }"; done
        in_container() { echo "$1"; }
        """);

    assertThat(run("./dev test --part workflow && cat target/test-logs/workflow/*.log"))
        .contains("./dev setup", "sh -ec '.ci/run'", "sh -ec './dev test --part guests'")
        .doesNotContain("/proc/sys")
        .endsWith("exit 0\n");
    run("echo '      - uses: another/action@v1' >>.github/workflows/ci.yml");
    assertThat(run("./dev test --part workflow")).contains("cannot be run").endsWith("exit 1\n");
  }

  @Test
  void aPriorityThatCannotBeSetStopsNothing() throws Exception {
    stub("renice() { false; }");

    assertThat(run("./dev test")).contains("4 passed, 0 failed").endsWith("exit 0\n");
  }

  @ParameterizedTest
  @CsvSource({"OneTest, -Dtest=OneTest", "OneTest#m, -Dtest=OneTest#m", "cli, !extended"})
  void aNameSelectsItsModuleAndBuildsNoApplication(String name, String option) throws Exception {
    writeTest("");

    assertThat(run("./dev test " + name)).doesNotContain("built").endsWith("exit 0\n");
    assertThat(testRuns()).singleElement().asString().contains("-pl node/cli ", option);
  }

  @Test
  void aSelectionWithoutATestThatCanRunFails() throws Exception {
    writeTest("@" + "Tag(\"real\")");

    assertThat(run("./dev test OtherTest")).contains("neither a test class").endsWith("exit 2\n");
    assertThat(run("LACKS=root ./dev test OneTest")).contains("not root").endsWith("exit 1\n");
    assertThat(run("RUN=0 ./dev test OneTest")).contains("no test has run").endsWith("exit 1\n");
  }

  @Test
  void onlyAChangeOfTheSourcesBuildsAgain() throws Exception {
    stub(
        """
        JAVA_HOME=%s
        compiling_maven() { echo build >>"$ROOT/builds"; }
        build_app() { COMMIT=$NAME; build_jars; }
        """
            .formatted(System.getProperty("java.home")));

    run("mkdir .mvn; NAME=a ./dev build; echo text >README.md; NAME=b ./dev build");
    assertThat(checkout.resolve("builds")).hasContent("build");
    writeTest("");
    run("NAME=b ./dev build");
    assertThat(checkout.resolve("builds")).hasContent("build\nbuild");
  }

  @Test
  void aLaterRunAsksAnotherMirror() throws Exception {
    stub("build_app() { trixie_apt true; }");

    run("for port in 1 2; do BRAID_DEBIAN_MIRROR=http://127.0.0.1:$port/ ./dev build; done");

    assertThat(Files.readAllLines(checkout.resolve("cache/trixie/sources.list")))
        .hasSize(3)
        .allMatch(line -> line.contains("http://127.0.0.1:2/debian"));
  }

  @Test
  void aKilledRunLeavesNoProcess() throws Exception {
    stub("maven() { sh -c 'touch begun; exec sleep 600'; }");
    Process dev = shell("exec ./dev test").start();
    await().until(() -> Files.exists(checkout.resolve("begun")));
    List<ProcessHandle> started = dev.descendants().toList();

    dev.toHandle().destroyForcibly();

    assertThat(started).hasSizeGreaterThan(3);
    // A container's first process may never collect an orphan, which then has no command.
    await().until(() -> started.stream().allMatch(each -> each.info().command().isEmpty()));
  }

  private void writeTest(String source) throws IOException {
    Path folder = Files.createDirectories(checkout.resolve("node/cli/src/test/java/braid"));
    Files.writeString(folder.resolve("OneTest.java"), source);
  }

  private List<String> testRuns() throws IOException {
    return Files.readAllLines(checkout.resolve("maven.calls")).stream()
        .filter(call -> call.startsWith("test "))
        .toList();
  }

  /// Appends to the file that the script sources last.
  private void stub(String functions) throws IOException {
    Files.writeString(
        checkout.resolve("dev.d/doctor.sh"), functions + "\n", StandardOpenOption.APPEND);
  }

  private ProcessBuilder shell(String script) {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", script).directory(checkout.toFile());
    shell.environment().remove("BRAID_WIRING");
    shell.environment().put("BRAID_CACHE", checkout.resolve("cache").toString());
    return shell.redirectErrorStream(true);
  }

  /// Returns the script's output, and in the last line its exit status.
  private String run(String script) throws IOException {
    try (var output = shell(script + "; echo exit $?").start().inputReader()) {
      return output.readAllAsString();
    }
  }
}
