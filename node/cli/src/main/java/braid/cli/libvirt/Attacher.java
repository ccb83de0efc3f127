package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.control.GuestPlan;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.vmm.GuestDevice;
import braid.daemon.vmm.Qemu;
import braid.daemon.vmm.Vmm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Attaches one interface of a domain. All checks come before the first change, and the definition
/// changes last, so that it never names a socket that the node lacks.
public final class Attacher {
  /// Leaves room for a suffix within the 63 characters of a guest's name.
  private static final int NAME_MAX = 48;

  /// What the user has asked for.
  ///
  /// @param mac      chooses the interface; empty for the only one
  /// @param settings of the guest, besides those that are carried over
  /// @param frontEnd the machine gets an IOMMU
  /// @param force    the machine may reach others than before, and be reached by them
  /// @param qemu     finds the version of an emulator, which runs with KVM or without
  public record Request(
      String mac,
      Map<String, String> settings,
      boolean frontEnd,
      boolean force,
      boolean dryRun,
      BiFunction<String, Boolean, Qemu> qemu) {
    private String options() {
      return ((frontEnd ? "ssi " : "") + words(settings)).strip();
    }
  }

  private final NodeGuests node;
  private final Request request;
  private final Domain domain;
  private final XmlElement definition;
  private final UndoLog log;

  /// Looks up the domain with this name or UUID.
  public Attacher(NodeGuests node, String name, Request request) {
    this.node = node;
    this.request = request;
    domain = Domain.find(name);
    definition = XmlElement.parse(domain.definition());
    log = new UndoLog(definition);
  }

  /// Carries out the request; call it once.
  public DomainReport attach() {
    List<UndoLog.Guest> earlier = log.guests();
    if (earlier.stream()
        .anyMatch(guest ->
            !guest.owner().equals(domain.uuid())
                || !definition.has(DomainEdit.interfaceAt(guest.socket())))) {
      throw new RefusedException(
          CONFLICT,
          domain + " is a clone of an attached domain, or its attached interface was replaced",
          "Run 'braid detach' for it first.");
    }
    XmlElement nic = chooseInterface();
    for (UndoLog.Guest guest : earlier) {
      if (guest.socket().equals(nic.text("source/@path"))) {
        requireUnchanged(nic, guest);
        return repeat(guest);
      }
    }
    FormerPort port = FormerPort.of(nic);
    String mac = nic.text("mac/@address");
    String name = guestName(mac);
    Map<String, String> settings = new TreeMap<>(port.settings());
    settings.putAll(request.settings);
    if (request.frontEnd) {
      settings.put("view", "on");
    }
    if (!port.oneAddress() && !settings.containsKey("allow") && !settings.containsKey("per-nic")) {
      settings.putIfAbsent("anti-spoof", "off");
    }
    GuestPlan plan = node.plan(name, settings, port.hostInterface());
    if (!request.force) {
      refuseOtherReach(nic, port, plan);
    }
    new DomainEdit(definition, nic, pieces(plan, port)).apply();
    UndoLog.Guest guest =
        new UndoLog.Guest(
            name, domain.uuid(), request.options(), true, new TreeMap<>(plan.settings()));
    log.addedGuest(guest);
    List<String> notes = new ArrayList<>();
    notes.add(
        "Interface %s of %s %s attached as guest %s."
            .formatted(mac, domain, request.dryRun ? "would be" : "is", name));
    notes.addAll(new AttachAdvice(domain, request, guest, plan).lines());
    if (request.dryRun) {
      notes.add("This was a dry run, and nothing has changed.");
      return new DomainReport(
          domain.name(), List.of(name), false, domain.difference(definition), notes);
    }
    DefinitionBackup backup = DefinitionBackup.of(domain);
    commit(guest, backup, earlier.isEmpty());
    notes.add("'braid detach' undoes this. The former definition is in " + backup.file() + ".");
    return new DomainReport(domain.name(), List.of(name), true, "", notes);
  }

  /// One refusal names all that `--force` would accept.
  private void refuseOtherReach(XmlElement nic, FormerPort port, GuestPlan plan) {
    List<String> reasons = new ArrayList<>();
    if (!plan.otherNetwork().isEmpty()) {
      reasons.add("is on %s, but %s".formatted(port.place(), plan.otherNetwork()));
    }
    if (port.macvtap()) {
      reasons.add("is a macvtap, which keeps the machine from its host");
    }
    List<String> lost = HostRestrictions.of(domain, nic, port);
    if (!lost.isEmpty()) {
      reasons.add("would bypass " + String.join(", ", lost));
    }
    if (!reasons.isEmpty()) {
      throw new RefusedException(
          CONFLICT,
          "interface " + nic.text("mac/@address") + " " + String.join("; it also ", reasons),
          plan.otherNetwork().isEmpty()
              ? "Leave the machine on its bridge and see 'braid protect --help', or add --force if it may do without that."
              : "Add --force to move it to the node's network, where its IP addresses may not work and other hosts can reach it.");
    }
  }

