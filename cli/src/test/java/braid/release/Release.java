package braid.release;

import java.nio.file.Path;
import java.util.List;

/// A release whose baselines this checkout is compared with. Users skip releases, so the checks of
/// all of them have to hold.
///
/// @param commit its first eight digits
record Release(String commit) {
  /// The oldest first. The baselines of 995bdbcc cover the first release, 22f9e7f, too.
  static List<Release> all() {
    return List.of(new Release("995bdbcc"), new Release("66bed8d0"), new Release("56e4a02c"));
  }

  /// One of the files that [RecordRelease] wrote for it.
  Path file(String name) {
    return Baseline.CHECKOUT
        .resolve("cli/src/test/resources/released")
        .resolve(commit)
        .resolve(name);
  }

  @Override
  public String toString() {
    return commit;
  }
}
