package braid.daemon.host.path;

import braid.daemon.config.FabricSpec;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The addresses of Corosync's links, from corosync.conf(5). Immutable; any thread.
///
/// @param addresses of all nodes; host names are left out, because no name service is asked
/// @param note      why the file is ignored; empty when it was read or does not exist
record CorosyncConfig(Set<InetAddress> addresses, String note) {
  /// Where Corosync reads it. Proxmox VE keeps a copy of its cluster-wide file there.
  static final Path FILE = Path.of("/etc/corosync/corosync.conf");

  static final CorosyncConfig NONE = new CorosyncConfig(Set.of(), "");

  private static final int BYTES_MAX = 256 << 10;
  private static final Pattern LINK_KEY = Pattern.compile("ring[0-7]_addr");
  private static final List<String> NODE = List.of("nodelist", "node");

  /// Reads a file. One that is unreadable, malformed or larger than 256 KiB gives a note.
  static CorosyncConfig read(Path file) {
    if (!Files.exists(file)) {
      return NONE;
    }
    try {
      return new CorosyncConfig(addresses(text(file)), "");
    } catch (IOException e) {
      return new CorosyncConfig(Set.of(), file + " is ignored: " + Failures.words(e));
    }
  }

  private static String text(Path file) throws IOException {
    if (!Files.isRegularFile(file)) { // opening a pipe would block
      throw new IOException("it is not a regular file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException("it is larger than 256 KiB");
      }
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  private static Set<InetAddress> addresses(String text) throws IOException {
    Set<InetAddress> found = new HashSet<>();
    Deque<String> sections = new ArrayDeque<>();
    int number = 0;
    for (String line : text.lines().map(String::strip).toList()) {
      number++;
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String[] pair = line.split(":", 2);
      if (line.endsWith("{")) {
        sections.addLast(line.substring(0, line.length() - 1).strip());
      } else if (line.equals("}") && !sections.isEmpty()) {
        sections.removeLast();
      } else if (pair.length < 2) {
        throw new IOException("line " + number + " is malformed");
      } else if (LINK_KEY.matcher(pair[0].strip()).matches()
          && sections.size() == NODE.size()
          && List.copyOf(sections).equals(NODE)) {
        Stream.ofNullable(FabricSpec.literal(pair[1].strip())).forEach(found::add);
      }
    }
    if (!sections.isEmpty()) {
      throw new IOException("a section is not closed");
    }
    return Set.copyOf(found);
  }
}
