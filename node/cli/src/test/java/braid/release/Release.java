package braid.release;

import braid.port.Checkout;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A release whose stored files this checkout has to open.
///
/// @param commit its first eight digits
record Release(String commit) {
  /// The only release whose programs, scripts and running nodes are supported too.
  static final Release CURRENT = new Release("3429368a");

  /// The oldest first. The baselines of 995bdbcc cover the first release, 22f9e7f, too.
  static List<Release> all() {
    return Stream.of(
            "995bdbcc", "66bed8d0", "56e4a02c", "e9c9f9e3", "1f4ec5c8", "fa31d5d3", CURRENT.commit)
        .map(Release::new)
        .toList();
  }

  /// That release and the later ones.
  static List<Release> since(String commit) {
    return all().subList(all().indexOf(new Release(commit)), all().size());
  }

  /// One of the files that [RecordRelease] wrote for it.
  Path file(String name) {
    return Checkout.file("node/cli/src/test/resources/released").resolve(commit).resolve(name);
  }

  @Override
  public String toString() {
    return commit;
  }
}
