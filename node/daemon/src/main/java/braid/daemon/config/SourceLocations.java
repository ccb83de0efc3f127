package braid.daemon.config;

import java.util.HashMap;
import java.util.Map;

/// Where each thing was configured, for messages about combinations.
public final class SourceLocations {
  private final String whole;
  private final Map<String, String> things = new HashMap<>();

  /// @param whole the file, or "command line"
  public SourceLocations(String whole) {
    this.whole = whole;
  }

  /// Remembers the place of a thing, as in "nic a0"; the last one of that name.
  public void put(String thing, String where) {
    things.put(thing, where);
  }

  /// The place of a thing.
  public String of(String thing) {
    return things.getOrDefault(thing, whole);
  }

  /// The file, or "command line".
  String whole() {
    return whole;
  }
}
