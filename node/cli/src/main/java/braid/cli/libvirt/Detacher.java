package braid.cli.libvirt;

import braid.control.NodeView;
import braid.control.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Detaches all interfaces of a domain. The definition changes first and needs no node. A guest
/// that cannot be removed yet is removed when the command is repeated.
public final class Detacher {
  private final NodeGuests node;
  private final Domain domain;
  private final boolean dryRun;
  private final List<String> notes = new ArrayList<>();
  private final List<String> removed = new ArrayList<>();

  /// Looks up the domain with this name or UUID.
  public Detacher(NodeGuests node, String name, boolean dryRun) {
    this.node = node;
    this.domain = Domain.find(name);
    this.dryRun = dryRun;
  }

  /// Carries it out; call it once.
  public DomainReport detach() {
    XmlElement definition = XmlElement.parse(domain.definition());
    UndoLog log = new UndoLog(definition);
    List<UndoLog.Guest> guests = log.guests();
    // The guests in a clone's log are those of its original.
    List<String> sockets =
        guests.stream()
            .filter(guest -> guest.owner().equals(domain.uuid()))
            .map(UndoLog.Guest::socket)
            .toList();
    DefinitionBackup backup = DefinitionBackup.of(domain);
    List<String> replaced =
        sockets.stream().filter(socket -> !definition.has(DomainEdit.interfaceAt(socket))).toList();
    if (guests.isEmpty()) {
      notes.add("The " + domain + " is not attached.");
    } else {
      notes.add("The " + domain + (dryRun ? " would be" : " is") + " detached.");
      replaced.forEach(socket -> notes.add(notRestored(socket, backup)));
      log.undo().forEach(kept -> notes.add("It keeps " + kept + ", which a later change needs."));
      if (!sockets.isEmpty()) {
        notes.add(
            "If the machine has Braid's front-end, run 'braid guest disable' in it. Remove its guest from other hosts with 'braid guests remove'.");
      }
      if (domain.hasSnapshots()) {
        notes.add("After reverting to a snapshot from while it was attached, detach it again.");
      }
      if (!dryRun) {
        if (!backup.exists()) {
          backup.write(definition.toString());
        }
        domain.define(definition);
      }
    }
    List<String> macs =
        definition.all("devices/interface[@type!='vhostuser']/mac").stream()
            .map(mac -> mac.get("address"))
            .toList();
    if (!guests.isEmpty() || backup.exists()) {
      boolean done =
          removeGuests(guest ->
              guests.isEmpty() ? macs.contains(guest.mac()) : sockets.contains(guest.socket()));
      if (done && !dryRun && replaced.isEmpty()) {
        backup.delete();
      }
    }
    if (dryRun) {
      notes.add("This was a dry run, and nothing has changed.");
      return new DomainReport(domain.name(), removed, false, domain.difference(definition), notes);
    }
    return new DomainReport(
        domain.name(), removed, !guests.isEmpty() || !removed.isEmpty(), "", notes);
  }

  private static String notRestored(String socket, DefinitionBackup backup) {
    return "Its interface at %s was replaced or removed since, and is not restored. Check it with 'virsh edit'. %s keeps the former one until you repeat this command."
        .formatted(socket, backup.file());
  }

  /// Returns whether none of them is left.
  private boolean removeGuests(Predicate<NodeView.Guest> own) {
    boolean done = true;
    try {
      for (NodeView.Guest guest : node.all().stream().filter(own).toList()) {
        // A running machine is not connected while its link is down.
        if (guest.connected()
            || (domain.active() && domain.current().has(DomainEdit.interfaceAt(guest.socket())))) {
          notes.add(
              "Guest %s stays, because a running machine uses it. Shut that down, and repeat this command."
                  .formatted(guest.name()));
          done = false;
        } else {
          if (!dryRun) {
            node.remove(guest.name());
          }
          removed.add(guest.name());
          notes.add("Guest " + guest.name() + (dryRun ? " would be" : " is") + " removed.");
        }
      }
      return done;
    } catch (RefusedException e) {
      notes.add("Its guest is not removed, so repeat this command later: " + e.getMessage());
      return false;
    }
  }
}
