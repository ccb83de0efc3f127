package braid.cli.libvirt;

import braid.control.GuestPlan;
import braid.port.text.ShellWord;
import java.util.ArrayList;
import java.util.List;

/// Tells the user of `attach` what the machine loses, and what to do next.
record AttachAdvice(Domain domain, Attacher.Request request, UndoLog.Guest guest, GuestPlan plan) {
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(losses());
    lines.addAll(protection());
    lines.addAll(nextSteps());
    return lines;
  }

  private String losses() {
    return """
    What the machine loses:
      - It has no network and cannot start while the node is down. Nothing replaces that.
      - Its memory is shared, so a snapshot can make the host allocate all of it, and KSM and
        transparent huge pages no longer apply. Reserved huge pages replace only the latter.
      - 'virsh domifstat' and 'domstats' have no counters for it. Use 'braid top' or the metrics.
      - 'virsh domiftune' fails. 'braid guests set %s rate=MBITS' limits only what it sends.
      - 'virsh domif-setlink' fails, and the host's firewall has no port for it. Nothing replaces these.
      - It cannot change its receive offloads.%s\
    """
        .formatted(
            guest.name(),
            request.settings().containsKey("receive-offloads")
                ? ""
                : " Attach a router with --receive-offloads off.");
  }

  private List<String> protection() {
    List<String> lines = new ArrayList<>();
    String bridge = plan.unprotectedBridge();
    String protect = "'braid protect " + (bridge.isEmpty() ? "BRIDGE" : ShellWord.of(bridge)) + "'";
    if (!request.frontEnd()) {
      lines.add(
          "For failover alone, leave the machine on a protected bridge (%s), which costs none of this. Attach it for pooled uplinks, ssi0 or Braid's driver."
              .formatted(protect));
    }
    if (!bridge.isEmpty()) {
      lines.add(
          "Run %s on each host also for an attached machine. Otherwise it cannot reach this host or the machines on that bridge during a failover."
              .formatted(protect));
    }
    return lines;
  }

  private List<String> nextSteps() {
    List<String> lines = new ArrayList<>();
    if (plan.devices().size() > 1) {
      lines.add(
          "Install Braid's package in the machine first, before it starts with the added devices. Otherwise its network manager may configure them.");
    }
    lines.add(
        domain.active()
            ? "The machine keeps its old interface until you shut it down and start it. A reboot is not enough."
            : "The change applies when you start the machine.");
    boolean transparent = !request.frontEnd() || request.settings().containsKey("transparent");
    lines.add(
        "For ssi0 and the list of NICs, run this in the machine:\n  dpkg -i braid_*.deb && braid guest enable"
            + (transparent ? " --transparent" : ""));
    lines.add(
        ("on".equals(guest.settings().get("view"))
                ? "The guest has view=on, so that list names the hosts and their NICs. 'braid guests set %s view=' hides the names."
                : "That list names the hosts and their NICs only after 'braid guests set %s view=on'.")
            .formatted(guest.name()));
    if (!"off".equals(guest.settings().get("anti-spoof"))) {
      lines.add(
          "Anti-spoofing will stop further MAC addresses, such as those of macvlan containers. Permit them with --allow or --anti-spoof off, or later with 'braid guests set'.");
    }
    lines.add("On each other host that the machine may migrate to, run:\n  " + guest.addCommand());
    if (domain.hasSnapshots()) {
      lines.add("Its snapshots keep the old interface. Attach it again after reverting to one.");
    }
    return lines;
  }
}
