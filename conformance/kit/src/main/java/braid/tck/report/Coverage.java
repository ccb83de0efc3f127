package braid.tck.report;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the sessions behind a verdict have used. The verdict says nothing about other sessions.
///
/// @param rings    their ring formats; empty for a test that needs no ring
/// @param features what any of them negotiated, named as in [braid.tck.clause.Rule#needs]
public record Coverage(Set<VirtqueueFormat> rings, Set<String> features) {
  /// Of no session.
  public static final Coverage NONE = new Coverage(Set.of(), Set.of());

  /// Copies the sets.
  public Coverage {
    rings = Set.copyOf(rings);
    features = Set.copyOf(features);
  }

  /// Returns the coverage of a ring in this format.
  public static Coverage of(VirtqueueFormat format) {
    return new Coverage(Set.of(format), Set.of());
  }

  /// Returns the union of both.
  public Coverage plus(Coverage other) {
    // A driver's rules are noted for each frame, which seldom adds anything.
    if (rings.containsAll(other.rings) && features.containsAll(other.features)) {
      return this;
    }
    return new Coverage(union(rings, other.rings), union(features, other.features));
  }

  private static <T> Set<T> union(Set<T> some, Set<T> more) {
    return Stream.concat(some.stream(), more.stream()).collect(Collectors.toSet());
  }

  /// Names the ring formats, split before packed.
  public Stream<String> ringNames() {
    return rings.stream().sorted().map(VirtqueueFormat::toString);
  }
}
