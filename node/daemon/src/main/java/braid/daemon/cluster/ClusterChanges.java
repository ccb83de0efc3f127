package braid.daemon.cluster;

import braid.control.ClusterControl;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.directory.DirectoryException;
import braid.directory.Membership;
import java.util.List;
import java.util.Set;

/// The control socket's changes to the cluster, with the directory's errors as refusals.
///
/// **Thread**: any but the control thread, which must not wait for other nodes.
record ClusterChanges(Membership membership) implements ClusterControl {
  private interface Change<T> {
    T make() throws InterruptedException;
  }

  @Override
  public List<String> setVoters(List<String> nodes) {
    return attempt(() -> {
      membership.setVoters(Set.copyOf(nodes));
      return voters();
    });
  }

  @Override
  public Removal remove(String node) {
    Membership.Removal done = attempt(() -> membership.remove(node));
    return new Removal(done.present(), voters(), done.uninformed());
  }

  @Override
  public List<String> recover(boolean dryRun) {
    return attempt(() -> membership.recover(dryRun));
  }

  @Override
  public List<String> voters() {
    return List.copyOf(membership.roster().voters());
  }

  private static <T> T attempt(Change<T> change) {
    try {
      return change.make();
    } catch (IllegalArgumentException e) {
      throw new RefusedException(Kind.INVALID, String.valueOf(e.getMessage()));
    } catch (DirectoryException e) {
      throw new RefusedException(Kind.CONFLICT, String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RefusedException(Kind.FAILED, "the change was interrupted", "Try again");
    }
  }
}
