package braid.cli.libvirt;

import braid.control.RefusedException;
import braid.port.text.ShellWord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Edits a definition, and records each edit in its `<metadata>`. There the record follows the
/// domain through a rename, a migration and a snapshot. Later releases must be able to read it.
///
/// | entry | undoing it |
/// |---|---|
/// | `set` | restores an attribute, unless it was changed since |
/// | `created` | removes an element if nothing is left in it but the attribute `key` |
/// | `added` | removes elements with their content |
/// | `removed` | restores a child, unless there is one with that name |
/// | `ports` | removes the unused PCIe root ports from the index `last` down to `first` |
/// | `guest` | is left to the [Detacher] |
///
/// An entry's `path` is relative to `<domain>`. One with the attribute `for` is not undone while
/// the definition has another use for that [Facility].
final class UndoLog {
  static final String PREFIX = "braid:";
  static final String NAMESPACE = "urn:braid:attach:1";
  static final String LOG = "metadata/" + XmlElement.step(PREFIX + "attach");

  /// What devices that the user adds later may depend on.
  enum Facility {
    MEMORY(
        "the shared memory",
        "devices/*[@type='vhostuser'] | devices/*/driver[@type='virtiofs' or @name='vhostuser']"),
    IOMMU(
        "the IOMMU",
        "devices/*/driver[@iommu='on'] | self::*[@type='kvm']/devices/iommu/driver[@eim='on']");

    private final String words;
    private final String users;

    Facility(String words, String users) {
      this.words = words;
      this.users = users;
    }
  }

  /// A guest that was made for an interface.
  ///
  /// @param owner   the UUID of the domain, which differs in a clone
  /// @param options those that `attach` was given
  /// @param keepsCarrier the machine is to keep its carrier while it has no other interface; false
  ///     in a record that lacks it
  record Guest(
      String name,
      String owner,
      String options,
      boolean keepsCarrier,
      Map<String, String> settings) {
    String socket() {
      return settings.getOrDefault("socket", "");
    }

    /// The command that adds it on any host. Each node finds the NICs of a per-NIC guest by itself.
    String addCommand() {
      return "braid guests add "
          + name
          + portableSettings().entrySet().stream()
              .map(each -> " " + ShellWord.of(each.getKey() + "=" + each.getValue()))
              .collect(Collectors.joining());
    }

    /// The settings of [#addCommand].
    Map<String, String> portableSettings() {
      Map<String, String> portable = new TreeMap<>(settings);
      portable.keySet().removeAll(List.of("devices", "socket"));
      return portable;
    }
  }

  private final XmlElement domain;
  private final String facility;

  UndoLog(XmlElement domain) {
    this(domain, "");
  }

  private UndoLog(XmlElement domain, String facility) {
    this.domain = domain;
    this.facility = facility;
  }

  /// The same log for the edits that provide a facility. If that has users already, it works
  /// without these edits, and they are always undone.
  UndoLog providing(Facility provided) {
    return domain.has(provided.users) ? this : new UndoLog(domain, provided.name());
  }

  private XmlElement entry(String kind, String path) {
    XmlElement metadata = domain.first("metadata").orElseGet(() -> domain.add("metadata"));
    XmlElement log =
        domain
            .first(LOG)
            .orElseGet(() -> metadata.add(PREFIX + "attach").set("xmlns:braid", NAMESPACE));
    return log.add(PREFIX + kind).set("path", path).set("for", facility);
  }

  /// Sets an attribute of the element at `path`, or removes it if the value is empty.
  void set(String path, String attribute, String value) {
    expect(path, attribute, value);
    domain.first(path).orElseThrow().set(attribute, value);
  }

  /// Records that libvirt may set an attribute.
  void expect(String path, String attribute, String value) {
    String before = domain.first(path).orElseThrow().get(attribute);
    if (!before.equals(value)) {
      entry("set", path).set("name", attribute).set("before", before).set("after", value);
    }
  }

  void created(String path, String key) {
    entry("created", path).set("key", key);
  }

  void added(String path) {
    entry("added", path);
  }

