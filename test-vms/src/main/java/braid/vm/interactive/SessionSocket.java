package braid.vm.interactive;

import braid.control.Json;
import braid.vm.TestbedException;
import braid.vm.exec.ProcessFamily;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The way from a second terminal to the checkout's running cluster. The socket is in the testbed's
/// private directory, whose path is short enough for it, and `target/vm-cluster` links to that.
///
/// A connection carries one request: a line of at most 1 MiB, with a JSON list of words. A
/// program's input follows it. The answer is a [SessionAnswer].
final class SessionSocket {
  private static final String NAME = "session.sock";
  private static final String EXEC = "exec";
  private static final String GUARD = "guard";
  private static final int REQUEST_BYTES = 1024 * 1024;

  /// The cluster's side. Each request has a thread of its own, and the client gets the message of
  /// an exception.
  interface Service {
    /// Answers a verb and its arguments.
    List<String> answer(List<String> request);

    /// Runs a program on a computer, and returns its exit status. The thread is interrupted when
    /// the client has gone.
    int exec(String name, List<String> command, InputStream in, OutputStream out, OutputStream err);
  }

  private final Path link;

  SessionSocket(Path target) {
    link = target.resolve("vm-cluster");
  }

  /// @throws TestbedException if a cluster runs in this checkout, whose commands a second one would
  ///     get
  void checkUnused() {
    try (SocketChannel _ = SocketChannel.open(address())) {
      throw new TestbedException(
          "a cluster runs in this checkout already. End it, or use another clone");
    } catch (IOException _) {
      // Nobody listens.
    }
  }

  /// Serves requests until the result is closed.
  ///
  /// @param directory only this user may enter it
  AutoCloseable serve(Path directory, Service service) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(directory.resolve(NAME)));
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, directory);
    Thread.ofPlatform().daemon().name("commands").start(() -> accept(server, service));
    return () -> {
      server.close();
      Files.deleteIfExists(link);
    };
  }

  private static void accept(ServerSocketChannel server, Service service) {
    try {
      while (true) {
        SocketChannel client = server.accept();
        Thread.ofPlatform().daemon().name("command").start(() -> serveOne(client, service));
      }
    } catch (IOException _) {
      // The session has ended.
    }
  }

  private static void serveOne(SocketChannel client, Service service) {
    try (client;
        SessionAnswer answer = new SessionAnswer(Channels.newOutputStream(client))) {
      InputStream in = new BufferedInputStream(Channels.newInputStream(client));
      try {
        List<String> request = words(readLine(in));
        if (request.getFirst().equals(EXEC)) {
          answer.interruptWhenClientGoes(Thread.currentThread());
          List<String> command = request.subList(2, request.size());
          answer.end(service.exec(request.get(1), command, in, answer.output(), answer.errors()));
        } else if (request.getFirst().equals(GUARD)) {
          if (in.read() < 0) {
            new ProcessFamily(request.get(1)).end();
          }
        } else {
          answer.output().write(line(service.answer(request)));
          answer.end(0);
        }
      } catch (RuntimeException e) {
        answer.fail(String.valueOf(e.getMessage()));
      }
    } catch (IOException _) {
      // The client has gone, as it does when a time limit ends it.
    }
  }

  private static String readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == REQUEST_BYTES) {
        throw new TestbedException("the request is incomplete, or longer than 1 MiB");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  private static byte[] line(List<String> words) {
    return (Json.line(Json.of(words)).strip() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static List<String> words(String line) {
    return Json.parse(line).valueStream().map(JsonNode::stringValue).toList();
  }

  /// Sends a request, and waits until it is done.
  ///
  /// @throws TestbedException if no cluster of this user runs, or it refuses
  List<String> ask(List<String> request) {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(answer, false, StandardCharsets.UTF_8);
    send(request, InputStream.nullInputStream(), out, System.err);
    return words(answer.toString(StandardCharsets.UTF_8));
  }

  /// Runs a child of this process, and returns its exit status. If this process is ended first,
  /// even by SIGKILL, the cluster's side ends the child and all that it has started.
  int runGuarded(List<String> command) throws IOException, InterruptedException {
    ProcessFamily family = ProcessFamily.create();
    try (SocketChannel server = connect()) {
      OutputStream toServer = Channels.newOutputStream(server);
      toServer.write(line(List.of(GUARD, family.variable())));
      ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
      builder.environment().put(family.variable(), "1");
      Process program = builder.start();
      // After Ctrl-C, 'braid top' has to restore the screen before the shell's prompt appears.
      Runnable end = () -> family.end(program.toHandle());
      Thread hook = Thread.ofPlatform().unstarted(end);
      Runtime.getRuntime().addShutdownHook(hook);
      int status = program.waitFor();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
        toServer.write(0);
      } catch (IllegalStateException | IOException _) {
        // This process is being ended, or the cluster has ended.
      }
      return status;
    }
  }

  /// Runs a program on a computer of the cluster, and returns its exit status.
  ///
  /// @throws TestbedException if no cluster of this user runs, or it cannot start programs there
  int exec(String name, List<String> command, InputStream in, PrintStream out, PrintStream err) {
    List<String> request = new ArrayList<>(List.of(EXEC, name));
    request.addAll(command);
    return send(request, in, out, err);
  }

  private int send(List<String> request, InputStream in, PrintStream out, PrintStream err) {
    try (SocketChannel server = connect()) {
      OutputStream toServer = Channels.newOutputStream(server);
      toServer.write(line(request));
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try {
              in.transferTo(toServer);
              server.shutdownOutput();
            } catch (IOException _) {
              // The program has ended without reading all its input.
            }
          });
      return SessionAnswer.read(Channels.newInputStream(server), out, err);
    } catch (IOException e) {
      throw new TestbedException("the cluster has ended", e);
    }
  }

  private SocketChannel connect() {
    try {
      return SocketChannel.open(address());
    } catch (IOException e) {
      throw new TestbedException(
          "no cluster runs in this checkout, or it is still starting. Start one with ./dev vm --cluster",
          e);
    }
  }

  /// The link outlives a killed run, and anybody could make a directory with the name in it.
  private UnixDomainSocketAddress address() throws IOException {
    Path directory = link.toRealPath();
    if (!Files.getOwner(directory).equals(Files.getOwner(Path.of("/proc/self")))) {
      throw new TestbedException(
          "this checkout's cluster belongs to "
              + Files.getOwner(directory)
              + ". Run the command as that user");
    }
    return UnixDomainSocketAddress.of(directory.resolve(NAME));
  }
}
