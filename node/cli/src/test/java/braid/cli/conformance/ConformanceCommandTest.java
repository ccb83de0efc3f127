package braid.cli.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.cli.BraidJvm;
import braid.tck.Conformance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Element;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The kit's commands as a build server runs them: exit codes, reports, and no process left.
@Tag("extended")
@Timeout(180)
class ConformanceCommandTest {
  private static final String REPORTS = " --json j --junit x --html h --log log";
  private static final String FIRST = Conformance.cases().getFirst().name();
  private static final String BACK_END =
      ShellWords.join(
          List.of(
              System.getProperty("java.home") + "/bin/java",
              "-XX:TieredStopAtLevel=1",
              "--enable-native-access=ALL-UNNAMED",
              "-cp",
              System.getProperty("java.class.path"),
              EchoBackEnd.class.getName(),
              "a.sock"));

  /// Two devices that echo pass no frame to each other.
  private static final String FAILING =
      " conformance device --socket a.sock --far b.sock --patience 3 --wait 120 --start \"${BACK_END%a.sock} 'b.sock' & $BACK_END\" --only 'frames of all lengths leave unchanged'";

  @TempDir Path folder;

  private Process start(String line) throws IOException {
    String braid =
        "braid() { exec " + ShellWords.join(BraidJvm.command(List.of())) + " \"$@\"; }; ";
    // Whatever follows "--" belongs to QEMU.
    String command = line.replaceFirst("(?= -- )|$", REPORTS);
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", braid + command);
    builder.environment().put("BACK_END", BACK_END);
    builder.environment().put("FIRST", FIRST);
    return builder
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("out").toFile())
        .start();
  }

  private String run(int exitCode, String line) throws Exception {
    int code = start(line).waitFor();
    assertThat(code).as(read("out")).isEqualTo(exitCode);
    awaitNoProcess();
    return read("out");
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }

  private void awaitNoProcess() {
    await()
        .until(() ->
            ProcessHandle.allProcesses()
                .noneMatch(process -> {
                  try {
                    return Files.isSameFile(Path.of("/proc/" + process.pid() + "/cwd"), folder);
                  } catch (IOException _) {
                    return false;
                  }
                }));
  }

  private List<JsonNode> tests(String result) throws IOException {
    return new JsonMapper()
        .readTree(read("j"))
        .at("/targets/0/tests")
        .valueStream()
        .filter(test -> test.get("result").asString().equals(result))
        .toList();
  }

  private Element junit() throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(folder.resolve("x").toFile())
        .getDocumentElement();
  }

  private int count(String element) throws Exception {
    return junit().getElementsByTagName(element).getLength();
  }

  @Test
  void aStartedBackEndIsJudgedAndWhatDidNotRunIsSkipped() throws Exception {
    Files.writeString(folder.resolve("known"), FIRST);
    String out =
        run(
            0,
            "braid conformance device --socket a.sock --echo --start \"$BACK_END\" --wait 120 --only \"$FIRST\" --expected-failures known --write-expected-failures known");
    assertThat(out).contains("'" + FIRST + "' now passes");
    assertThat(read("known")).doesNotContain(FIRST);
    assertThat(tests("passed")).hasSize(1);
    assertThat(tests("left out")).hasSize(Conformance.cases().size() - 1).hasSize(count("skipped"));
    assertThat(read("h")).contains("not chosen by --only");
  }

  @Test
  void aFailureIsRepeatedByItsCommandAndCanBeExpected() throws Exception {
    run(1, "braid" + FAILING + " --write-expected-failures known");
    assertThat(count("failure")).as("with split and with packed rings").isEqualTo(2);
    String out =
        run(
            0,
            repeat().replaceFirst("^.*?braid conformance", "braid conformance")
                + " --expected-failures known");
    assertThat(out).contains("[expected failure]", "failures tolerated: 1");
    assertThat(tests("failed")).as("the command repeats one test").hasSize(1);
    assertThat(count("failure")).isZero();
  }

  @Test
  void aGeneratedFailureIsRepeatedByItsCommandAndCanBeExpected() throws Exception {
    String search = "generated sessions, packed ring, receive queue";
    String failing = "braid" + FAILING.replaceFirst("--only .*", "--rules --only '" + search + "'");
    run(1, failing + " --write-expected-failures known");
    assertThat(read("known").lines().skip(1))
        .containsExactly(search + ": traffic is intact with the usual choices");

    String out =
        run(
            0,
            repeat().replaceFirst("^.*?braid conformance", "braid conformance")
                + " --expected-failures known");

    assertThat(out).contains("[expected failure]", "failures tolerated: 1");
  }

  private String repeat() throws IOException {
    return tests("failed").getFirst().get("repeat").asString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unshare -Urn ", "unshare -n "})
  @Tag("real")
  void aRepeatCommandKeepsItsNamespace(String unshare) throws Exception {
    run(1, unshare + ShellWords.join(BraidJvm.command(List.of())) + FAILING);
    assertThat(repeat()).startsWith(unshare + "braid ");
  }

  @Test
  @Tag("real")
  void aNamespaceThatCannotBeMadeAgainIsAskedFor() throws Exception {
    String prepared = "unshare -n sh -c 'ip tuntap add t0 mode tap && exec \"$@\"' sh ";
    assertThat(run(1, prepared + ShellWords.join(BraidJvm.command(List.of())) + FAILING))
        .contains("repeat, only in an isolated network: ", NetworkIsolation.WARNING);
  }

  @Test
  @Tag("real")
  void aGatewayIsStartedInANamespaceWithNoWayOut() throws Exception {
    run(
        2,
        "braid conformance device --socket s --gateway --start 'readlink /proc/self/ns/net >ns; ip -o link >links'");
    assertThat(read("ns").strip())
        .isNotEqualTo(Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString());
    assertThat(read("links").lines().filter(line -> line.contains("UP")))
        .isNotEmpty()
        .allMatch(line -> line.matches("\\d+: (lo|kit0@kit1|kit1@kit0):.*"));
  }

  @Test
  @Tag("real")
  void aWrongArgumentOfQemuIsNoFaultOfTheDriver() throws Exception {
    assertThat(run(2, "braid conformance driver -- -bogus")).contains("-bogus: invalid option");
    assertThat(tests("failed")).isEmpty();
  }

  @Test
  @Tag("real")
  void aDiskThatDoesNotBootFailsAndQemuIsEnded() throws Exception {
    Files.write(folder.resolve("a, b:c"), new byte[1 << 20]);
    assertThat(run(1, "braid conformance driver --wait 3 --disk 'a, b:c'"))
        .contains("the console's last lines");
  }

  @Test
  void anAbsentDriverFailsWhateverIsTolerated() throws Exception {
    String command = "braid conformance driver --socket s --wait 1";
    run(1, command + " --write-expected-failures known");
    assertThat(folder.resolve("known")).doesNotExist();
    assertThat(junit().getAttribute("name")).endsWith("driver");
    assertThat(tests("passed")).isEmpty();
    assertThat(tests("failed")).hasSize(1);
    Files.writeString(folder.resolve("known"), tests("failed").getFirst().get("name").asString());
    run(1, command + " --expected-failures known");
    assertThat(count("error")).isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "device --socket s --wait 1 --start 'sleep 600 & sleep 600'|does not answer at s within",
        "device --socket s --start 'echo \"<no> &\"; exit 3'|exit code 3 (its last output: <no> &)",
        "device --socket s --wait 1 --start 'setsid -f sleep 600; sleep 600'|foreground",
        "device --socket out --start true|out is taken",
        "device --socket s --start true --skip nonsense|no test has that",
        "driver --socket s --write-expected-failures no/such|cannot be written",
        "driver --kernel out --qemu no-qemu|no-qemu is missing",
        "driver --socket s --without NONSENSE|no such optional feature",
        "device --socket out --gateway|passes the kit's traffic on",
        "device --socket out --gateway 10.0.2 --isolated|not an IPv4 address",
        "device --socket out --gateway --isolated --echo|Choose one of them",
        "driver --transport usb -- -m 1G|Choose from pci, mmio, mmio-legacy, ccw",
        "driver --socket s --start 'echo no; exit 3'|the front-end ended with exit code 3 (its last output: no)",
        "driver --start true --qemu no-qemu -- -m 1G|Choose one of them",
        "driver --without NONSENSE --qemu no-qemu -- -m 1G|no such optional feature",
        "device --socket out --duration -1|out of range",
        "device --socket out --only 'generated sessions, split ring: traffic is intact with size=71'|no test has that",
        "driver|there is no guest"
      })
  void wrongInputEndsWithItsCause(String arguments, String cause) throws Exception {
    assertThat(run(2, "braid conformance " + arguments)).contains(cause);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignalLeavesNoProcess(boolean kill) throws Exception {
    Process kit =
        start(
            "braid conformance device --socket s --wait 600 --start 'trap \"\" TERM; sleep 600 & touch begun; wait'");
    await().until(() -> Files.exists(folder.resolve("begun")));
    if (kill) {
      kit.destroyForcibly();
    } else {
      kit.destroy();
      assertThat(kit.waitFor()).isEqualTo(143);
      assertThat(read("j")).contains("the run was interrupted", "\"complete\":false");
      assertThat(count("skipped")).isEqualTo(Conformance.cases().size());
    }
    awaitNoProcess();
  }

  @Test
  void aSkippedTestIsNotReportedAsFailedWhenTheRunEndsEarly() throws Exception {
    String out = run(1, "braid conformance driver --socket s --wait 1 --skip 'the guest answers'");

    assertThat(tests("failed")).isEmpty();
    assertThat(count("failure")).isZero();
    assertThat(count("error")).isOne();
    assertThat(out)
        .contains("no front-end has connected", "skipped by --skip: the guest answers")
        .doesNotContain("FAIL");
  }

  @Test
  void reportsNameTheRingFormatsAndTheRevisions() throws Exception {
    String out =
        run(
            0,
            "braid conformance device --socket a.sock --echo --start \"$BACK_END\" --wait 120 --only 'Ring states-7' --only 'version 1 is offered' --only 'frames of all lengths leave unchanged'");

    assertThat(tests("passed"))
        .map(test -> test.path("rings").toString())
        .containsExactly("[]", "[\"split\"]", "[\"split\"]", "[\"packed\"]");
    assertThat(out).contains("both ring formats: 1; only with split rings: 1");
    assertThat(read("x")).contains("name=\"rings\" value=\"packed\"");
    assertThat(read("h")).contains("only split", "QEMU 11.2");
    assertThat(read("j")).contains("QEMU 11.2", "1.3");
  }
}
