package braid.daemon.wiring.view;

import braid.ssi.view.NicList;
import java.util.List;
import java.util.stream.Stream;

/// Replaces the names of hosts and NICs in a guest's list. A front-end needs only to tell the NICs
/// apart, and those of its own host from the others. Pure.
final class NeutralNames {
  private static final String HOST = "host";
  private static final String LENDER = "lender";

  private NeutralNames() {}

  /// The list of a device that stands for one NIC, which becomes `host/device1` or
  /// `lender/device2`. The front-end names a member of its bond so, and the device's number keeps
  /// that name when other NICs come and go.
  static NicList ofDevice(NicList named, int device) {
    NicList.Nic nic = named.nics().getFirst();
    String host = nodeOf(nic.name()).equals(named.node()) ? HOST : LENDER;
    return new NicList(HOST, true, named.vlan(), List.of(renamed(nic, host + "/device" + device)));
  }

  /// The list of a whole bond, with names such as `host/nic1` and `lender2/nic1`.
  ///
  /// @param own all NICs of the guest's host, so that its devices on two bonds agree on them
  static NicList ofBond(NicList named, List<String> own) {
    List<String> all =
        Stream.concat(
                own.stream().map(nic -> named.node() + "/" + nic),
                named.nics().stream().map(NicList.Nic::name))
            .distinct()
            .sorted()
            .toList();
    List<NicList.Nic> nics =
        named.nics().stream()
            .map(nic -> renamed(nic, numbered(nic.name(), named.node(), all)))
            .toList();
    return new NicList(HOST, false, named.vlan(), nics);
  }

  private static String numbered(String nic, String ownNode, List<String> all) {
    String node = nodeOf(nic);
    List<String> lenders =
        all.stream()
            .map(NeutralNames::nodeOf)
            .filter(it -> !it.equals(ownNode))
            .distinct()
            .toList();
    List<String> ofNode = all.stream().filter(it -> nodeOf(it).equals(node)).toList();
    String host = node.equals(ownNode) ? HOST : LENDER + (lenders.indexOf(node) + 1);
    return host + "/nic" + (ofNode.indexOf(nic) + 1);
  }

  private static String nodeOf(String nic) {
    return nic.substring(0, nic.indexOf('/'));
  }

  private static NicList.Nic renamed(NicList.Nic nic, String name) {
    return new NicList.Nic(name, nic.state(), nic.cause(), nic.speedMbps(), nic.mtu());
  }
}
