package braid.tck.program;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// A back-end that a shell command starts. Its stale sockets are removed before each start, because
/// many programs refuse to bind a path that exists. Any thread may close it.
public final class BackEndCommand implements Restartable, EchoServer.Starter, AutoCloseable {
  private static final int S_IFMT = 0xf000;
  private static final int S_IFSOCK = 0xc000;

  private final List<String> prefix;
  private final ChildProgram program;
  private final List<Path> sockets;

  /// Prepares the command without starting it.
  ///
  /// @param prefix  the words that run the shell, such as those of [IsolatedNetwork]
  /// @param command for `sh -c`
  /// @param sockets where it will listen
  /// @param log     the file to which its output is appended
  /// @throws StartException if a path is taken by another program or by a file
  public BackEndCommand(List<String> prefix, String command, List<Path> sockets, Path log) {
    for (Path socket : sockets) {
      if (Files.exists(socket) && (!isSocket(socket) || listens(socket))) {
        throw new StartException(
            socket + " is taken by a file or a running program. Choose another path for --start");
      }
    }
    this.prefix = List.copyOf(prefix);
    this.program =
        new ChildProgram(
            Stream.concat(prefix.stream(), Stream.of("sh", "-c", command)).toList(), log);
    this.sockets = List.copyOf(sockets);
  }

  private static boolean listens(Path socket) {
    try (UnixSocket _ = UnixSocket.connect(socket)) {
      return true;
    } catch (LinuxException e) {
      return !e.errorName().equals("ECONNREFUSED");
    }
  }

  private static boolean isSocket(Path path) {
    try {
      return Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS)
              instanceof Integer mode
          && (mode & S_IFMT) == S_IFSOCK;
    } catch (IOException _) {
      return false;
    }
  }

  /// A socket that cannot be removed is left for the program to report.
  private void removeSockets() {
    sockets.stream().filter(BackEndCommand::isSocket).forEach(socket -> socket.toFile().delete());
  }

  @Override
  public void start() {
    removeSockets();
    program.start();
  }

  @Override
  public Runnable startEchoServer(String address) {
    return IsolatedNetwork.startEchoServer(prefix, program.pid(), address);
  }

  @Override
  public void stop() {
    program.stop();
  }

  @Override
  public OptionalInt exitCode() {
    return program.exitCode();
  }

  @Override
  public String lastOutput() {
    return program.lastOutput();
  }

  @Override
  public void close() {
    program.close();
    removeSockets();
  }
}
