package braid.daemon.bridge;

import braid.kernel.net.BridgePorts.Vlans;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the name and the VLANs of a protected bridge's uplink on disk. After a boot, only this
/// tells a bridge whose NIC is gone from one that never had any and must not be joined to the LAN.
///
/// A file that cannot be read or written costs only that knowledge. **Thread**: the control thread.
final class LastUplink {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final Pattern NAME = Pattern.compile("[^\\s\\p{Cntrl}/:]{1,15}");
  private static final Pattern RANGE = Pattern.compile("(\\d{1,4})-(\\d{1,4})( pvid)?( untagged)?");
  private static final int VLAN_MAX = 4094;

  /// Room for a line for each VLAN.
  private static final int BYTES_MAX = 128 * 1024;

  private final Path folder;
  private final Path file;
  private String name = "";
  private List<Vlans> vlans = List.of();

  /// Reads what an earlier node has noted.
  ///
  /// @param state the node's file of saved changes, beside which this is kept
  LastUplink(Path state, String bridge) {
    this.folder = Path.of(state + ".uplinks");
    this.file = folder.resolve(bridge);
    List<String> lines = read(file);
    if (!lines.isEmpty() && NAME.matcher(lines.getFirst()).matches()) {
      name = lines.getFirst();
      vlans = lines.stream().skip(1).flatMap(line -> parse(line).stream()).toList();
    }
  }

  private static List<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Optional<Vlans> parse(String line) {
    Matcher range = RANGE.matcher(line);
    if (!range.matches()) {
      return Optional.empty();
    }
    int first = Integer.parseInt(range.group(1));
    int last = Integer.parseInt(range.group(2));
    return Optional.of(new Vlans(first, last, range.group(3) != null, range.group(4) != null))
        .filter(_ -> 1 <= first && first <= last && last <= VLAN_MAX);
  }

  private static String line(Vlans range) {
    return range.first()
        + "-"
        + range.last()
        + (range.pvid() ? " pvid" : "")
        + (range.untagged() ? " untagged" : "")
        + "\n";
  }

  /// The uplink's VLANs; empty unless the bridge was VLAN-aware.
  List<Vlans> vlans() {
    return vlans;
  }

  /// The uplink's name; empty if the bridge is not known to have had one.
  Optional<String> name() {
    return Optional.of(name).filter(text -> !text.isEmpty());
  }

  /// Notes the present uplink. It writes only when that has changed.
  void remember(String uplink, List<Vlans> carried) {
    if (uplink.equals(name) && carried.equals(vlans)) {
      return;
    }
    name = uplink;
    vlans = List.copyOf(carried);
    // No interface has a colon in its name.
    Path draft = Path.of(file + ":new");
    try {
      Files.createDirectories(folder);
      String text =
          uplink + "\n" + carried.stream().map(LastUplink::line).collect(Collectors.joining());
      new FileReplacement(file, draft).replace(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn(
          "cannot write {}: {}. The bridge will not fail over if the host boots without {}",
          file,
          Failures.words(e),
          uplink);
    }
  }

  /// The bridge is no longer protected.
  void forget() {
    name = "";
    // The folder goes with the last file in it.
    if (file.toFile().delete()) {
      folder.toFile().delete();
    }
  }
}
