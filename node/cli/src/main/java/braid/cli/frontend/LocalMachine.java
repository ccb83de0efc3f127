package braid.cli.frontend;

import braid.guest.discovery.NodeProbe;
import braid.guest.discovery.VirtioNic;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The machine on which this process runs.
final class LocalMachine implements GuestMachine {
  /// After `su`, the caller's PATH lacks the sbin directories, and a firewall would go unnoticed.
  private static final List<String> ENVIRONMENT =
      List.of(
          "/usr/bin/env",
          "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          "LC_ALL=C");

  @Override
  public Path root() {
    return Path.of("/");
  }

  @Override
  public Outcome run(String... command) {
    List<String> whole = new ArrayList<>(ENVIRONMENT);
    whole.addAll(List.of(command));
    try {
      Process process = new ProcessBuilder(whole).start();
      process.getOutputStream().close();
      // Both pipes are read at once, because a program blocks when either is full.
      CompletableFuture<String> errors =
          CompletableFuture.supplyAsync(() -> text(process.getErrorStream()));
      String output = text(process.getInputStream());
      int status = process.onExit().join().exitValue();
      return new Outcome(status, status == 0 ? output : errors.join().strip());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command[0], e);
    }
  }

  private static String text(InputStream stream) {
    try (stream) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<VirtioNic> virtioNics() {
    return VirtioNic.all();
  }

  @Override
  public boolean nodeAnswers(String interfaceName) {
    return NodeProbe.answers(interfaceName);
  }
}
