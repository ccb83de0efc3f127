package braid.port.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import braid.port.pipe.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real exceptions of the JDK, explained with a remedy.
class FailuresTest {
  @TempDir private Path dir;

  private static String words(ThrowingCallable refused) {
    Throwable failure = catchThrowable(refused);
    assertThat(failure).isNotNull();
    String words = Failures.words(failure);
    assertThat(words).doesNotContain("Exception").doesNotContain("java.").doesNotEndWith(".");
    return words;
  }

  @Test
  void filesThatCannotBeRead() throws IOException {
    assertThat(words(() -> Files.readString(dir.resolve("none"))))
        .isEqualTo("there is no such file or directory");
    assertThat(words(() -> Files.readString(dir))).isEqualTo("it is a directory, not a file");
    Path bytes = Files.write(dir.resolve("bytes"), new byte[] {(byte) 0xc3, 0x28});
    assertThat(words(() -> Files.readString(bytes, StandardCharsets.UTF_8)))
        .isEqualTo("it is not UTF-8 text; save it as UTF-8");
    assertThat(words(() -> Files.readString(bytes.resolve("below")))).contains("not a directory");
  }

  @Test
  void filesThatCannotBeMade() throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "");
    assertThat(words(() -> Files.createDirectory(file))).contains("exists already");
    assertThat(words(() -> Files.createDirectories(file.resolve("below"))))
        .contains("not a directory");
    assertThat(words(() -> Files.createFile(dir.resolve("x".repeat(300))))).contains("too long");
    assertThat(Failures.words(new java.nio.file.AccessDeniedException("/x"))).contains("as root");
    assertThat(Failures.words(new FileSystemException("/x", null, "No space left on device")))
        .contains("make room");
    assertThat(Failures.words(new FileSystemException("/x", null, "Too many open files")))
        .contains("ulimit -n");
    assertThat(Failures.words(new FileSystemException("/x", null, "Read-only file system")))
        .contains("another place");
    assertThat(Failures.words(new UncheckedIOException(new IOException("No space left on device"))))
        .contains("make room");
  }

  @Test
  void addressesThatCannotBeUsed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress at = (InetSocketAddress) taken.getLocalSocketAddress();
      assertThat(
              words(() -> {
                try (ServerSocketChannel again = ServerSocketChannel.open()) {
                  again.bind(at);
                }
              }))
          .contains("in use");
    }
    assertThat(
            words(() -> {
              try (ServerSocket server = new ServerSocket()) {
                server.bind(new InetSocketAddress("192.0.2.1", 0));
              }
            }))
        .contains("this machine does not have that address");
    assertThat(
            words(() -> {
              try (ServerSocketChannel server = ServerSocketChannel.open()) {
                server.bind(InetSocketAddress.createUnresolved("nohost.invalid", 1));
              }
            }))
        .contains("no host has that name");
    assertThat(Failures.words(new UnknownHostException("x"))).contains("no host has that name");
  }

  @Test
  void endsThatDoNotAnswer() throws IOException {
    Path path = dir.resolve("s");
    UnixDomainSocketAddress at = UnixDomainSocketAddress.of(path);
    ServerSocketChannel.open(java.net.StandardProtocolFamily.UNIX).bind(at).close();
    assertThat(words(() -> SocketChannel.open(at).close())).contains("nobody answers there");
    int port = LoopbackPorts.reserve();
    assertThat(words(() -> new Socket(InetAddress.getLoopbackAddress(), port).close()))
        .contains("nobody answers there");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EPERM", "EACCES", "ENOENT", "EEXIST", "EBUSY", "EADDRINUSE", "ECONNREFUSED", "ENOSPC",
        "EMFILE", "ENFILE", "ENOMEM", "ENODEV", "ENOSYS", "EROFS", "EIO", "E2BIG"
      })
  void everyNumberHasASentence(String errno) {
    String meaning = Failures.meaning(errno);
    assertThat(meaning).contains(" ").doesNotEndWith(".");
    assertThat(meaning)
        .satisfiesAnyOf(
            text -> assertThat(text).doesNotContain(errno),
            text -> assertThat(text).contains("dmesg"));
  }
}
