package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks the record of an [UndoLog] before it is used. Anybody who can edit the domain can edit
/// that record, and a newer release may have written it.
final class RecordFormat {
  private static final int GUESTS_MAX = 256;
  private static final int QUOTED_MAX = 60;
  private static final String UUID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
  private static final String XML_NAME = "[A-Za-z_][\\w.:-]*";
  private static final String GUEST = UndoLog.PREFIX + "guest";

  /// The settings that a guest may lack, with the patterns of their values.
  private static final Map<String, String> NUMBERS =
      Map.of("vlan", "[1-9]\\d{0,3}", "mtu", "[1-9]\\d{0,4}", "queues", "[1-9]\\d{0,3}");

  private final XmlElement domain;

  private RecordFormat(XmlElement domain) {
    this.domain = domain;
  }

  /// Checks the record's version and its guests, which is all that a start needs.
  ///
  /// @throws RefusedException with the remedy
  static void check(XmlElement domain) {
    new RecordFormat(domain).checkGuests();
  }

  /// Checks the entries that `detach` undoes.
  ///
  /// @throws RefusedException with the remedy
  static void checkEdits(XmlElement domain) {
    RecordFormat format = new RecordFormat(domain);
    domain.all(UndoLog.LOG + "/*").stream()
        .filter(entry -> !entry.name().equals(GUEST))
        .forEach(format::checkEdit);
  }

  private static String namespace(XmlElement element) {
    int colon = element.name().indexOf(':');
    return element.get(colon < 0 ? "xmlns" : "xmlns:" + element.name().substring(0, colon));
  }

  private void checkGuests() {
    String name = UndoLog.PREFIX + "attach";
    List<XmlElement> records =
        domain.all("metadata/*").stream()
            .filter(
                each -> each.name().equals(name) || namespace(each).startsWith("urn:braid:attach:"))
            .toList();
    if (records.isEmpty()) {
      return;
    }
    XmlElement record = records.getFirst();
    if (records.size() > 1) {
      throw damaged("there are several");
    }
    if (!namespace(record).equals(UndoLog.NAMESPACE)) {
      throw newer("the format " + quoted(namespace(record)));
    }
    if (!record.name().equals(name)) {
      throw damaged("its element is " + quoted(record.name()) + " instead of '" + name + "'");
    }
    List<XmlElement> guests = record.all(XmlElement.step(GUEST));
    if (guests.isEmpty() || guests.size() > GUESTS_MAX) {
      throw damaged("it has " + guests.size() + " guests");
    }
    guests.forEach(this::checkGuest);
  }

  private void checkGuest(XmlElement guest) {
    require(guest, "name", "[A-Za-z0-9][\\w.-]{0,62}");
    require(guest, "owner", UUID);
    require(guest, "options", "\\p{Print}*");
    XmlElement settings = guest.first("*").orElseThrow(() -> damaged("a guest has no settings"));
    require(settings, "socket", "/[\\w./-]{1,106}");
    require(settings, "mac", "\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");
    for (String key : settings.attributes()) {
      require(settings, key, NUMBERS.getOrDefault(key, "\\p{Print}*"));
    }
  }

  private void checkEdit(XmlElement entry) {
    switch (entry.name()) {
      case UndoLog.PREFIX + "set" -> require(entry, "name", XML_NAME);
      case UndoLog.PREFIX + "ports" -> {
        require(entry, "first", "\\d{1,3}");
        require(entry, "last", "\\d{1,3}");
      }
      case UndoLog.PREFIX + "removed" ->
          requireReadable(entry.text("."), () -> XmlElement.parse(entry.text(".")));
      case UndoLog.PREFIX + "created", UndoLog.PREFIX + "added" -> {}
      default -> throw newer("the unknown entry " + quoted(entry.name()));
    }
    String facility = entry.get("for");
    if (!facility.isEmpty()
        && Stream.of(UndoLog.Facility.values()).noneMatch(each -> each.name().equals(facility))) {
      throw newer("an entry for the unknown facility " + quoted(facility));
    }
    requireReadable(entry.get("path"), () -> domain.all(entry.get("path")));
  }

  private void requireReadable(String text, Runnable reading) {
    try {
      reading.run();
    } catch (RefusedException _) {
      throw damaged(quoted(text) + " cannot be read");
    }
  }

  private void require(XmlElement element, String attribute, String pattern) {
    if (!element.get(attribute).matches(pattern)) {
      throw damaged(quoted(element.get(attribute)) + " is not valid as " + quoted(attribute));
    }
  }

  /// Shortens a text for a message, and replaces what could drive a terminal.
  static String quoted(String text) {
    String shown = text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "..." : text;
    return "'" + shown.replaceAll("\\P{Print}", "?") + "'";
  }

  private RefusedException newer(String found) {
    return new RefusedException(
        CONFLICT,
        "the record of 'braid attach' in the domain's <metadata> has " + found,
        "Upgrade Braid on this host to the release that attached the domain, or correct the record with 'virsh edit'.");
  }

  private RefusedException damaged(String problem) {
    String uuid = domain.text("uuid");
    DefinitionBackup backup = DefinitionBackup.of(uuid.matches(UUID) ? uuid : "");
    return new RefusedException(
        CONFLICT,
        "the record of 'braid attach' in the domain's <metadata> is damaged: " + problem,
        "Correct it with 'virsh edit', or "
            + (backup.exists()
                ? "restore the former definition with 'virsh define " + backup.file() + "'."
                : "delete it there and put the interface back on its bridge."));
  }
}
