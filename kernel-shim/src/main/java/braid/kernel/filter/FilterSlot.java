package braid.kernel.filter;

import braid.kernel.filter.TrafficControl.Filter;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.netlink.TcAction;
import braid.kernel.netlink.TcMessages;
import java.util.List;

/// One priority at one tc hook of an interface that other programs may use too. The offload and the
/// bypass attach and check all their filters through it.
///
/// The first filter that classifies a frame hides it from the later ones. So a slot works only
/// while no other program's filter precedes it, except for [#LAST], which takes what those leave.
///
/// **Thread**: one at a time. **Errors**: [braid.kernel.LinuxException] when the kernel refuses.
record FilterSlot(TrafficControl control, Hook hook, int priority) {
  static final int REDIRECT = TcMessages.FIRST_PRIORITY;
  static final int BYPASS_DIRECT = REDIRECT + 1;
  static final int BYPASS_UNICAST = REDIRECT + 2;
  static final int BYPASS_OTHERS = REDIRECT + 3;
  static final int LAST = 65_535;

  /// The state of a slot at one moment.
  ///
  /// @param obstacle why other filters rule it out; empty if they do not
  /// @param attached the filters in it
  record Check(String obstacle, List<Filter> attached) {}

  /// Whether this is the priority of a slot.
  static boolean reserved(int priority) {
    return priority == LAST || (priority >= REDIRECT && priority <= BYPASS_OTHERS);
  }

  /// Adds a filter or replaces it in one step. The interface gets a `clsact` qdisc if it has none.
  void attach(int handle, List<Long> program, TcAction... actions) {
    control.addQdisc();
    control.put(hook, priority, handle, program, actions);
  }

  /// Removes a filter if it is there.
  void detach(int handle) {
    control.remove(hook, priority, handle);
  }

  /// Removes all its filters, whichever process added them.
  void clear() {
    control.remove(hook, priority);
  }

  Check check() {
    List<Filter> all = control.filters(hook);
    String obstacle =
        all.stream()
            .filter(filter -> priority != LAST && filter.priority() < REDIRECT)
            .findFirst()
            .map(filter ->
                "%s has a tc filter with priority %d. Give it one above %d"
                    .formatted(control.name(), filter.priority(), BYPASS_OTHERS))
            .orElseGet(() ->
                priority != LAST && PortPrograms.hasTcx(control.index())
                    ? control.name() + " has a tcx program, which runs before all tc filters"
                    : "");
    return new Check(
        obstacle,
        all.stream().filter(it -> it.priority() == priority && it.handle() != 0).toList());
  }

  /// Why the interface's qdisc has no place for it; empty if it has. It reads all qdiscs of the
  /// host.
  String qdiscObstacle() {
    return hook == Hook.EGRESS && control.qdisc().equals("ingress")
        ? control.name() + " has an 'ingress' qdisc. Use 'clsact' in its place"
        : "";
  }
}
