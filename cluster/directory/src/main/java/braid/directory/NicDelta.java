package braid.directory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What has changed since a node's last publication:
/// `{"format":2,"node":"a","incarnation":7,"sequence":4,"nics":[...],"gone":["e1"]}`.
///
/// @param node        who says it
/// @param incarnation of the publication
/// @param sequence    of the publication that this makes of the one before it
/// @param nics        those that are new or different
/// @param gone        names of those that are no longer there
record NicDelta(
    String node, long incarnation, long sequence, List<NicRecord> nics, List<String> gone)
    implements NicNews {
  static final int FORMAT = 2;

  NicDelta {
    nics = List.copyOf(nics);
    gone = List.copyOf(gone);
    Publication.check(node, nics);
  }

  /// From a publication to the next one of the same life.
  static NicDelta between(Publication before, Publication after) {
    Set<NicRecord> known = new HashSet<>(before.nics());
    Set<String> gone = new HashSet<>();
    before.nics().forEach(nic -> gone.add(nic.nic()));
    after.nics().forEach(nic -> gone.remove(nic.nic()));
    return new NicDelta(
        after.node(),
        after.incarnation(),
        after.sequence(),
        after.nics().stream().filter(nic -> !known.contains(nic)).toList(),
        gone.stream().sorted().toList());
  }

  /// The publication that it makes of `before`; the NICs that did not change are the same objects.
  ///
  /// @throws IllegalArgumentException when that would be more than a node can have
  Publication on(Publication before) {
    Map<String, NicRecord> changed = new HashMap<>();
    nics.forEach(nic -> changed.put(nic.nic(), nic));
    Collection<String> without = gone.size() > 1 ? new HashSet<>(gone) : gone;
    List<NicRecord> all = new ArrayList<>();
    for (NicRecord nic : before.nics()) {
      NicRecord now = changed.remove(nic.nic());
      if (now != null) {
        all.add(now);
      } else if (!without.contains(nic.nic())) {
        all.add(nic);
      }
    }
    nics.stream().filter(nic -> changed.containsKey(nic.nic())).forEach(all::add);
    return new Publication(node, incarnation, sequence, all);
  }

  @Override
  public byte[] bytes() {
    return JsonFields.bytes(json -> {
      Publication.write(this, FORMAT, incarnation, sequence, nics, json);
      json.writeArrayPropertyStart("gone");
      gone.forEach(json::writeString);
      json.writeEndArray();
    });
  }

  /// Reads one whose format is [#FORMAT].
  static NicDelta read(Map<?, ?> object) {
    String node = JsonFields.get(object, "node", String.class);
    return new NicDelta(
        node,
        JsonFields.get(object, "incarnation", Long.class),
        JsonFields.get(object, "sequence", Long.class),
        Publication.nics(node, object),
        JsonFields.words(object, "gone"));
  }
}
