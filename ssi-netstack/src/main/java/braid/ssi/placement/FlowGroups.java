package braid.ssi.placement;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The flows that a bond sends, in a fixed number of groups, so that no host can fill the table.
///
/// A group belongs to the flow that found it free, until that flow finishes or the group pauses.
/// Other flows with the same hash go with it meanwhile, which costs balance but never order.
public final class FlowGroups {
  /// A power of two.
  private static final int GROUPS = 1024;

  private static final int SYN = 2;
  private static final int FIN_OR_RST = 1 | 4;

  private static final class Group extends Flow {
    long owner;
    boolean shared;
  }

  private final Group[] groups = new Group[GROUPS];
  private final Placement placement;

  /// Makes free groups, whose ports `placement` chooses.
  public FlowGroups(Placement placement) {
    this.placement = placement;
    Arrays.setAll(groups, _ -> new Group());
  }

  /// Returns all groups, for the [Placement].
  public Flow[] all() {
    return groups;
  }

  /// Counts a frame, and returns its port; null for the active member.
  ///
  /// @param key      a well mixed number for the frame's flow
  /// @param tcpFlags 0 for another protocol
  public @Nullable PooledPort send(long key, int tcpFlags, long bytes, PooledPort active) {
    Group group = group(key);
    if (key == group.owner && (tcpFlags & SYN) != 0 && group.port != null && !group.finished) {
      // The handshake is repeated, so the port may drop all frames from an alias.
      group.port.opening.lostHandshake = true;
      group.pin(Long.MIN_VALUE);
    } else if (begins(group, key)) {
      group.clear();
      group.owner = key;
      group.shared = false;
      placement.start(group, active);
    }
    group.shared |= key != group.owner;
    group.count(bytes);
    if ((tcpFlags & FIN_OR_RST) != 0 && !group.shared) {
      placement.finish(group, active);
    }
    return group.port;
  }

  /// Returns what [#send] would, and counts nothing.
  public @Nullable PooledPort ask(long key, PooledPort active) {
    return begins(group(key), key) ? placement.portForNewFlow(active) : group(key).port;
  }

  private Group group(long key) {
    return groups[(int) (key >>> 32) & (GROUPS - 1)];
  }

  private static boolean begins(Group group, long key) {
    return group.paused() || (group.finished && key != group.owner);
  }
}
