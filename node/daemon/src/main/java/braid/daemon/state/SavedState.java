package braid.daemon.state;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeChecks;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SourceLocations;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.Nics;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The NICs, bond options, guests and bridges that commands have saved, as they were typed.
/// Immutable.
///
/// ```json
/// {"format": 1, "guests": {"vm2": {"socket": "/run/braid/vm2.sock", "bond": "all"}},
///  "guest-options": {"vm2": {"view": "on"}}}
/// ```
///
/// In format 1 the keys of [GuestSpec#OVERRIDE_KEYS] of an added guest are in `guest-options`, and
/// the addresses of a guest of the file in `address-overrides`. `guest-commands` says whether `add` or `set` gave a
/// guest its VLAN and its address.
record SavedState(ObjectNode json) {
  private static final int FORMAT = 1;
  private static final String GUEST_OPTIONS = "guest-options";
  private static final String ADDRESS_OVERRIDES = "address-overrides";
  private static final String GUEST_COMMANDS = "guest-commands";

  private static final String KVM_MARK = "kvm-guests-listed";

  /// The keys for which [#command] is known.
  static final List<String> TRACKED_KEYS = List.of("vlan", "mac");

  static final SavedState EMPTY = new SavedState(Json.object().put("format", FORMAT));

  /// A kind of entry, in the order in which they may refer to each other.
  enum Section {
    NIC,
    BOND,
    GUEST,
    /// The keys of [GuestSpec#with] for a guest of the configuration file.
    OVERRIDE,
    BRIDGE;

    private String key() {
      return Field.word(this) + "s";
    }

    /// An entry in messages: `guest vm2`.
    String subject(String name) {
      return Field.word(this == OVERRIDE ? GUEST : this) + " " + name;
    }

    /// Whether `config` has something of this kind and name. Options and overrides never are.
    boolean in(NodeConfig config, String name) {
      return switch (this) {
        case NIC -> config.nic(name).isPresent();
        case BOND, OVERRIDE -> false;
        case GUEST -> config.guest(name).isPresent();
        case BRIDGE -> config.bridge(name).isPresent();
      };
    }

    /// `config` with an entry, checked as a whole.
    ///
    /// @throws ConfigException  when it does not fit
    /// @throws RefusedException when its bond is missing
    NodeConfig apply(NodeConfig config, String name, Map<String, String> settings) {
      return checked(with(config, name, settings), name);
    }

    private NodeConfig checked(NodeConfig config, String name) {
      return NodeChecks.consistent(config, new SourceLocations(subject(name)));
    }

    private NodeConfig with(NodeConfig config, String name, Map<String, String> settings) {
      Field field = Field.ofTexts(subject(name), subject(name), settings);
      return switch (this) {
        case NIC -> Nics.added(config, new NodeView.NicSpec(name, settings));
        case BOND -> Bonds.with(config, name, settings);
        case GUEST -> config.withGuest(name, GuestSpec.read(name, field));
        case OVERRIDE -> overridden(config, name, field);
        case BRIDGE -> config.withBridge(name, BridgeSpec.read(name, field));
      };
    }

    private static NodeConfig overridden(NodeConfig config, String name, Field field) {
      return config.withGuest(name, config.guest(name).orElseThrow().with(field));
    }
  }

  /// Reads one.
  ///
  /// @throws IllegalArgumentException when it has another form
  static SavedState of(JsonNode json) {
    if (!(json instanceof ObjectNode object) || json.path("format").intValue(0) != FORMAT) {
      throw new IllegalArgumentException("it is not of format " + FORMAT);
    }
    Stream<String> sections = Stream.of(Section.values()).map(Section::key);
    for (String key :
        Stream.concat(sections, Stream.of(GUEST_OPTIONS, ADDRESS_OVERRIDES, GUEST_COMMANDS))
            .toList()) {
      JsonNode entries = json.path(key);
      if (!entries.isMissingNode()
          && !(entries.isObject()
              && entries
                  .valueStream()
                  .allMatch(entry ->
                      entry.isObject() && entry.valueStream().allMatch(JsonNode::isString)))) {
        throw new IllegalArgumentException("'" + key + "' is not names with texts");
      }
    }
    return new SavedState(object);
  }

  /// Whether its guests keep the group `kvm` only if [braid.daemon.host.KvmGuests] lists them.
  boolean marked() {
    return json.has(KVM_MARK);
  }

  SavedState withMark() {
    return new SavedState(json.deepCopy().put(KVM_MARK, true));
  }

  Collection<String> names(Section section) {
    Set<String> names = new LinkedHashSet<>(json.path(section.key()).propertyNames());
    if (section == Section.OVERRIDE) {
      names.addAll(json.path(ADDRESS_OVERRIDES).propertyNames());
    }
    return names;
  }

