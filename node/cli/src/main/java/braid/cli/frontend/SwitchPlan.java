package braid.cli.frontend;

import braid.cli.frontend.KernelNetwork.Device;
import braid.cli.frontend.MemberChoice.Candidate;
import braid.ssi.BondMode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// What `enable` has decided, as the texts of the two files that it stores.
///
/// [#configuration] is for the node. [#networkPlan] is for the script `guest-network`, and has a
/// `KEY=VALUE` on each line. Later releases must keep reading its version 1:
///
/// | key | value |
/// |---|---|
/// | `version` | 1 |
/// | `interface` | the interface whose settings `ssi0` gets |
/// | `member` | name and permanent MAC address of a member; repeated |
/// | `manager` | `networkd` or `ifupdown` |
/// | `network-file` | networkd's file for the interface when it was enabled |
/// | `vlan` | name of a VLAN on the interface, then networkd's file for it if any; repeated |
/// | `persistent-name` | an interface, and the name that networkd hashes to its IAID; repeated |
/// | `config-sha256` | of [#configuration], to tell whether the user has edited it |
///
/// @param driver `auto`, `vfio` or `kernel`
record SwitchPlan(MemberChoice choice, NetworkSettings settings, String driver, BondMode mode) {
  /// The text of guest.yaml.
  String configuration() {
    Device primary = choice.primary().device();
    return """
    # Written by 'braid guest enable'; see /usr/share/doc/braid/front-end.md.
    # After a change, run 'braid reload'.
    control: /run/braid-guest/node.sock
    state: /var/lib/braid-guest/state.json
    front-end:
      bond: ssi
      driver: %s
      # These are members even while no node answers on them. Other virtio NICs join when one does.
      devices: [%s]
      # These are never touched.
      ignore: [%s]
    bonds:
      ssi: {members: ["*"], mode: %s}
    guests:
      # The host decides which other MAC addresses this machine may use.
      ssi0: {tap: ssi0, bond: ssi, mac: "%s", mtu: %d, anti-spoof: off}
    """
        .formatted(
            driver,
            identities(choice.members()),
            identities(choice.ignored()),
            mode.text(),
            primary.mac(),
            primary.mtu());
  }

  private static String identities(List<Candidate> nics) {
    return nics.stream().map(nic -> '"' + nic.identity() + '"').collect(Collectors.joining(", "));
  }

  /// The text of guest-network.conf.
  String networkPlan() {
    List<String> lines = new ArrayList<>();
    lines.add("# Written by 'braid guest enable', and read at each boot. Do not edit it.");
    lines.add("version=1");
    lines.add("interface=" + choice.primary().name());
    for (Candidate member : choice.members()) {
      lines.add("member=" + member.name() + " " + member.device().permanentMac());
    }
    lines.addAll(settings.planLines(choice.vlans()));
    lines.add("config-sha256=" + sha256(configuration()));
    return String.join("\n", lines) + "\n";
  }

  private static String sha256(String text) {
    try {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java runtime has SHA-256", e);
    }
  }

  /// The manager's configuration of the interfaces whose settings move.
  String movedConfiguration() {
    return choice.moved().stream()
        .flatMap(device -> settings.configuration(device).stream())
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /// For each interface whose traffic will pass under another name, that name.
  Map<String, String> renamed() {
    Map<String, String> names = new LinkedHashMap<>();
    choice.members().forEach(member -> names.put(member.name(), "ssi0"));
    choice.vlans().forEach(vlan -> names.put(vlan.name(), settings.nameOnSsi0(vlan)));
    return names;
  }
}
