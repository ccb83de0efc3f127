package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.device.ReferenceGateway;
import braid.tck.program.BackEndCommand;
import braid.tck.program.EchoServer;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import braid.tck.run.DeviceRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// A device that is a gateway is judged by its answers, and each test of those finds a planted
/// fault.
@Tag("extended")
class GatewayTest {
  private static final int GATEWAY = 0x0a09_0901;
  private static final String RECEIVES = "a buffer is used, receive queue";

  @TempDir Path folder;

  private AutoCloseable start(Mutant mutant) throws Exception {
    return mutant.in(ReferenceGateway.class, "braid.tck.device").apply(folder.resolve("s"), folder);
  }

  private List<Verdict> judge(int address, int patienceMillis, Predicate<Case> chosen) {
    return judge(address, patienceMillis, _ -> () -> {}, chosen);
  }

  private List<Verdict> judge(
      int address, int patienceMillis, EchoServer.Starter server, Predicate<Case> chosen) {
    DeviceRun run =
        new DeviceRun(
            new Subject(folder.resolve("s"), patienceMillis, false),
            Conformance.cases().stream().filter(chosen).toList(),
            null,
            Duration.ZERO);
    run.judgeAsGateway(address);
    run.echoBy(server);
    run.run(_ -> {});
    return run.findings().verdicts();
  }

  @Test
  void aCorrectGatewayThatIsFoundByDhcpPasses() throws Exception {
    try (AutoCloseable _ = new ReferenceGateway().apply(folder.resolve("s"), folder)) {
      List<Verdict> verdicts =
          judge(
              0,
              10_000,
              test ->
                  !test.hostile()
                      && !test.name().matches(".*(65536|largest|packed ring|control queue).*"));
      assertThat(verdicts).filteredOn(verdict -> !verdict.passed()).isEmpty();
      assertThat(verdicts)
          .filteredOn(
              verdict -> verdict.shape().name().matches(".*(gateway|burst|, receive queue).*"))
          .hasSizeGreaterThan(40)
          .noneMatch(Verdict::leftOut);
    }
  }

  @Test
  void aGatewayThatNeverAnswersSkipsTheTestsOfReceiving() throws Exception {
    try (AutoCloseable _ =
        new ReferenceTarget().apply(folder.resolve("s"), folder.resolve("far"))) {
      List<Verdict> verdicts =
          judge(
              GATEWAY,
              2_000,
              test -> test.name().matches("a buffer is used|" + RECEIVES + "|.*gateway.*"));
      assertThat(verdicts.getFirst().outcome()).isEqualTo(Outcome.KEPT);
      assertThat(verdicts.subList(1, verdicts.size()))
          .allMatch(Verdict::leftOut)
          .allMatch(verdict -> verdict.detail().equals("the gateway does not answer ARP"));
    }
  }

  @Test
  void withoutItsOwnNamespaceTheKitSkipsTheTestsOfData() throws Exception {
    try (AutoCloseable _ = new ReferenceGateway().apply(folder.resolve("s"), folder);
        BackEndCommand exposed =
            new BackEndCommand(List.of(), "exec sleep 600", List.of(), folder.resolve("log"))) {
      exposed.start();
      assertThat(judge(GATEWAY, 10_000, exposed, test -> test.name().contains("gateway carries")))
          .hasSize(8)
          .allMatch(verdict -> verdict.leftOut() && verdict.detail().contains("--isolated"));
    }
  }

  @Test
  void aGatewayThatPassesNothingOnSkipsTheTestsOfData() throws Exception {
    Mutant deaf = Mutant.ofReference("RingPump", "    odd(bytes);", "    bytes[25] &= 0x0f;");
    try (AutoCloseable _ = start(deaf)) {
      assertThat(judge(GATEWAY, 2_000, test -> test.name().matches(".*carries .* over IPv6")))
          .hasSize(2)
          .allMatch(verdict -> verdict.leftOut() && verdict.detail().contains("passes nothing on"));
    }
  }

  @TestFactory
  Stream<DynamicTest> itsFaultsAreFound() throws IOException {
    assertThat(Mutant.read("reference-gateway.yaml"))
        .flatMap(Mutant::tests)
        .containsAll(DeviceRules.ofGateways().stream().map(Case::name).toList());
    return Mutant.chosen("reference-gateway.yaml")
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> isFound(mutant)));
  }

  private void isFound(Mutant mutant) throws Exception {
    try (AutoCloseable _ = start(mutant)) {
      assertThat(judge(GATEWAY, 10_000, test -> mutant.tests().contains(test.name())))
          .hasSameSizeAs(mutant.tests())
          .noneMatch(Verdict::passed);
    }
  }

  @Test
  void answersWithDataValidShowNothingOfNeedsCsum() throws Exception {
    Mutant valid = Mutant.ofReference("RingPump", "    odd(bytes);", "    bytes[0] = 2;");
    try (AutoCloseable _ = start(valid)) {
      assertThat(judge(GATEWAY, 10_000, test -> test.name().contains("with guest csum a gateway")))
          .singleElement()
          .matches(Verdict::leftOut);
    }
  }
}
