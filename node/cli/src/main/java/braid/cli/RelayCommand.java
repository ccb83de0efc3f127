package braid.cli;

import braid.daemon.config.ConfigException;
import braid.pki.PemFiles;
import braid.port.Clock;
import braid.relay.Faults;
import braid.relay.Relay;
import braid.relay.Replay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `braid relay`: shows what a front-end and a back-end of vhost-user say, until SIGTERM.
@Command(
    name = "relay",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Shows what a vhost-user front-end and a back-end say to each other.",
      "",
      "It sits between any front-end (QEMU, DPDK) and any back-end, and prints a line for each"
          + " message. The guest's frames go past it, as fast as ever. It can break things on"
          + " purpose, and say to another back-end what a front-end has said."
    },
    footer = {
      "",
      "Example:",
      "  braid relay --listen /tmp/a.sock --connect /run/braid/vm1.sock --trace boot.txt",
      "  braid relay --replay boot.txt --connect /run/other.sock",
      "  braid relay --listen /tmp/a.sock --connect /run/braid/vm1.sock --cut-after SET_MEM_TABLE:1",
      "",
      "MESSAGES are named as in the specification: SET_FEATURES, the second of them SET_FEATURES:2,",
      "the answers to a request GET_FEATURES.answer, all messages any. '>' in a line is from the",
      "front-end, '<' from the back-end, '<?' and '>!' the same on the channel for the back-end's",
      "own requests."
    })
final class RelayCommand implements Callable<Integer> {
  @Option(
      names = "--listen",
      paramLabel = "SOCKET",
      description = "Where the front-end is to connect.")
  private @Nullable Path listen;

  @Option(
      names = "--connect",
      paramLabel = "SOCKET",
      required = true,
      description = "Where the back-end listens.")
  private Path connect = Path.of("");

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "Write all messages with their bytes there too, for --replay.")
  private @Nullable Path trace;

  @Option(
      names = "--replay",
      paramLabel = "FILE",
      description = "Say to the back-end what the front-end said in this trace; compare answers.")
  private @Nullable Path replay;

  @Option(
      names = "--connection",
      paramLabel = "N",
      description = "Which connection of the trace; default ${DEFAULT-VALUE}, the first.")
  private int connection = 1;

  @Option(
      names = "--drop",
      paramLabel = "MESSAGES",
      description = "Do not pass these on; repeatable, as are the following.")
  private List<String> drop = new ArrayList<>();

  @Option(
      names = "--cut-after",
      paramLabel = "MESSAGES",
      description = "Hang up on both after such a message.")
  private List<String> cut = new ArrayList<>();

  @Option(
      names = "--delay",
      paramLabel = "MESSAGES=MS",
      description = "Let these wait so many milliseconds, and those behind them.")
  private List<String> delay = new ArrayList<>();

  @Option(
      names = "--mutate",
      paramLabel = "MESSAGES@OFFSET=HEX",
      description = "Put other bytes into their payload.")
  private List<String> mutate = new ArrayList<>();

  /// Made by picocli.
  RelayCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (replay != null) {
      return repeat(replay);
    }
    if (listen == null) {
      throw new ConfigException(
          "braid relay", "neither --listen nor --replay", "Say where the front-end is to connect");
    }
    CountDownLatch end = new CountDownLatch(1);
    if (trace != null) {
      PemFiles.refuseAsOutput(trace);
    }
    Shutdown.onSignal(end::countDown);
    try (Relay _ =
        Relay.start(listen, connect, faults(), RelayCommand::print, trace, Clock.SYSTEM)) {
      print("passes on from " + listen + " to " + connect);
      end.await();
    }
    return 0;
  }

  private Faults faults() {
    Faults faults = new Faults();
    each("--drop", drop, faults, Faults::drop);
    each("--cut-after", cut, faults, Faults::cutAfter);
    each("--delay", delay, faults, Faults::delay);
    each("--mutate", mutate, faults, Faults::mutate);
    return faults;
  }

  private static void each(
      String option, List<String> values, Faults faults, BiFunction<Faults, String, Faults> add) {
    for (String value : values) {
      try {
        Faults _ = add.apply(faults, value);
      } catch (IllegalArgumentException e) {
        throw wrong(option, e);
      }
    }
  }

  /// What the message says, and after its first full stop the remedy.
  private static ConfigException wrong(String option, IllegalArgumentException e) {
    String[] parts = String.valueOf(e.getMessage()).split("\\. ", 2);
    return new ConfigException(option, parts[0], parts.length > 1 ? parts[1] : "Choose another");
  }

  private int repeat(Path file) throws IOException {
    Replay.Result result;
    try {
      result = Replay.run(file, connection, connect);
    } catch (IllegalArgumentException e) {
      throw wrong("--replay " + file, e);
    }
    result.differences().forEach(RelayCommand::print);
    print(
        "%d requests sent, %d answers, %s"
            .formatted(
                result.requests(),
                result.answers(),
                result.differences().isEmpty()
                    ? "all as in the trace"
                    : result.differences().size() + " not as in the trace"));
    return result.differences().isEmpty() ? 0 : 1;
  }

  private static synchronized void print(String line) {
    System.out.println(line);
  }
}
