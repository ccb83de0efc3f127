package braid.cli.operator;

import braid.cli.libvirt.Attacher;
import braid.cli.libvirt.DomainReport;
import braid.cli.libvirt.NodeGuests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `braid attach`.
@Command(
    name = "attach",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Gives a libvirt domain the cluster's NICs.",
      "",
      "Adds a guest, and changes an interface in the domain's saved definition. It keeps its MAC and"
          + " PCI addresses, VLAN, MTU and queues. The machine is neither stopped nor started.",
      "",
      "This is for pooled uplinks, ssi0 and Braid's driver. For failover alone, 'braid protect' serves"
          + " better. A dry run lists what the machine loses."
    },
    footer = {
      "",
      "Examples:",
      "  braid attach web1 --dry-run",
      "  braid attach web1",
      "  braid attach web1 --ssi --transparent --per-nic"
    })
public final class AttachCommand implements Runnable {
  private enum OnOff {
    ON,
    OFF
  }

  @Mixin private final Operator operator = new Operator();

  @Mixin private final MachineOptions machine = new MachineOptions();

  @Parameters(paramLabel = "DOMAIN", description = "Its name or UUID.")
  private String domain = "";

  @Option(names = "--dry-run", description = "Show the difference, and change nothing.")
  private boolean dryRun;

  @Option(
      names = "--mac",
      paramLabel = "ADDRESS",
      description = "The interface to attach, if the domain has several.")
  private String mac = "";

  @Option(
      names = "--allow",
      paramLabel = "ADDRESS",
      split = "[,+ ]+",
      splitSynopsisLabel = ",",
      description = "Further MAC addresses that the machine may use.")
  private List<String> allow = new ArrayList<>();

  @Option(
      names = "--anti-spoof",
      paramLabel = "on|off",
      description =
          "Whether frames from other MAC addresses are dropped; default off, as on a bridge. --allow and --per-nic turn it on.")
  private @Nullable OnOff antiSpoof;

  @Option(
      names = "--receive-offloads",
      paramLabel = "on|off",
      description = "Whether it gets frames above its MTU; default on. Turn it off for a router.")
  private OnOff receiveOffloads = OnOff.ON;

  @Option(
      names = "--bond",
      paramLabel = "NAME",
      description = "The bond to use, if the node has several.")
  private String bond = "";

  @Option(names = "--nic", paramLabel = "NAME", description = "One NIC to use in place of a bond.")
  private String nic = "";

  @Option(
      names = "--force",
      description =
          "Attach it although that changes who can reach it: it is on another network than the node, on a macvtap, or behind the host's firewall.")
  private boolean force;

  /// Made by picocli.
  public AttachCommand() {}

  @Override
  public void run() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("allow", String.join("+", allow));
    settings.put("anti-spoof", antiSpoof == null ? "" : antiSpoof == OnOff.OFF ? "off" : "on");
    settings.put("receive-offloads", receiveOffloads == OnOff.OFF ? "off" : "");
    settings.put("bond", bond);
    settings.put("nic", nic);
    settings.put("per-nic", machine.perNic() ? "on" : "");
    settings.put("transparent", machine.transparent() ? "on" : "");
    settings.values().removeIf(String::isEmpty);
    var request =
        new Attacher.Request(
            mac,
            settings,
            machine.frontEnd(),
            force,
            dryRun,
            (emulator, kvm) ->
                machine.qemu(
                    emulator, kvm, warning -> operator.err().println("braid: " + warning)));
    DomainReport report = new Attacher(new NodeGuests(operator::ask), domain, request).attach();
    operator.done(report.json(), report.text());
  }
}
