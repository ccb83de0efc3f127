package braid.daemon.host;

import braid.kernel.net.Link;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A mark for a node's change to an interface of the host: an alternative name of the interface.
/// `ip link` shows it, and it stays however the process ends.
///
/// @param did     what was done
/// @param detail  needed to undo it, see [Did]
/// @param up      the interface was up before
/// @param process the process that did it, as held by [braid.kernel.process.HeldName] while it
///                lives
/// @param link    index of the interface: no two may have the same name
/// @param node    name of the node
public record HostMark(Did did, int detail, boolean up, String process, int link, String node) {
  /// What was done.
  public enum Did {
    /// It was not there.
    MADE,
    /// It was put into the bridge with the index `detail`.
    PORT,
    /// This host's addresses were moved from it to the bridge with the index `detail`.
    HOST,
    /// It existed, and is used unchanged.
    USED,
    /// Its MTU was `detail`.
    MTU,
    /// It has tc filters of a node; `detail` is 1 if that node also added the qdisc.
    FILTER,
    /// It has redirects of a guest's frames, or leads them to a guest; `detail` as for [#FILTER].
    OFFLOAD
  }

  private static final Pattern TEXT =
      Pattern.compile(
          "braid\\.([a-z]+)\\.(\\d{1,9})\\.(up|down)\\.([a-z0-9]+)\\.(\\d{1,9})\\.(.+)");

  /// The alternative name.
  public String text() {
    return String.join(
        ".",
        "braid",
        did.name().toLowerCase(Locale.ROOT),
        String.valueOf(detail),
        up ? "up" : "down",
        process,
        String.valueOf(link),
        node);
  }

  /// Reads a name; empty when it is not a mark.
  static Optional<HostMark> parse(String name) {
    Matcher parts = TEXT.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    for (Did did : Did.values()) {
      if (did.name().toLowerCase(Locale.ROOT).equals(parts.group(1))) {
        return Optional.of(
            new HostMark(
                did,
                Integer.parseInt(parts.group(2)),
                parts.group(3).equals("up"),
                parts.group(4),
                Integer.parseInt(parts.group(5)),
                parts.group(6)));
      }
    }
    return Optional.empty();
  }

  /// All marks of an interface.
  public static List<HostMark> of(Link link) {
    return link.altnames().stream().flatMap(name -> parse(name).stream()).toList();
  }
}