  private XmlElement chooseInterface() {
    // The further devices of a guest have an @ in their sockets' names.
    List<XmlElement> all = definition.all("devices/interface[not(contains(source/@path, '@'))]");
    List<XmlElement> chosen =
        all.stream()
            .filter(nic ->
                request.mac.isEmpty() || request.mac.equalsIgnoreCase(nic.text("mac/@address")))
            .toList();
    if (chosen.size() == 1) {
      return chosen.getFirst();
    }
    String choices =
        all.stream()
            .map(nic ->
                "%s (%s)"
                    .formatted(
                        nic.text("mac/@address"),
                        (nic.get("type")
                                + " "
                                + nic.text("source/@bridge | source/@network | source/@dev"))
                            .strip()))
            .collect(Collectors.joining(", "));
    throw new RefusedException(
        INVALID,
        (domain
                + (chosen.isEmpty() ? " has no interface " : " has several interfaces ")
                + request.mac)
            .strip(),
        all.isEmpty()
            ? "Add one with 'virsh attach-interface'."
            : "Choose one with --mac: " + choices + ".");
  }

  /// The recorded guest would drop the frames of another address, and refuse further queues.
  private void requireUnchanged(XmlElement nic, UndoLog.Guest guest) {
    String queues = nic.text("driver/@queues");
    if (!nic.text("mac/@address").equals(guest.settings().get("mac"))
        || !queues.equals(guest.settings().getOrDefault("queues", queues))) {
      throw new RefusedException(
          CONFLICT,
          "the MAC address or the queues of " + domain + " were changed after it was attached",
          "Run 'braid detach' for it first, which keeps that change.");
    }
  }

  /// A second `attach` only adds a missing guest, as on a host that was given the definition.
  private DomainReport repeat(UndoLog.Guest guest) {
    if (!guest.options().equals(request.options())) {
      throw new RefusedException(
          CONFLICT,
          "%s is attached already, with other options (%s)"
              .formatted(domain, guest.options().isEmpty() ? "none" : guest.options()),
          "Run 'braid detach' for it first, or change guest %s with 'braid guests set'."
              .formatted(guest.name()));
    }
    List<String> notes =
        new ArrayList<>(
            List.of("The %s is attached already, as guest %s.".formatted(domain, guest.name())));
    boolean missing = node.all().stream().noneMatch(each -> each.socket().equals(guest.socket()));
    if (missing) {
      notes.add("That guest was missing, and " + (request.dryRun ? "would be" : "is") + " added.");
    }
    boolean changed =
        missing && !request.dryRun && node.add(guest.name(), guest.portableSettings());
    return new DomainReport(domain.name(), List.of(guest.name()), changed, "", notes);
  }

  /// The domain's name if it is free. A guest with another address may be a stopped machine's.
  private String guestName(String mac) {
    String valid = domain.name().replaceAll("[^A-Za-z0-9_.-]+", "-").replaceAll("^[_.-]+|-+$", "");
    String plain = valid.isEmpty() ? "vm" : valid.substring(0, Math.min(valid.length(), NAME_MAX));
    String unique = plain + "-" + mac.replace(":", "").substring(6);
    List<NodeView.Guest> guests = node.all();
    for (NodeView.Guest guest : guests) {
      if (guest.mac().equals(mac)) {
        if (guest.name().equals(plain) || guest.name().equals(unique)) {
          return guest.name();
        }
        throw new RefusedException(
            CONFLICT,
            "guest " + guest.name() + " has the address " + mac + " already",
            "If no machine needs it, run 'braid guests remove %s'.".formatted(guest.name()));
      }
    }
    boolean taken =
        guests.stream()
                .anyMatch(guest ->
                    guest.name().equals(plain) || guest.socket().endsWith("/" + plain + ".sock"))
            || log.guests().stream().anyMatch(guest -> guest.name().equals(plain));
    return taken ? unique : plain;
  }

  private List<Vmm.Piece> pieces(GuestPlan plan, FormerPort port) {
    // The machine is told only an MTU that it was told before, although the guest allows its
    // bridge's.
    int mtu = Integer.parseInt(port.settings().getOrDefault("mtu", "1500"));
    int queues = Integer.parseInt(port.settings().getOrDefault("queues", "1"));
    List<GuestDevice> devices =
        plan.devices().stream()
            .map(
                each -> new GuestDevice(each.name(), each.socket(), each.mac(), mtu, queues, false))
            .toList();
    Qemu qemu =
        request.qemu.apply(
            definition.text("devices/emulator"), definition.get("type").equals("kvm"));
    return request.frontEnd
        ? Vmm.LIBVIRT.frontEndPieces(devices, qemu, Vmm.MEMORY)
        : Vmm.LIBVIRT.pieces(devices.getFirst(), qemu, Vmm.MEMORY);
  }

  private void commit(UndoLog.Guest guest, DefinitionBackup backup, boolean first) {
    boolean hadBackup = backup.exists();
    if (first || !hadBackup) {
      backup.write(domain.definition());
    }
    boolean added = false;
    try {
      added = node.add(guest.name(), guest.settings());
      domain.define(definition);
    } catch (RefusedException failure) {
      try {
        // virsh can also fail after libvirt has saved the definition.
        if (domain.saved().has(DomainEdit.interfaceAt(guest.socket()))) {
          return;
        }
        if (added) {
          node.remove(guest.name());
        }
      } catch (RefusedException _) {
        throw new RefusedException(
            FAILED,
            "%s Guest %s may be left, which 'braid detach' removes."
                .formatted(failure.getMessage(), guest.name()));
      }
      if (!hadBackup) {
        backup.delete();
      }
      throw failure;
    }
  }

  private static String words(Map<String, String> settings) {
    return new TreeMap<>(settings)
        .entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .collect(Collectors.joining(" "));
  }
}
