package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Job;
import braid.vm.TestbedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A seeded mixture of commands that overlap, are killed or time out, while their machine is paused
/// now and then. Each command checks its own output and status.
final class CommandMixture {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final OutputStream NOWHERE = OutputStream.nullOutputStream();

  private final Computer computer;
  private final @Nullable Child machine;
  private final Random random;

  /// The argument of each `sleep` that has to be ended, and part of the name of a file that must
  /// not appear. It is unique, because a host sees the processes of this machine.
  private final String tag = "9" + ProcessHandle.current().pid() + "9";

  /// @param machine the process of a guest, or null for a computer that cannot be paused
  CommandMixture(Computer computer, @Nullable Child machine, long seed) {
    this.computer = computer;
    this.machine = machine;
    random = new Random(seed);
  }

  void run(int steps) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> commands = new ArrayList<>();
      for (int step = 0; step < steps; step++) {
        Random own = new Random(random.nextLong());
        switch (random.nextInt(machine == null ? 7 : 8)) {
          case 0, 1 -> commands.add(threads.submit(() -> killed(own)));
          case 2 -> commands.add(threads.submit(() -> timedOut(own)));
          case 7 -> givenUpDuringAPause(own);
          default -> commands.add(threads.submit(() -> copies(own)));
        }
      }
      for (Future<?> command : commands) {
        command.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      threads.shutdownNow();
    }
    String sleepers = "grep -lszx '%s[0]' /proc/[0-9]*/cmdline; true".formatted(tag);
    Deadline deadline = Deadline.in(Duration.ofSeconds(30));
    while (!computer.check(sleepers).isEmpty()) {
      assertThat(deadline.passed()).as("processes of ended commands are left").isFalse();
    }
    assertThat(computer.run("test", "-e", "/tmp/late-" + tag).status())
        .as("a command that was given up has not run")
        .isEqualTo(1);
  }

  private void copies(Random own) {
    byte[] input = new byte[own.nextInt(1 << own.nextInt(19))];
    own.nextBytes(input);
    int status = own.nextInt(256);
    String word = "w" + own.nextLong();
    String script = "sleep %d; cat; printf %s >&2; exit %d".formatted(own.nextInt(3), word, status);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();

    int got = computer.exec(List.of("sh", "-c", script), new ByteArrayInputStream(input), out, err);

    assertThat(got).isEqualTo(status);
    assertThat(out.toByteArray()).isEqualTo(input);
    assertThat(err).hasToString(word);
  }

  /// Returns a script that never ends, with one of the ways in which processes try to stay.
  private String endless(Random own) {
    List<String> ways =
        List.of(
            "true", "trap '' TERM", "(setsid %s >/dev/null 2>&1 &)", "{ %s & }", "{ yes >&2 & }");
    String sleep = "sleep " + tag + "0";
    return "%s; echo started; %s; touch /tmp/late-%s"
        .formatted(ways.get(own.nextInt(ways.size())).formatted(sleep), sleep, tag);
  }

  private Void killed(Random own) throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    OutputStream out =
        new OutputStream() {
          @Override
          public void write(int value) {
            started.countDown();
          }
        };
    Thread caller = call(endless(own), out);
    assertThat(started.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as("its start").isTrue();
    giveUp(caller);
    return null;
  }

  private void timedOut(Random own) {
    try (Job job = computer.start("sh", "-c", endless(own).replace("yes", "true"))) {
      job.console().await(Pattern.compile("started"), PATIENCE);
      assertThatThrownBy(() -> job.awaitExit(Duration.ofMillis(own.nextInt(500))))
          .isInstanceOf(TestbedException.class);
    }
  }

  private void givenUpDuringAPause(Random own) throws InterruptedException {
    machine.signal("STOP");
    try {
      Deadline.pause(Duration.ofMillis(100));
      Thread caller = call("touch /tmp/late-" + tag + "; echo stale", NOWHERE);
      Deadline.pause(Duration.ofMillis(100 + own.nextInt(1000)));
      giveUp(caller);
    } finally {
      machine.signal("CONT");
    }
  }

  private Thread call(String script, OutputStream out) {
    List<String> command = List.of("sh", "-c", script);
    return Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, _) -> {})
        .start(() -> computer.exec(command, InputStream.nullInputStream(), out, NOWHERE));
  }

  private static void giveUp(Thread caller) throws InterruptedException {
    caller.interrupt();
    assertThat(caller.join(PATIENCE)).as("the end of an interrupted call").isTrue();
  }
}
