package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;

import braid.control.RefusedException;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Tells the node of a starting domain, by the file that the hook itself writes for other domains.
/// The hook deletes it when the domain ends.
///
/// @param file in the hook's folder, named after the domain's UUID
record DomainRegistration(Path file) {
  /// Asks for an automatic guest for each of these interfaces.
  ///
  /// @param unguarded the sockets of those that were attached without anti-spoofing
  void write(List<SocketInterface> automatic, Set<String> unguarded) {
    String lines =
        automatic.stream()
            .map(nic ->
                "%s %s %d %s\n".formatted(nic.mode(), nic.mac(), nic.queues(), nic.socket())
                    + (unguarded.contains(nic.socket()) ? "unguarded " + nic.socket() + "\n" : ""))
            .collect(Collectors.joining());
    try {
      Path hidden = Files.writeString(file.resolveSibling("." + file.getFileName()), lines);
      Files.move(hidden, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw unwritable(file, e);
    }
  }

  /// Sets whether the machine at a socket keeps its carrier when no uplink is left. The mark is a
  /// link to the domain's file, so it ends with that.
  void keepCarrier(SocketInterface nic, boolean keep) {
    String socket = nic.socket();
    Path mark = file.resolveSibling(".carrier-" + socket.substring(socket.lastIndexOf('/') + 1));
    try {
      Files.deleteIfExists(mark);
      if (keep) {
        Files.createSymbolicLink(mark, file.getFileName());
      }
    } catch (IOException e) {
      throw unwritable(mark, e);
    }
  }

  private static RefusedException unwritable(Path path, IOException e) {
    return new RefusedException(
        FAILED, path + " cannot be written: " + Failures.words(e), "Make room there.");
  }
}
