package braid.directory;

import braid.pki.Revocations;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Enforces the roster's revocations: it disconnects removed nodes, and takes this node out of the
/// group when it is one of them.
///
/// **Thread**: the directory's.
final class Removals {
  /// How long a node that is being removed stays, to hear of it and to answer. After twice this
  /// time the others disconnect it.
  private static final Duration FAREWELL = Duration.ofSeconds(1);

  /// What it needs of the directory.
  interface Group {
    /// Goes on without the other nodes; may be called twice.
    void leave();

    /// These nodes were removed and are disconnected.
    void forget(Set<String> nodes);
  }

  private final RosterKeeper keeper;
  private final @Nullable TlsSockets sockets;
  private final DirectoryThread thread;
  private final Duration patience;
  private final Group group;
  private Revocations enforced = Revocations.NONE;

  /// @param sockets null in a cluster without certificates, which cannot keep a node out
  /// @param patience how long this node waits for another one to confirm its removal
  Removals(
      RosterKeeper keeper,
      @Nullable TlsSockets sockets,
      DirectoryThread thread,
      Duration patience,
      Group group) {
    this.keeper = keeper;
    this.sockets = sockets;
    this.thread = thread;
    this.patience = patience;
    this.group = group;
  }

  /// Revokes the certificates that a node has got until now.
  void revoke(String node, Instant now) {
    Instant newest = sockets == null ? Instant.MIN : sockets.newest(node);
    keeper.revoke(Revocations.of(node, now, newest));
    enforce();
  }

  /// Applies the stored revocations, before the first connection.
  ///
  /// @return false when they include this node's certificate
  boolean admitted() {
    enforced = keeper.roster().revocations();
    if (sockets != null && !enforced.equals(Revocations.NONE)) {
      sockets.refuse(enforced);
    }
    if (removed()) {
      group.leave();
    }
    return !removed();
  }

  boolean removed() {
    return sockets != null && sockets.revoked();
  }

  /// Applies new revocations.
  void enforce() {
    Revocations before = enforced;
    enforced = keeper.roster().revocations();
    if (sockets == null || enforced.equals(before)) {
      return;
    }
    sockets.refuse(enforced);
    if (removed()) {
      thread.once(FAREWELL, this::leaveIfKnown);
      thread.once(patience, group::leave);
      return;
    }
    Set<String> gone = enforced.since(before);
    thread.once(
        FAREWELL.multipliedBy(2),
        () -> {
          sockets.disconnectRevoked();
          group.forget(gone);
        });
  }

  /// A node that leaves of its own accord waits for another one to confirm that.
  private void leaveIfKnown() {
    if (!keeper.informed().isEmpty()) {
      group.leave();
    }
  }
}
