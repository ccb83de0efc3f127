package braid.kernel.filter;

import braid.kernel.filter.TrafficControl.Filter;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.TcAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A tc filter that takes selected frames from one interface and gives them to another. It stays
/// when this process ends.
///
/// At the egress it is the last filter, so those of the operator apply first. At the ingress it has
/// to be the first, because a packet socket no longer takes the frames that it selects.
///
/// **Thread**: one at a time. **Errors**: [braid.kernel.LinuxException] when the kernel refuses; it
/// needs `sch_ingress`, `cls_bpf` and `act_mirred`, and `act_vlan` to change tags.
///
/// @param at the interface whose frames it takes
/// @param id tells it from the other redirects at that place; not 0
public record Redirect(End at, int id) {
  /// Below 32768, so that tc puts a filter without a priority behind it.
  private static final int INGRESS_PRIORITY = 7_001;

  private static final int EGRESS_PRIORITY = 65_535;

  /// One direction of an interface.
  ///
  /// @param egress the frames that it sends; otherwise those that it receives
  public record End(int link, String name, boolean egress) {
    /// What the interface sends.
    public static End egress(Link link) {
      return new End(link.index(), link.name(), true);
    }

    /// What the interface receives.
    public static End ingress(Link link) {
      return new End(link.index(), link.name(), false);
    }

    private Hook hook() {
      return egress ? Hook.EGRESS : Hook.INGRESS;
    }

    private int priority() {
      return egress ? EGRESS_PRIORITY : INGRESS_PRIORITY;
    }

    private TrafficControl control(Netlink netlink) {
      return new TrafficControl(netlink, link, name);
    }
  }

  /// What a redirect does with the VLAN tags of its frames.
  ///
  /// @param pop  it removes the outer tag
  /// @param push the VLAN of the tag that it adds; 0 for none
  public record TagEdit(boolean pop, int push) {
    public static final TagEdit NONE = new TagEdit(false, 0);
  }

  /// What a redirect has taken since it was last put.
  ///
  /// @param frames with each segment of a GSO frame; 32 bits that wrap
  public record Counts(int frames, long bytes) {
    public static final Counts NONE = new Counts(0, 0);
  }

  /// The state of one [End] at one moment.
  ///
  /// @param obstacle  why other filters rule a redirect out; empty if they do not
  /// @param redirects the present ones, by their ids
  public record Survey(String obstacle, Map<Integer, Counts> redirects) {}

  /// Reads the filters of an end.
  public static Survey survey(Netlink netlink, End end) {
    List<Filter> filters = end.control(netlink).filters(end.hook());
    Map<Integer, Counts> ours =
        filters.stream()
            .filter(filter -> filter.priority() == end.priority() && filter.handle() != 0)
            .collect(
                Collectors.toMap(
                    Filter::handle,
                    filter -> new Counts(filter.packets(), filter.bytes()),
                    (first, _) -> first,
                    HashMap::new));
    return new Survey(filterObstacle(end, filters), ours);
  }

  private static String filterObstacle(End end, List<Filter> filters) {
    return filters.stream()
        .filter(filter -> !end.egress && filter.priority() < INGRESS_PRIORITY)
        .findFirst()
        .map(
            filter ->
                "%s has a tc filter with priority %d. Give it one above %d"
                    .formatted(end.name, filter.priority(), INGRESS_PRIORITY))
        .orElse("");
  }

  /// Why the qdiscs of an interface rule out a redirect at this end; empty if they do not. It reads
  /// all qdiscs of the host.
  public static String qdiscObstacle(Netlink netlink, End end) {
    TrafficControl control = end.control(netlink);
    if (end.egress && control.hasOwnRootQdisc()) {
      return "offloaded frames would not pass the root qdisc of " + end.name;
    }
    return end.egress && control.qdisc().equals("ingress")
        ? end.name + " has an 'ingress' qdisc. Use 'clsact' in its place"
        : "";
  }

  /// Adds it or replaces it in one step, and its counts begin again. The interface gets a `clsact`
  /// qdisc if it has none.
  ///
  /// @param program selects the frames
  /// @param to      where they go on
  public void put(Netlink netlink, List<Long> program, TagEdit tags, End to) {
    List<TcAction> actions = new ArrayList<>();
    if (tags.pop) {
      actions.add(TcAction.popTag());
    }
    if (tags.push != 0) {
      actions.add(TcAction.pushTag(tags.push));
    }
    actions.add(to.egress ? TcAction.sendOn(to.link) : TcAction.receiveAt(to.link));
    TrafficControl control = at.control(netlink);
    control.addQdisc();
    control.put(at.hook(), at.priority(), id, program, actions.toArray(TcAction[]::new));
  }

  /// Whether redirects have this priority.
  static boolean hasPriority(int priority) {
    return priority == INGRESS_PRIORITY || priority == EGRESS_PRIORITY;
  }

  /// Removes it if it is there.
  public void remove(Netlink netlink) {
    at.control(netlink).remove(at.hook(), at.priority(), id);
  }

  /// Removes all redirects from an interface, whichever process added them.
  public static void removeAll(Netlink netlink, Link link) {
    for (End end : List.of(End.ingress(link), End.egress(link))) {
      end.control(netlink).remove(end.hook(), end.priority());
    }
  }

  /// Removes the `clsact` qdisc of an interface, unless it has a filter.
  public static void removeUnusedQdisc(Netlink netlink, Link link) {
    new TrafficControl(netlink, link).removeUnusedQdisc();
  }
}
