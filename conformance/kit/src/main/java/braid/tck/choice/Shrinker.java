package braid.tck.choice;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Makes a list that shows a fault as short as it can be.
///
/// It leaves out halves, then quarters and so on, and at last single elements, as long as the fault
/// still shows (delta debugging). Then it tries each element that is left on its own: a list may
/// have shown the fault by luck, because several of its elements mostly end a session too early,
/// and leaving out only one of those does not help.
public final class Shrinker {
  private Shrinker() {}

  /// Searches.
  ///
  /// @param shows whether a list shows the fault; `all` does
  /// @return a list that showed the fault, and did not without any one of its elements
  public static <T> List<T> of(List<T> all, Predicate<List<T>> shows) {
    List<T> left = leaveOut(all, shows);
    if (left.size() > 1) {
      for (T each : left) {
        if (shows.test(List.of(each))) {
          return leaveOut(List.of(each), shows);
        }
      }
    }
    return left;
  }

  private static <T> List<T> leaveOut(List<T> all, Predicate<List<T>> shows) {
    List<T> now = all;
    int part = Math.max(1, all.size() / 2);
    boolean less = true;
    while (less || part > 1) {
      part = less ? part : part / 2;
      less = false;
      int at = 0;
      while (at < now.size()) {
        List<T> without = new ArrayList<>(now);
        without.subList(at, Math.min(at + part, now.size())).clear();
        if (shows.test(without)) {
          now = without;
          less = true;
        } else {
          at += part;
        }
      }
    }
    return now;
  }
}
