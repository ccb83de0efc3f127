package braid.daemon.bridge;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.ConfigException;
import braid.kernel.MemFd;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// A small process beside the node that runs [BridgeRecovery] when the node, while it is armed,
/// ends or is silent for a second.
///
/// It is a shell that reads a line for each sign of life, so that no second JVM has to wait. It
/// ends when the node has ended and nothing is left to do. One thread.
final class Watchdog implements AutoCloseable {
  /// A service manager sends SIGTERM to what a dead node leaves, just when it is needed.
  private static final String SCRIPT =
      """
      trap '' HUP INT TERM
      exec 3>&1 >/dev/null
      while read -r port seconds; do
        while [ "$port" != 0 ]; do
          read -r -t "$seconds" next seconds || { "$@" "$port"; next=0; }
          port=$next
        done
      done
      """;

  private static final int SETUP_SECONDS = 60;

  private final MemFd stations = MemFd.createUnsealed("braid-stations", 0);
  private final ProcessBuilder command;
  private Process shell;

  /// Starts it, not armed.
  ///
  /// @throws ConfigException when it cannot be started
  Watchdog(BridgeSpec bridge) {
    command =
        new ProcessBuilder(
                "setsid",
                "bash",
                "-c",
                SCRIPT,
                "braid-watchdog",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                classArchive(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx96m",
                "--enable-native-access=ALL-UNNAMED",
                BridgeRecovery.class.getName(),
                bridge.name(),
                bridge.standby())
            // Java passes no other descriptors than the standard three.
            .redirectOutput(ProcessBuilder.Redirect.appendTo(stations().toFile()))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    try {
      shell = command.start();
    } catch (IOException e) {
      stations.close();
      throw new ConfigException(
          bridge.toString(),
          "its watchdog cannot be started: " + Failures.words(e),
          "Install setsid and bash");
    }
  }

  /// The file of the [RecentStations] that it shares with the node, until it is closed.
  Path stations() {
    return Path.of("/proc/self/fd/" + stations.fd().number());
  }

  /// The node's own option, if it has one: the bridge waits for the start of this JVM.
  private static String classArchive() {
    String none = "-Xshare:auto";
    try {
      String words =
          new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.UTF_8);
      return Stream.of(words.split("\0"))
          .filter(word -> word.startsWith("-XX:SharedArchiveFile="))
          .findFirst()
          .orElse(none);
    } catch (IOException _) {
      return none;
    }
  }

  /// Gives a sign of life; a watchdog that has ended is started again.
  ///
  /// @param standby the interface index of the standby port to arm it, 0 to disarm it
  /// @return false when it had ended
  boolean feed(int standby) {
    return feed(standby, 1);
  }

  /// Arms it while the bridge is being set up. No sign of life comes until that is done, which may
  /// take many seconds on a busy host.
  boolean armForSetup(int standby) {
    return feed(standby, SETUP_SECONDS);
  }

  private boolean feed(int standby, int seconds) {
    boolean alive = shell.isAlive();
    try {
      if (!alive) {
        shell = command.start();
      }
      OutputStream input = shell.getOutputStream();
      input.write((standby + " " + seconds).getBytes(StandardCharsets.US_ASCII));
      input.write('\n');
      input.flush();
      return alive;
    } catch (IOException _) {
      return false;
    }
  }

  /// Lets it end; if it is armed, after the recovery.
  @Override
  public void close() {
    try (stations) {
      shell.getOutputStream().close();
    } catch (IOException _) {
      // It has ended already.
    }
  }
}
