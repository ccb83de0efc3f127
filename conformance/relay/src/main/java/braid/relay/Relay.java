package braid.relay;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.port.thread.Threads;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Listens where front-ends connect, connects to a back-end for each, and passes on what they say.
/// A front-end that comes while there is no back-end is hung up on; it may try again.
///
/// **Threads**: any may [#close].
public final class Relay implements AutoCloseable {
  private final Path backEnd;
  private final Faults faults;
  private final Consumer<String> out;
  private final @Nullable Writer trace;
  private final UnixListener listener;
  private final Set<RelayedSession> open = ConcurrentHashMap.newKeySet();
  private final Clock clock;
  private final long began;
  private int connections;

  private Relay(
      UnixListener listener,
      Path backEnd,
      Faults faults,
      Consumer<String> out,
      @Nullable Writer trace,
      Clock clock) {
    this.backEnd = backEnd;
    this.faults = faults;
    this.out = out;
    this.trace = trace;
    this.clock = clock;
    this.began = clock.nanos();
    this.listener = listener;
  }

  /// Starts one.
  ///
  /// @param listen  where front-ends are to connect
  /// @param backEnd where the back-end listens
  /// @param out     gets a line for each message, from any thread
  /// @param trace   file for the same with all bytes ([Replay]), replaced; or null
  /// @param clock   for the times in the lines
  /// @throws LinuxException when it cannot listen there
  /// @throws IOException    when the file cannot be written
  public static Relay start(
      Path listen,
      Path backEnd,
      Faults faults,
      Consumer<String> out,
      @Nullable Path trace,
      Clock clock)
      throws IOException {
    // It listens first, so that a second start does not empty the trace of the first.
    UnixListener listener = UnixListener.listen(listen);
    Writer file;
    try {
      file = trace == null ? null : Files.newBufferedWriter(trace);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    Relay relay = new Relay(listener, backEnd, faults, out, file, clock);
    Threads.daemon("relay", relay::accept).start();
    return relay;
  }

  private void accept() {
    UnixSocket frontEnd = listener.accept();
    while (frontEnd != null) {
      connect(frontEnd);
      frontEnd = listener.accept();
    }
  }

  private void connect(UnixSocket frontEnd) {
    int number = ++connections;
    UnixSocket there;
    try {
      there = UnixSocket.connect(backEnd);
    } catch (LinuxException e) {
      say(number + " a front-end came, but there is no back-end: " + e.getMessage());
      frontEnd.close();
      return;
    }
    RelayedSession session = new RelayedSession(this, number, frontEnd, there);
    open.add(session);
    say(number + " a front-end has connected");
    Threads.daemon(
            "relay " + number,
            () -> {
              session.run();
              open.remove(session);
            })
        .start();
  }

  double seconds() {
    return (clock.nanos() - began) / 1e9;
  }

  Faults faults() {
    return faults;
  }

  void say(String text) {
    out.accept(String.format(Locale.ROOT, "%11.6f  %s", seconds(), text));
  }

  void show(Message message, String remark) {
    out.accept(message.shown() + remark);
    if (trace == null) {
      return;
    }
    synchronized (trace) {
      try {
        trace.write(message.line() + remark + "\n");
        trace.flush();
      } catch (IOException e) {
        say("the trace cannot be written: " + e.getMessage());
      }
    }
  }

  /// Hangs up on all, and removes the socket.
  @Override
  public void close() throws IOException {
    listener.close();
    open.forEach(RelayedSession::end);
    if (trace != null) {
      synchronized (trace) {
        trace.close();
      }
    }
  }
}
