package braid.daemon.host.path;

import braid.control.NodeView.SingleFailure;
import braid.fabric.FabricPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds the one interface of this host, or the one other node, that all usable members of a bond
/// need. Switches are not known, and so not named.
///
/// **Thread**: any, one at a time.
public final class SingleFailures {
  private final HostNetwork host;

  /// Physical interfaces, any one of which keeps some member usable.
  private final Set<String> links = new TreeSet<>();

  private final Set<String> nodes = new TreeSet<>();
  private boolean local;

  /// For a bond without usable members so far.
  public SingleFailures(HostNetwork host) {
    this.host = host;
  }

  /// Adds a usable NIC of this node, by its interface.
  public SingleFailures local(String interfaceName) {
    local = true;
    links.addAll(host.cables(interfaceName));
    return this;
  }

  /// Adds a usable NIC of another node, with the paths of its session.
  public SingleFailures remote(String node, List<FabricPath.Status> paths) {
    nodes.add(node);
    paths.stream()
        .filter(FabricPath.Status::works)
        .forEach(path -> links.addAll(host.cables(PathPlan.ownLink(path.path()))));
    return this;
  }

  /// The failures that would each cut the bond off; none also when it has no usable member.
  public List<SingleFailure> found() {
    List<SingleFailure> found = new ArrayList<>();
    String link = links.size() == 1 ? links.iterator().next() : PathPlan.UNKNOWN;
    if (!link.equals(PathPlan.UNKNOWN)) {
      String users = nodes.isEmpty() ? "all members" : "all paths to " + and(List.copyOf(nodes));
      found.add(new SingleFailure("link", link, users + " use " + link));
    }
    if (!local && nodes.size() == 1) {
      String node = nodes.iterator().next();
      found.add(new SingleFailure("node", node, "all usable members are on " + node));
    }
    return found;
  }

  /// It has usable members, and is known to keep one after any single failure.
  public boolean none() {
    return links.size() > 1 && found().isEmpty();
  }

  private static String and(List<String> names) {
    return names.size() == 1
        ? names.getFirst()
        : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
  }
}
