package braid.daemon.host;

import braid.kernel.filter.ReceiveVeth;
import braid.kernel.net.Link;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Changes to this host's interfaces that no node needs any more. Pure: it decides from the
/// [HostMark]s alone, and changes nothing.
///
/// An interface stays as it is while a living node has a mark on it, and a port also while another
/// living node uses its bridge. A bridge that a node made stays while it has a port that no node
/// put there.
///
/// @param undone changes to be undone, uplinks before bridges
/// @param kept   marked interfaces that stay, with the reason
public record StaleChanges(List<Undo> undone, List<Kept> kept) {

  /// One interface to be restored.
  ///
  /// @param link      as it is now
  /// @param marks     on it, which are removed
  /// @param remove    it was made, and is removed
  /// @param bridge    that it leaves; null for none
  /// @param addresses bridge whose addresses and routes return to it; null for none
  /// @param down      it is set down
  /// @param mtu       its old one; 0 for no change
  public record Undo(
      Link link,
      List<HostMark> marks,
      boolean remove,
      @Nullable Link bridge,
      @Nullable Link addresses,
      boolean down,
      int mtu) {

    /// The nodes that used it.
    public String nodes() {
      return StaleChanges.nodes(marks);
    }

    /// The changes to it.
    public String text() {
      if (remove) {
        return "removed";
      }
      List<String> parts = new ArrayList<>();
      if (bridge != null) {
        parts.add("taken out of " + bridge.name());
      }
      if (addresses != null) {
        parts.add("gets the addresses and routes of " + addresses.name());
      }
      if (marks.stream()
          .anyMatch(
              mark -> mark.did() == HostMark.Did.FILTER || mark.did() == HostMark.Did.OFFLOAD)) {
        parts.add("cleared of the node's tc filters");
      }
      if (down) {
        parts.add("set down");
      }
      if (mtu > 0 && mtu != link.mtu()) {
        parts.add("MTU " + mtu);
      }
      return parts.isEmpty() ? "left as it is, without the mark" : String.join(", ", parts);
    }
  }

  /// One interface that stays.
  ///
  /// @param why half a sentence
  public record Kept(Link link, List<HostMark> marks, String why) {
    /// The nodes that use it.
    public String nodes() {
      return StaleChanges.nodes(marks);
    }
  }

  private static String nodes(List<HostMark> marks) {
    return marks.stream().map(HostMark::node).distinct().sorted().collect(Collectors.joining(", "));
  }

  /// Looks at all interfaces.
  ///
  /// @param needed the process that made the mark lives, and needs the interface
  public static StaleChanges find(List<Link> links, BiPredicate<Link, HostMark> needed) {
    return new Finder(links, needed).find();
  }

  private static final class Finder {
    private static final Comparator<Link> BY_INDEX = Comparator.comparingInt(Link::index);

    private final Map<Integer, Link> links = new HashMap<>();
    private final Map<Integer, List<HostMark>> marks = new HashMap<>();
    private final BiPredicate<Link, HostMark> needed;
    private final List<Undo> undone = new ArrayList<>();
    private final List<Kept> kept = new ArrayList<>();

    Finder(List<Link> all, BiPredicate<Link, HostMark> needed) {
      this.needed = needed;
      for (Link link : all) {
        links.put(link.index(), link);
        marks.put(link.index(), HostMark.of(link));
      }
    }

    StaleChanges find() {
      List<Link> marked =
          links.values().stream()
              .filter(link -> !marksOf(link).isEmpty())
              .sorted(BY_INDEX)
              .toList();
      marked.stream().filter(link -> !made(link) || !bridge(link)).forEach(this::look);
      marked.stream().filter(link -> made(link) && bridge(link)).forEach(this::look);
      return new StaleChanges(List.copyOf(undone), List.copyOf(kept));
    }

    private List<HostMark> marksOf(Link link) {
      return marks.getOrDefault(link.index(), List.of());
    }

    private boolean made(Link link) {
      return marksOf(link).stream().anyMatch(mark -> mark.did() == HostMark.Did.MADE);
    }

    private static boolean bridge(Link link) {
      return link.kind().equals("bridge");
    }

    private void look(Link link) {
      List<HostMark> own = marksOf(link);
      List<HostMark> living = own.stream().filter(mark -> needed.test(link, mark)).toList();
      if (!living.isEmpty()) {
        kept.add(new Kept(link, living, "in use"));
        return;
      }
      Link master = links.get(link.master());
      List<HostMark> users =
          master == null
              ? List.of()
              : marksOf(master).stream()
                  .filter(mark -> needed.test(master, mark))
                  .filter(mark -> own.stream().noneMatch(o -> o.process().equals(mark.process())))
                  .toList();
      if (master != null && !users.isEmpty()) {
        kept.add(
            new Kept(link, own, "its bridge " + master.name() + " is used by " + nodes(users)));
        return;
      }
      String strangers = made(link) && bridge(link) ? strangers(link) : "";
      if (strangers.isEmpty()) {
        undone.add(undo(List.copyOf(links.values()), link));
      } else {
        kept.add(new Kept(link, own, strangers + " is in it, which no node put there"));
      }
    }

    private String strangers(Link bridge) {
      return links.values().stream()
          .filter(port -> port.master() == bridge.index())
          .filter(port -> undone.stream().noneMatch(undo -> undo.link().equals(port)))
          .map(Link::name)
          .sorted()
          .collect(Collectors.joining(", "));
    }
  }

  /// How to restore an interface to its state before the first mark.
  public static Undo undo(List<Link> links, Link link) {
    List<HostMark> marks = HostMark.of(link);
    return new Undo(
        link,
        marks,
        marks.stream().anyMatch(mark -> mark.did() == HostMark.Did.MADE) || ReceiveVeth.is(link),
        bridge(links, marks, HostMark.Did.PORT, index -> index == link.master()),
        bridge(links, marks, HostMark.Did.HOST, _ -> true),
        link.up() && marks.stream().anyMatch(mark -> !mark.up()),
        marks.stream()
            .filter(mark -> mark.did() == HostMark.Did.MTU)
            .mapToInt(HostMark::detail)
            .findFirst()
            .orElse(0));
  }

  private static @Nullable Link bridge(
      List<Link> links, List<HostMark> marks, HostMark.Did did, IntPredicate fits) {
    return marks.stream()
        .filter(mark -> mark.did() == did && fits.test(mark.detail()))
        .flatMap(mark -> links.stream().filter(link -> link.index() == mark.detail()))
        .findFirst()
        .orElse(null);
  }
}
