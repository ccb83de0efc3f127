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

    private FilterSlot slot(Netlink netlink) {
      TrafficControl control = new TrafficControl(netlink, link, name);
      return egress
          ? new FilterSlot(control, Hook.EGRESS, FilterSlot.LAST)
          : new FilterSlot(control, Hook.INGRESS, FilterSlot.REDIRECT);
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
    FilterSlot.Check check = end.slot(netlink).check();
    Map<Integer, Counts> ours =
        check.attached().stream()
            .collect(
                Collectors.toMap(
                    Filter::handle,
                    filter -> new Counts(filter.packets(), filter.bytes()),
                    (first, _) -> first,
                    HashMap::new));
    return new Survey(check.obstacle(), ours);
  }

  /// Why the qdiscs of an interface rule out a redirect at this end; empty if they do not. It reads
  /// all qdiscs of the host.
  public static String qdiscObstacle(Netlink netlink, End end) {
    FilterSlot slot = end.slot(netlink);
    if (end.egress && slot.control().hasOwnRootQdisc()) {
      return "offloaded frames would not pass the root qdisc of " + end.name;
    }
    return slot.qdiscObstacle();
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
    at.slot(netlink).attach(id, program, actions.toArray(TcAction[]::new));
  }

  /// Removes it if it is there.
  public void remove(Netlink netlink) {
    at.slot(netlink).detach(id);
  }

  /// Removes all redirects from an interface, whichever process added them.
  public static void removeAll(Netlink netlink, Link link) {
    for (End end : List.of(End.ingress(link), End.egress(link))) {
      end.slot(netlink).clear();
    }
  }

  /// Removes the `clsact` qdisc of an interface, unless it has a filter.
  public static void removeUnusedQdisc(Netlink netlink, Link link) {
    new TrafficControl(netlink, link).removeUnusedQdisc();
  }
}