  /// A copy of an entry's settings; empty when there is no such entry.
  Map<String, String> settings(Section section, String name) {
    Map<String, String> settings = entry(section.key(), name);
    if (section == Section.GUEST && !settings.isEmpty()) {
      settings.putAll(entry(GUEST_OPTIONS, name));
    } else if (section == Section.OVERRIDE) {
      settings.putAll(entry(ADDRESS_OVERRIDES, name));
    }
    return settings;
  }

  private Map<String, String> entry(String section, String name) {
    Map<String, String> settings = new LinkedHashMap<>();
    json.path(section)
        .path(name)
        .forEachEntry((key, value) -> settings.put(key, value.stringValue()));
    return settings;
  }

  SavedState with(Section section, String name, Map<String, String> settings) {
    ObjectNode next = json.deepCopy();
    ObjectNode entry = next.withObjectProperty(section.key()).putObject(name);
    settings.forEach(entry::put);
    storeNewerKeysApart(next, section, name, entry);
    return new SavedState(next);
  }

  SavedState without(Section section, String name) {
    ObjectNode next = json.deepCopy();
    next.withObjectProperty(section.key()).remove(name);
    storeNewerKeysApart(next, section, name, Json.object());
    if (section == Section.GUEST && next.get(GUEST_COMMANDS) instanceof ObjectNode commands) {
      commands.remove(name);
      if (commands.isEmpty()) {
        next.remove(GUEST_COMMANDS);
      }
    }
    return new SavedState(next);
  }

  /// The command that last decided a key of an added guest: `add`, `set`, or empty if the file
  /// does not say.
  String command(String guest, String key) {
    return entry(GUEST_COMMANDS, guest).getOrDefault(key, "");
  }

  /// Notes the [#command] of those of `keys` that are tracked, if `guest` is an added one.
  SavedState decidedBy(String command, String guest, Collection<String> keys) {
    ObjectNode next = json.deepCopy();
    for (String key : TRACKED_KEYS) {
      if (keys.contains(key) && names(Section.GUEST).contains(guest)) {
        next.withObjectProperty(GUEST_COMMANDS).withObjectProperty(guest).put(key, command);
      }
    }
    return new SavedState(next);
  }

  /// Moves the keys that have a section of their own out of `entry`, in place of those stored before.
  private static void storeNewerKeysApart(
      ObjectNode root, Section section, String name, ObjectNode entry) {
    if (section != Section.GUEST && section != Section.OVERRIDE) {
      return;
    }
    String apart = section == Section.GUEST ? GUEST_OPTIONS : ADDRESS_OVERRIDES;
    List<String> keys = section == Section.GUEST ? GuestSpec.OVERRIDE_KEYS : GuestSpec.ADDRESS_KEYS;
    ObjectNode newer = entry.deepCopy().retain(keys);
    entry.remove(keys);
    ObjectNode all = root.withObjectProperty(apart);
    if (newer.isEmpty()) {
      all.remove(name);
    } else {
      all.set(name, newer);
    }
    if (all.isEmpty()) {
      root.remove(apart);
    }
  }

  /// `file` with all entries that fit. Of two things with one name, the file's counts.
  ///
  /// @param unfit gets the subject of each other entry, and the reason
  NodeConfig over(NodeConfig file, Map<String, String> unfit) {
    NodeConfig config = file;
    for (Section section : Section.values()) {
      // Options go with their bond, and overrides with their guest.
      List<String> names =
          names(section).stream()
              .filter(name -> !section.in(file, name))
              .filter(name -> section != Section.BOND || file.bond(name).isPresent())
              .filter(name -> section != Section.OVERRIDE || file.guest(name).isPresent())
              .toList();
      config = names.isEmpty() ? config : over(config, section, names, unfit);
    }
    return config;
  }

  /// A check reads the whole configuration. So entries are checked together, and in halves if some
  /// do not fit.
  private NodeConfig over(
      NodeConfig config, Section section, List<String> names, Map<String, String> unfit) {
    try {
      NodeConfig next = config;
      for (String name : names) {
        next = section.with(next, name, settings(section, name));
      }
      return section.checked(next, names.getFirst());
    } catch (ConfigException | RefusedException e) {
      if (names.size() == 1) {
        unfit.put(section.subject(names.getFirst()), String.valueOf(e.getMessage()));
        return config;
      }
      int half = names.size() / 2;
      NodeConfig first = over(config, section, names.subList(0, half), unfit);
      return over(first, section, names.subList(half, names.size()), unfit);
    }
  }
}
