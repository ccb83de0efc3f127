package braid.tck.run;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.tck.program.Restartable;
import braid.tck.program.StartException;
import braid.tck.report.Connector;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Request;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Gives tests connections on which the back-end answers, and starts it again when it has ended.
/// One thread owns it.
///
/// A successful `connect` proves nothing, because it may have reached the backlog of a process that
/// is ending. So the back-end must answer GET_FEATURES, which changes no state, before a test gets
/// the connection.
///
/// Some back-ends serve one connection and end, which [#begin] finds out. For those an end is a
/// death only if it differs from the end after an ordinary connection.
final class BackEndConnector implements Connector, AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(2);

  /// How long a back-end that outlives its only connection is watched for a crash.
  private static final Duration LINGER = Duration.ofMillis(50);

  /// The back-end has ended or stopped answering.
  ///
  /// @param evidence    says how, as a sentence
  /// @param endsSession it serves one connection and has exited with an error, which is how such a
  ///                    back-end closes the session of a hostile front-end
  record Death(String evidence, boolean endsSession) {}

  private final Subject subject;
  private final @Nullable Restartable program;
  private final Duration startLimit;
  private final Duration patience;

  /// The last connection that the present process has answered at each socket.
  private final Map<Path, UnixSocket> answered = new HashMap<>();

  /// The connection of [#probe]. The next test gets it, which may save a start of the program.
  private @Nullable UnixSocket spare;

  private boolean singleConnection;
  private OptionalInt usualExit = OptionalInt.empty();
  private OptionalInt lastExit = OptionalInt.empty();
  private @Nullable Death death;
  private @Nullable String lost;

  /// @param program    null if the user has started the back-end
  /// @param startLimit how long the program may take from its start to its first answer
  BackEndConnector(Subject subject, @Nullable Restartable program, Duration startLimit) {
    this.subject = subject;
    this.program = program;
    this.startLimit = startLimit;
    patience = Duration.ofMillis(subject.patienceMillis());
  }

  /// Starts the program, if there is one, and finds out whether it serves a second connection.
  ///
  /// @return the death if it crashed when the first connection was closed, otherwise null
  /// @throws StartException if it does not answer
  @Nullable Death begin() {
    if (program == null) {
      return null;
    }
    program.start();
    try {
      connect(subject.socket()).close();
      spare = connect(subject.socket());
    } catch (RuleViolation e) {
      throw new StartException(
          e.getMessage() + ". Its command must stay in the foreground, and use that socket");
    }
    Death first = death;
    death = null;
    singleConnection = first != null;
    usualExit = lastExit;
    return Restartable.isSignal(usualExit.orElse(0)) ? first : null;
  }

  /// Returns why no connection can be had any more, or null while one can.
  @Nullable String lost() {
    return lost;
  }

  /// Checks that the back-end still answers.
  ///
  /// @return its first death since the last call, or null
  @Nullable Death probe() {
    // A test that has failed during its set-up may have left a connection open.
    answered.values().stream().filter(each -> each != spare).forEach(UnixSocket::close);
    Death found = null;
    try {
      spare = open(subject.socket(), subject.patienceMillis());
    } catch (RuleViolation e) {
      found = new Death(String.valueOf(e.getMessage()), false);
    }
    found = death == null ? found : death;
    death = null;
    return found;
  }

  /// Probes after a wait, for a back-end that dies some time after the cause.
  @Nullable Death probeAfter(Duration wait) {
    LockSupport.parkNanos(wait.toNanos());
    return probe();
  }

  /// Returns whether one process of a program that the kit can restart serves several tests.
  boolean sharesProcess() {
    return program != null && !singleConnection && lost == null;
  }

  /// Replaces the program's process, if the kit has started it.
  void restart() {
    if (program != null) {
      close();
      program.stop();
      program.start();
    }
  }

  @Override
  public UnixSocket open(Path socket, int patienceMillis) {
    if (lost != null) {
      throw new RuleViolation(lost);
    }
    UnixSocket previous = answered.get(socket);
    if (previous != null && previous == spare) {
      spare = null;
      if (answers(previous, patience)) {
        return previous;
      }
    } else if (previous != null && singleConnection) {
      if (answered.values().stream().anyMatch(each -> each != spare && each.fd().isOpen())) {
        throw new NotApplicable("the back-end serves only one connection");
      }
      close();
      awaitEnd();
    } else if (previous != null && previous.fd().isOpen()) {
      // No back-end has to answer a second front-end while it serves the first.
      return subject.connector().open(socket, patienceMillis);
    }
    return connect(socket);
  }

  private void awaitEnd() {
    long deadline = System.nanoTime() + (usualExit.isPresent() ? patience : LINGER).toNanos();
    while (!hasEnded() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    replaceProcess();
  }

  private boolean hasEnded() {
    return program != null && program.exitCode().isPresent();
  }

  private UnixSocket connect(Path socket) {
    boolean starting = program != null && !answered.containsKey(socket);
    Duration limit = starting ? startLimit : patience;
    long deadline = System.nanoTime() + limit.toNanos();
    while (!hasEnded() && System.nanoTime() < deadline) {
      UnixSocket connection = tryConnect(socket);
      if (connection != null && answers(connection, limit)) {
        answered.put(socket, connection);
        return connection;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    if (program != null && (hasEnded() ? !answered.isEmpty() : !starting)) {
      replaceProcess();
      return connect(socket);
    }
    String why =
        "the back-end does not answer at "
            + socket
            + (hasEnded() ? "" : " within " + limit.toMillis() + " ms")
            + (program == null ? "" : ", and " + program.describeState());
    lost = why;
    throw new RuleViolation(why);
  }

  private @Nullable UnixSocket tryConnect(Path socket) {
    try {
      return subject.connector().open(socket, (int) POLL.toMillis());
    } catch (LinuxException e) {
      if (List.of("ENOENT", "ECONNREFUSED").contains(e.errorName())) {
        return null;
      }
      String why = String.valueOf(e.getMessage());
      lost = why;
      throw new RuleViolation(why);
    }
  }

  /// Records how the process has ended, unless that is its usual way, and starts another.
  private void replaceProcess() {
    if (program == null) {
      return;
    }
    lastExit = program.exitCode();
    boolean usual = singleConnection && (lastExit.equals(usualExit) || lastExit.orElse(-1) == 0);
    if (!usual && (death == null || death.endsSession())) {
      death =
          new Death(
              "the back-end "
                  + (lastExit.isEmpty() ? "stopped answering, and " : "")
                  + program.describeState(),
              singleConnection
                  && lastExit.isPresent()
                  && !Restartable.isSignal(lastExit.getAsInt()));
    }
    restart();
  }

  /// Closes the connection if the answer does not come.
  private static boolean answers(UnixSocket connection, Duration limit) {
    List<Fd> fds = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      connection.timeouts(limit, limit);
      connection.send(
          arena.allocateFrom(ValueLayout.JAVA_INT, Request.GET_FEATURES, Request.VERSION, 0),
          List.of());
      MemorySegment reply = arena.allocate(Request.HEADER_BYTES + Long.BYTES);
      if (connection.receiveFully(reply, fds) == reply.byteSize()) {
        return true;
      }
    } catch (LinuxException _) {
      // The connection was reset, or the time is over.
    } finally {
      fds.forEach(Fd::close);
    }
    connection.close();
    return false;
  }

  /// Closes the connection that no test has taken. The program stays its owner's.
  @Override
  public void close() {
    if (spare != null) {
      spare.close();
      spare = null;
    }
    answered.clear();
  }
}
