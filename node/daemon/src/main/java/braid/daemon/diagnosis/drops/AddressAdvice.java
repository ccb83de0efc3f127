package braid.daemon.diagnosis.drops;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.port.text.ShellWord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The warning for a guest whose addresses anti-spoofing refuses. The guest chooses those
/// addresses, so no remedy permits one that somebody else is known to use.
///
/// @param device the one that they came from
/// @param own the guest's configured or learned address; 0 if it has none, or several
/// @param template the settings of automatic guests, if it is one
record AddressAdvice(GuestSpec device, long own, @Nullable AutoGuestSpec template) {
  /// A list of this length fits every kind of guest.
  private static final int ALLOW_MAX = 32;

  /// @param refused at least one address, each with its other user
  Condition warning(SortedMap<Long, Optional<String>> refused) {
    List<Long> unused =
        refused.entrySet().stream()
            .filter(entry -> entry.getValue().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    String addresses =
        refused.entrySet().stream()
            .map(entry ->
                MacAddresses.text(entry.getKey())
                    + entry.getValue().map(owner -> " (in use by " + owner + ")").orElse(""))
            .collect(Collectors.joining(", "));
    return Condition.of(
        Kind.GUEST_ADDRESS,
        guest(),
        Level.WARNING,
        "the frames of guest %s with the MAC %s %s are dropped"
            .formatted(guest(), refused.size() == 1 ? "address" : "addresses", addresses),
        remedy(unused, unused.size() < refused.size()));
  }

  private String guest() {
    return GuestUnit.guestName(device);
  }

  private String remedy(List<Long> unused, boolean conflict) {
    boolean listable =
        !unused.isEmpty() && own != 0 && device.allow().size() + unused.size() <= ALLOW_MAX;
    if (conflict) {
      return "Find the sender in the guest, and give it an address that nobody else uses"
          + (listable ? ". If the other addresses are the guest's, " + allow(unused) : "");
    }
    String first =
        listable
            ? "If the guest should use " + (unused.size() == 1 ? "it, " : "them, ") + allow(unused)
            : "Use fewer addresses in the guest";
    return first
        + (device.perNic().on()
            ? ". For the machine's own address, set 'mac' to it instead, and print the devices again"
            : ". For a trusted guest with changing addresses, turn 'anti-spoof' off");
  }

  private String allow(List<Long> unused) {
    String keys =
        "mac=%s allow=%s"
            .formatted(
                MacAddresses.text(own),
                Stream.concat(device.allow().stream(), unused.stream())
                    .distinct()
                    .map(MacAddresses::text)
                    .collect(Collectors.joining("+")));
    return template == null
        ? "run 'braid guests set %s %s'".formatted(guest(), keys)
        : "shut its domain down, and run 'braid guests add %s %s %s'"
            .formatted(guest(), settings(template), keys);
  }

  /// Commands cannot change an automatic guest, so one with the same settings must replace it.
  private String settings(AutoGuestSpec automatic) {
    Map<String, String> all = new TreeMap<>(automatic.settings());
    if (!device.listens()) {
      all.keySet().removeIf(key -> key.startsWith("socket-"));
      all.put("mode", Field.word(device.mode()));
    }
    all.put("socket", device.socket().toString());
    if (!device.vhostUser().automaticQueues()) {
      all.put("queues", String.valueOf(device.queues()));
    }
    return all.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + ShellWord.of(entry.getValue()))
        .collect(Collectors.joining(" "));
  }
}