  /// Removes a child of the element that `path` will lead to.
  void remove(String path, XmlElement child) {
    // As text, so that programs that search the whole definition do not take it for a device.
    entry("removed", path).dom().setTextContent(child.toString().replaceAll("\n *", ""));
    child.remove();
  }

  void addedPorts(int first, int last) {
    entry("ports", "devices")
        .set("first", Integer.toString(first))
        .set("last", Integer.toString(last));
  }

  void addedGuest(Guest guest) {
    XmlElement settings =
        entry("guest", "")
            .set("name", guest.name)
            .set("owner", guest.owner)
            .set("options", guest.options)
            .set("carrier", guest.keepsCarrier ? "keep" : "")
            .add(PREFIX + "settings");
    guest.settings.forEach(settings::set);
  }

  /// The recorded guests; none if the domain is not attached.
  ///
  /// @throws RefusedException if the record is damaged or from a newer release
  List<Guest> guests() {
    RecordFormat.check(domain);
    List<Guest> guests = new ArrayList<>();
    for (XmlElement entry : domain.all(LOG + "/" + XmlElement.step(PREFIX + "guest"))) {
      Map<String, String> settings = new TreeMap<>();
      entry
          .first("*")
          .ifPresent(all -> all.attributes().forEach(key -> settings.put(key, all.get(key))));
      guests.add(
          new Guest(
              entry.get("name"),
              entry.get("owner"),
              entry.get("options"),
              entry.get("carrier").equals("keep"),
              settings));
    }
    return guests;
  }

  /// Undoes all edits, and deletes the log.
  ///
  /// @return the facilities that stay, in words
  List<String> undo() {
    RecordFormat.checkEdits(domain);
    undoAll(domain.all(LOG + "/*[@path and not(@for)]"));
    List<String> kept = new ArrayList<>();
    for (Facility each : Facility.values()) {
      List<XmlElement> entries = domain.all(LOG + "/*[@for='" + each.name() + "']");
      if (!domain.has(each.users)) {
        undoAll(entries);
      } else if (!entries.isEmpty()) {
        kept.add(each.words);
      }
    }
    delete();
    return kept;
  }

  void delete() {
    domain.all(LOG).forEach(XmlElement::remove);
    domain.all("metadata[not(*)]").forEach(XmlElement::remove);
  }

  private void undoAll(List<XmlElement> entries) {
    // All paths are followed first, because an interface is found by the socket that it loses.
    Map<XmlElement, List<XmlElement>> targets = new LinkedHashMap<>();
    entries.reversed().forEach(entry -> targets.put(entry, domain.all(entry.get("path"))));
    targets.forEach((entry, found) -> found.forEach(target -> undoEntry(entry, target)));
  }

  private static void undoEntry(XmlElement entry, XmlElement target) {
    switch (entry.name()) {
      case PREFIX + "set" -> {
        if (target.get(entry.get("name")).equals(entry.get("after"))) {
          target.set(entry.get("name"), entry.get("before"));
        }
      }
      case PREFIX + "created" -> {
        if (!target.has("*") && target.attributes().stream().allMatch(entry.get("key")::equals)) {
          target.remove();
        }
      }
      case PREFIX + "added" -> target.remove();
      case PREFIX + "removed" -> {
        XmlElement child = XmlElement.parse(entry.text("."));
        if (!target.has(child.name())) {
          target.addCopy(child);
        }
      }
      case PREFIX + "ports" -> removePorts(entry, target);
      default -> throw new AssertionError(entry.name());
    }
  }

  /// Stops at the first port that must stay, because libvirt would fill a gap below it.
  private static void removePorts(XmlElement entry, XmlElement devices) {
    String ours =
        "controller[@model='pcie-root-port'][@index >= %s and @index <= %s]"
            .formatted(entry.get("first"), entry.get("last"));
    for (XmlElement port : devices.all(ours).reversed()) {
      int index = Integer.parseInt(port.get("index"));
      if (devices.has(
          "*/address[@type='pci'][@bus='0x%02x'] | controller[@type='pci'][@index > %1$s]"
              .formatted(index))) {
        return;
      }
      port.remove();
    }
  }
}
