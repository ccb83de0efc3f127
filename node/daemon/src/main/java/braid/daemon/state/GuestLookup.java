package braid.daemon.state;

import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.state.SavedState.Section;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Answers `guest.lookup`: which guest serves a libvirt domain at a socket.
///
/// **Thread**: the control thread.
final class GuestLookup {
  private GuestLookup() {}

  static Map<String, String> at(String socket, LayeredConfig config) {
    for (GuestSpec guest : config.lasting().guests()) {
      List<String> spellings =
          List.of(
              guest.socket().toString(), guest.socket().toAbsolutePath().normalize().toString());
      if (guest.vhost() && spellings.contains(socket)) {
        return configured(guest, config);
      }
    }
    AutoGuestSpec template = config.lasting().autoGuests();
    return template == null || !socket.startsWith(AutoGuests.PACKAGED.sockets() + "/")
        ? Map.of()
        : describe(template.guest("auto", Map.of("socket", socket), "auto-guests"), "automatic");
  }

  private static Map<String, String> configured(GuestSpec guest, LayeredConfig config) {
    boolean inFile = config.sectionOf(guest.name()) == Section.OVERRIDE;
    Map<String, String> texts = describe(guest, inFile ? "file" : "added");
    Map<String, String> overrides = config.saved().settings(Section.OVERRIDE, guest.name());
    for (String key : SavedState.TRACKED_KEYS) {
      String ofFile = overrides.containsKey(key) ? "set" : "";
      texts.put(key + "-by", inFile ? ofFile : config.saved().command(guest.name(), key));
    }
    return texts;
  }

  /// A key that the guest does not have is empty.
  private static Map<String, String> describe(GuestSpec guest, String origin) {
    Map<String, String> texts = new TreeMap<>();
    texts.put("name", guest.name());
    texts.put("origin", origin);
    texts.put(guest.behind().bond() ? "bond" : "nic", guest.behind().name());
    texts.put("mac", guest.mac() == 0 ? "" : MacAddresses.text(guest.mac()));
    texts.put(
        "allow", guest.allow().stream().map(MacAddresses::text).collect(Collectors.joining("+")));
    texts.put("anti-spoof", guest.antiSpoof() ? "on" : "off");
    texts.put("vlan", guest.vlan() == 0 ? "" : Integer.toString(guest.vlan()));
    texts.put("view", guest.view().text());
    texts.put("mtu", Integer.toString(guest.mtu()));
    texts.put(
        "queues", guest.vhostUser().automaticQueues() ? "" : Integer.toString(guest.queues()));
    return texts;
  }
}
