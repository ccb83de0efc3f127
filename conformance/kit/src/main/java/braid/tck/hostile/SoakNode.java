package braid.tck.hostile;

import braid.tck.report.Subject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A `braid node` as a process of its own, in a network namespace of its own, with three workers
/// and four guests on one NIC. Its network and its TAP go with it.
final class SoakNode implements AutoCloseable {
  static final int PATIENCE_MILLIS = 2_000;
  static final int PATIENCE_INNOCENT_MILLIS = 20_000;
  private static final long START_MILLIS = 60_000;
  private static final long TAKEOVER_MILLIS = 300_000;
  private static final long STOP_SECONDS = 15;

  private final Path directory;
  private final List<String> command;
  private volatile Process process;

  private SoakNode(Path directory, List<String> command) throws IOException {
    this.directory = directory;
    this.command = command;
    this.process = launch(List.of("unshare", "--net", "--"), List.of());
  }

  private Process launch(List<String> before, List<String> after) throws IOException {
    return new ProcessBuilder(Stream.of(before, command, after).flatMap(List::stream).toList())
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
        .start();
  }

  /// Lets a new process take over, and waits until one of the two has ended.
  ///
  /// @return false when the node refused, as it does while a guest is being migrated
  /// @throws IOException when the takeover hangs
  boolean takeOver() throws IOException {
    Process old = process;
    // With the old one's priority: the hostile guests keep that one busy, and it would starve this.
    List<String> beside =
        List.of("nice", "--adjustment=-10", "nsenter", "--target=" + old.pid(), "--net", "--");
    Process next = launch(beside, List.of("--takeover"));
    long deadline = System.currentTimeMillis() + TAKEOVER_MILLIS;
    while (old.isAlive() && next.isAlive()) {
      if (System.currentTimeMillis() > deadline) {
        end(next);
        throw new IOException("a takeover hangs; the node said:\n" + lastLines(20));
      }
      pause(50);
    }
    process = old.isAlive() ? old : next;
    return process.equals(next);
  }

  /// Address of guest `number`.
  static long mac(int number) {
    return 0x0200_0000_0100L + number;
  }

  /// Starts it and waits until its guests can connect.
  ///
  /// @param braid  the command to run, without arguments
  /// @param guests names
  static SoakNode start(List<String> braid, Path directory, String... guests) throws IOException {
    List<String> command = new ArrayList<>(braid);
    command.addAll(List.of("node", "--node", "soak", "--workers", "3", "--nic", "a0=tap:brd-soak"));
    command.add("--control=" + directory.resolve("control"));
    for (int i = 0; i < guests.length; i++) {
      command.add("--guest");
      command.add(
          "%s=%s,nic=a0,mac=02:00:00:00:01:%02x"
              .formatted(guests[i], directory.resolve(guests[i]), i));
    }
    SoakNode node = new SoakNode(directory, command);
    long deadline = System.currentTimeMillis() + START_MILLIS;
    for (String guest : guests) {
      while (!Files.exists(directory.resolve(guest))) {
        if (!node.alive() || System.currentTimeMillis() > deadline) {
          String said = node.lastLines(20);
          node.close();
          throw new IOException("the node did not start; it said:\n" + said);
        }
        pause(50);
      }
    }
    return node;
  }

  static void pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /// A guest whose frames go to another one.
  Subject hostile(String guest, long mac, long peer) {
    return new Subject(directory.resolve(guest), PATIENCE_MILLIS, false, mac, peer);
  }

  Subject innocent(String guest) {
    return new Subject(directory.resolve(guest), PATIENCE_INNOCENT_MILLIS, false);
  }

  boolean alive() {
    return process.isAlive();
  }

  Vitals vitals() {
    return Vitals.of(process.pid());
  }

  Vitals settledVitals() throws IOException {
    return Vitals.settled(process.toHandle());
  }

  /// Lines of its log.
  List<String> log() throws IOException {
    return Files.readAllLines(directory.resolve("log"));
  }

  String lastLines(int count) throws IOException {
    List<String> log = log();
    return String.join("\n", log.subList(Math.max(0, log.size() - count), log.size()));
  }

  /// SIGTERM, and SIGKILL when that has no effect.
  ///
  /// @return the exit status
  int stop() {
    return end(process);
  }

  static int end(Process process) {
    process.toHandle().destroy();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      return process.waitFor();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      return -1;
    }
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      stop();
    }
  }
}
