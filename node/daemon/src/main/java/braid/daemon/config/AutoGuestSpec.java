package braid.daemon.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The settings of the guests that the node adds for libvirt's domains.
///
/// @param settings keys and values of a guest
public record AutoGuestSpec(Map<String, String> settings) {
  static final String KEY = "auto-guests";
  static final List<String> KEYS =
      List.of(
          "bond",
          "nic",
          "mtu",
          "queues",
          "vlan",
          "rate",
          "anti-spoof",
          "view",
          SocketSpec.OWNER,
          SocketSpec.GROUP,
          SocketSpec.MODE);

  /// Copies the map.
  public AutoGuestSpec {
    settings = Map.copyOf(settings);
  }

  static AutoGuestSpec read(Field field) {
    field.only(KEYS);
    return new AutoGuestSpec(
        KEYS.stream()
            .filter(field::has)
            .collect(Collectors.toMap(key -> key, key -> field.text(key, ""))));
  }

  /// A guest with these settings.
  ///
  /// @param own those that its domain decides, `socket` among them
  /// @throws ConfigException when they are wrong
  public GuestSpec guest(String name, Map<String, String> own, String where) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(own);
    if ("client".equals(all.get("mode"))) {
      all.keySet().removeAll(List.of(SocketSpec.OWNER, SocketSpec.GROUP, SocketSpec.MODE));
    }
    return GuestSpec.read(name, Field.ofTexts("guest " + name, where, all));
  }
}
