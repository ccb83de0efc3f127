package braid.daemon.bond.offload;

import braid.kernel.filter.Redirect;
import braid.kernel.filter.Redirect.Counts;
import braid.kernel.filter.Redirect.End;
import braid.kernel.filter.Redirect.Survey;
import braid.kernel.filter.Redirect.TagEdit;
import braid.kernel.net.Netlink;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The redirect for one direction of a guest's traffic, which may be absent, with the frames that
/// it has taken.
///
/// **Thread**: one at a time. **Errors**: [braid.kernel.LinuxException].
final class CountedRedirect {
  private record Installed(Redirect redirect, List<Long> program, TagEdit tags, End to) {}

  private @Nullable Installed installed;
  private Counts counted = Counts.NONE;

  /// What it has taken since the last call. If another program has removed it, it is absent now.
  Counts take(Function<End, Survey> surveys) {
    Installed now = installed;
    Counts total =
        now == null ? null : surveys.apply(now.redirect.at()).redirects().get(now.redirect.id());
    if (total == null) {
      installed = null;
      return Counts.NONE;
    }
    Counts fresh = new Counts(total.frames() - counted.frames(), total.bytes() - counted.bytes());
    counted = total;
    return fresh;
  }

  /// Puts it into place unless it is there.
  void put(Netlink netlink, Redirect redirect, List<Long> program, TagEdit tags, End to) {
    Installed before = installed;
    Installed next = new Installed(redirect, program, tags, to);
    if (next.equals(before)) {
      return;
    }
    if (before != null && !before.redirect.equals(redirect)) {
      remove(netlink);
    }
    redirect.put(netlink, program, tags, to);
    installed = next;
    counted = Counts.NONE;
  }

  void remove(Netlink netlink) {
    Installed before = installed;
    if (before != null) {
      before.redirect.remove(netlink);
      installed = null;
    }
  }
}
