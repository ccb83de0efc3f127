package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Decides whether the guest that a node has for an interface serves it as `attach` has recorded.
///
/// @param served the answer to `guest.lookup`
/// @param attachedHere `attach` ran on this host, and so made the guest with the recorded settings
record GuestFit(
    UndoLog.Guest recorded, SocketInterface nic, Map<String, String> served, boolean attachedHere) {
  /// The settings that `attach` records for any domain. All others come from its options.
  private static final Set<String> PLAIN =
      Set.of(
          "socket", "mac", "vlan", "mtu", "queues", "view", "bond", "nic", "devices", "anti-spoof");

  /// Whether an automatic guest must not take the place of the node's own.
  boolean needsOwnGuest() {
    return !automatic()
        && (recorded.settings().containsKey("vlan")
            || !get("vlan").isEmpty()
            || !optionKeys().isEmpty());
  }

  /// The recorded settings that the user has asked for, or that this release does not know.
  private List<String> optionKeys() {
    String options = " " + recorded.options();
    return recorded.settings().keySet().stream()
        .filter(key -> !PLAIN.contains(key) || options.contains(" " + key + "="))
        .toList();
  }

  private boolean automatic() {
    return get("origin").equals("automatic");
  }

  private String get(String key) {
    return served.getOrDefault(key, "");
  }

  /// Refuses a guest with which the machine would hang, lose a setting, or be in another network.
  void check() {
    if (served.isEmpty()) {
      throw missing("");
    }
    String vlan = recorded.settings().getOrDefault("vlan", "");
    if (automatic()) {
      checkAutomatic(vlan);
      return;
    }
    if (!vlan.equals(get("vlan")) && !changedBySet("vlan")) {
      throw differs(
          "is in %s, and the domain was attached in %s"
              .formatted(network(get("vlan")), network(vlan)),
          "vlan",
          vlan);
    }
    if (get("anti-spoof").equals("on")
        && !get("mac").isEmpty()
        && !(get("mac") + "+" + get("allow")).contains(nic.mac())
        && !changedBySet("mac")) {
      throw differs(
          "has the MAC address %s, and would drop the frames of %s"
              .formatted(get("mac"), nic.mac()),
          "mac",
          nic.mac());
    }
    // QEMU would reconnect for ever, whoever has set the number.
    if (!get("queues").isEmpty() && Integer.parseInt(get("queues")) < nic.queues()) {
      throw differs(
          "has queues=%s, and the interface has %d".formatted(get("queues"), nic.queues()),
          "queues",
          Integer.toString(nic.queues()));
    }
  }

  private void checkAutomatic(String vlan) {
    if (!vlan.equals(get("vlan"))) {
      throw missing(
          ", so the machine would be in %s instead of %s"
              .formatted(network(get("vlan")), network(vlan)));
    }
    for (String key : optionKeys()) {
      String value = recorded.settings().getOrDefault(key, "");
      if (!value.equals(get(key))) {
        throw missing(", so the machine would lose " + RecordFormat.quoted(key + "=" + value));
      }
    }
    if (!get("mtu").isEmpty() && nic.mtu() > Integer.parseInt(get("mtu"))) {
      throw missing(", so the machine would lose its MTU of " + nic.mtu());
    }
  }

  /// A stored state may not say which command gave a key its value.
  private boolean changedBySet(String key) {
    String command = get(key + "-by");
    return command.equals("set")
        || (command.isEmpty() && attachedHere && get("origin").equals("added"));
  }

  private static String network(String vlan) {
    return vlan.isEmpty() ? "no VLAN" : "VLAN " + vlan;
  }

  private RefusedException missing(String consequence) {
    return new RefusedException(
        CONFLICT,
        "this host's node has no guest at " + RecordFormat.quoted(nic.socket()) + consequence,
        nic.socket().equals(recorded.socket())
            ? "Run '" + recorded.addCommand() + "' on this host."
            : "Give the interface its socket " + recorded.socket() + " back with 'virsh edit'.");
  }

  private RefusedException differs(String problem, String key, String value) {
    return new RefusedException(
        CONFLICT,
        "guest " + get("name") + " of this host's node " + problem,
        get("origin").equals("file")
            ? "Correct its '" + key + "' in the node's configuration, and run 'braid reload'."
            : "If it is this domain's guest, run 'braid guests set %s %s=%s' on this host."
                .formatted(get("name"), key, value));
  }
}
