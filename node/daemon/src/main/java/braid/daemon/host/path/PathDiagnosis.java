package braid.daemon.host.path;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.FabricSpec;
import braid.directory.NodeAddress;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// What `braid doctor` says about the paths to a node with several addresses. Any thread.
///
/// @param answers whether a node's fabric answers at an address; may wait
public record PathDiagnosis(HostNetwork host, Predicate<InetSocketAddress> answers) {
  /// The addresses of this host that `auto` leaves out.
  ///
  /// @param main the host of `listen`
  public List<Finding> leftOut(List<String> alsoListen, String main) {
    if (!alsoListen.contains(FabricSpec.AUTO)) {
      return List.of();
    }
    AddressSelection selection = new AddressSelection(host, alsoListen);
    List<IpAddress> selected = selection.selected();
    return host.addresses().stream()
        .filter(each -> each.reachable() && !selected.contains(each))
        .filter(each -> !each.address().equals(FabricSpec.literal(main)))
        .map(each ->
            Finding.good(
                "address " + HostNetwork.text(each.address()),
                "passed over: %s, on %s"
                    .formatted(selection.objection(each).orElse(""), host.linkName(each))))
        .toList();
  }

  /// The note about a corosync.conf that is ignored, if there is one.
  public static List<Finding> corosync() {
    String note = CorosyncConfig.read(CorosyncConfig.FILE).note();
    return note.isEmpty() ? List.of() : List.of(Finding.good("Corosync", note));
  }

  /// One address of another node.
  ///
  /// @param main it is that node's main address, which is tried whatever the routes are
  /// @param mtu  measures the path to an address that answers
  public Finding path(String node, NodeAddress far, boolean main, Measure mtu) {
    InetAddress address = far.socketAddress().getAddress();
    String subject = node + " path " + far.at().host();
    if (!main && host.linkOf(address).isPresent()) {
      return Finding.good(subject, "passed over: this host has the same address");
    }
    if (!main && !host.leadsTo(address)) {
      return Finding.good(subject, "passed over: no link of this host leads there");
    }
    Optional<Link> link = host.route(address).map(HostNetwork.Route::link);
    String by = link.map(own -> " by " + own.name()).orElse("");
    if (!answers.test(far.socketAddress())) {
      boolean cable = link.filter(own -> !own.carrier()).isPresent();
      return new Finding(
          subject,
          Level.WARNING,
          "passed over: no answer"
              + by
              + (cable ? ", which has no link" : ": it is cut, or works one way only"),
          "See the cable to %s of %s, and that both firewalls let TCP port %d in"
              .formatted(far.link(), node, far.at().port()));
    }
    int smaller = Math.min(far.mtu(), link.map(Link::mtu).orElse(far.mtu()));
    if (smaller < PathPlan.FULL_MTU) {
      return new Finding(
          subject,
          Level.WARNING,
          "passed over while another works: its MTU is " + smaller,
          "Give both ends an MTU of " + PathPlan.FULL_MTU + " or more, unless it is a tunnel");
    }
    Finding size = main ? Finding.good(subject, "") : mtu.to(subject, far.at().host());
    return size.level() == Level.OK ? Finding.good(subject, "answers" + by) : size;
  }

  /// Measures how large packets may be on the way to a host.
  @FunctionalInterface
  public interface Measure {
    /// What there is to say about it, under that subject.
    Finding to(String subject, String host);
  }
}
