package braid.cli.operator;

import braid.control.Json;
import braid.control.PingAnswer;
import braid.control.RefusedException;
import braid.port.text.PlainText;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `braid ping`.
@Command(
    name = "ping",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measures the time to another node and back, over the session that carries frames.",
    footer = {
      "",
      "Examples:",
      "  braid ping beta",
      "  braid ping beta/b0 -c 10",
      "",
      "The time is from this node's worker to the other's and back, TLS included. Exit code 1: no",
      "answer at all."
    })
public final class PingCommand implements Callable<Integer> {
  private static final int COUNT_MAX = 100_000;

  @Mixin private final Operator operator = new Operator();

  @Parameters(
      paramLabel = "NODE[/NIC]",
      description = "A node of which a bond uses a NIC, or that NIC.")
  private String target = "";

  @Option(
      names = {"-c", "--count"},
      paramLabel = "N",
      description = "How many times, once a second; default: 4.")
  private int count = 4;

  /// Made by picocli.
  public PingCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    if (count < 1 || count > COUNT_MAX) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "--count " + count + " is out of range",
          "Give 1 to " + COUNT_MAX + ".");
    }
    LongSummaryStatistics times = new LongSummaryStatistics();
    for (int i = 1; i <= count; i++) {
      if (i > 1) {
        new CountDownLatch(1).await(1, TimeUnit.SECONDS);
      }
      JsonNode result = operator.ask("ping", Json.object().put("target", target));
      PingAnswer answer = Json.read(PingAnswer.class, result);
      if (answer.micros() > 0) {
        times.accept(answer.micros());
      }
      operator.print(operator.json() ? Json.line(result) : line(i, answer));
    }
    if (!operator.json()) {
      operator.print(summary(count, times));
    }
    return times.getCount() == 0 ? 1 : 0;
  }

  private static String line(int number, PingAnswer answer) {
    String head =
        number > 1
            ? ""
            : "%s at %s, by the session of %s: %s\n"
                .formatted(
                    answer.nic(),
                    answer.address(),
                    answer.bond(),
                    answer.connected() ? "connected, TLS 1.3" : "not connected");
    String result =
        answer.micros() == 0
            ? "no answer: " + PlainText.of(answer.reason())
            : "%s ms%s"
                .formatted(
                    millis(answer.micros()), answer.carrier() ? "" : ", its NIC has no carrier");
    return head + number + ": " + result;
  }

  /// The last lines.
  static String summary(int sent, LongSummaryStatistics times) {
    long got = times.getCount();
    String lines =
        "%d sent, %d answered, %d%% lost".formatted(sent, got, 100 * (sent - got) / sent);
    return got == 0
        ? lines
        : lines
            + "\nmin/avg/max = %s/%s/%s ms"
                .formatted(
                    millis(times.getMin()),
                    millis(Math.round(times.getAverage())),
                    millis(times.getMax()));
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.2f", micros / 1e3);
  }
}
