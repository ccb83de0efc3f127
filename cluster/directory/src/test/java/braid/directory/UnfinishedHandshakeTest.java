package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.SimClock;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// On a busy host, one end of a handshake often gives up before the other has answered. That is
/// reported only when it goes on.
class UnfinishedHandshakeTest {
  private final SimClock clock = new SimClock(0);
  private final List<String> log = new ArrayList<>();

  @Test
  void anUnfinishedHandshakeIsNoAlarm(@TempDir Path folder) throws IOException {
    try (Cluster cluster = new Cluster(folder, null, "a")) {
      JGroupsDirectory node = cluster.open("a");
      Endpoint port = cluster.voter("a");
      // The other end gives up when this node is the slow one.
      try (Socket impatient = new Socket(port.host(), port.port())) {
        impatient.shutdownOutput();
        impatient.getInputStream().readAllBytes();
      }
      try (Socket slow = new Socket(port.host(), port.port())) {
        slow.getInputStream().readAllBytes();
      }
      assertThat(node.refusedNode()).isEmpty();
    }
  }

  @Test
  void handshakesThatFailForAMinuteAreReported() throws IOException {
    JoinDiagnosis diagnosis = diagnosis();
    for (int second = 0; second < 60; second += 5) {
      timeOut(diagnosis, "10.0.0.2", Duration.ofSeconds(5));
    }
    assertThat(log).isEmpty();

    timeOut(diagnosis, "10.0.0.3", Duration.ZERO);
    timeOut(diagnosis, "10.0.0.2", Duration.ZERO);

    assertThat(log).singleElement().asString().contains("10.0.0.2").doesNotContain("CA");
    assertThat(diagnosis.refusedNode()).contains(log.getFirst());
  }

  @Test
  void rareOnesDoNotAddUp() throws IOException {
    JoinDiagnosis diagnosis = diagnosis();
    for (int i = 0; i < 100; i++) {
      timeOut(diagnosis, "10.0.0.2", Duration.ofMinutes(1));
    }
    assertThat(log).isEmpty();
  }

  private JoinDiagnosis diagnosis() throws IOException {
    try (Cluster cluster = new Cluster(null, null, "a")) {
      return new JoinDiagnosis(cluster.settings("a", cluster.voter("a"), null), clock, log::add);
    }
  }

  private void timeOut(JoinDiagnosis diagnosis, String host, Duration pause) {
    String format = Util.getMessage("AcceptError");
    Object[] args = {"us", "/" + host + ":7441", new SocketTimeoutException()};
    diagnosis.heard(
        Objects.requireNonNull(JGroupsLogText.explain(format, String.format(format, args), args)));
    clock.advance(pause.toNanos());
  }
}
