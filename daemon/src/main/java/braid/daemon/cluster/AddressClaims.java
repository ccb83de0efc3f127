package braid.daemon.cluster;

import braid.control.ClusterEvent;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.Directory;
import braid.directory.DirectoryException;
import braid.directory.Ownership;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims the addresses of our guests in the directory, as they come and go.
///
/// A guest's network works from the start, without waiting for the answer; only when another node
/// owns the address is the guest refused, until the address is free. While the directory cannot
/// decide, claims are repeated and guests go on.
///
/// **Thread**: the control thread.
final class AddressClaims {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final NodeThreads threads;
  private final Directory directory;

  /// The addresses granted to guests.
  private final Map<GuestUnit, Long> granted = new HashMap<>();

  /// Guests whose address is not granted.
  private final Set<GuestUnit> open = new HashSet<>();

  private final Set<GuestUnit> asked = new HashSet<>();
  private boolean undecided;

  AddressClaims(NodeThreads threads, Directory directory) {
    this.threads = threads;
    this.directory = directory;
  }

  /// A guest's driver is ready, or gone.
  void attached(GuestUnit guest, boolean up) {
    if (up) {
      open.add(guest);
      ask(guest);
    } else {
      forget(guest);
    }
  }

  /// A guest is gone.
  void forget(GuestUnit guest) {
    open.remove(guest);
    guest.refuse("");
    giveBack(granted.remove(guest), 0);
  }

  /// Releases a guest's old address, unless the guest was refused or another one of ours has the
  /// address too.
  ///
  /// @param had what it owned until now, null for nothing
  /// @param has what it owns now
  private void giveBack(@Nullable Long had, long has) {
    if (had != null && had != has && !granted.containsValue(had)) {
      var _ = directory.release(had).exceptionally(failure -> null);
    }
  }

  /// Repeats the claims that were not granted.
  void again() {
    Set.copyOf(open).forEach(this::ask);
  }

  private void ask(GuestUnit guest) {
    if (asked.add(guest)) {
      var _ =
          directory
              .claim(guest.address())
              .whenComplete(
                  (granted, failure) -> threads.later(() -> answer(guest, granted, failure)));
    }
  }

  /// Guests whose address is neither granted nor refused.
  List<String> unclaimed() {
    return undecided
        ? open.stream()
            .filter(guest -> guest.refusal().isEmpty())
            .map(guest -> guest.spec().name())
            .toList()
        : List.of();
  }

  private static String words(@Nullable Throwable cause) {
    return cause == null ? "no answer" : String.valueOf(cause.getMessage());
  }

  private void answer(GuestUnit guest, @Nullable Ownership granted, @Nullable Throwable failure) {
    asked.remove(guest);
    if (!open.contains(guest)) {
      return;
    }
    if (granted != null) {
      open.remove(guest);
      undecided = false;
      giveBack(this.granted.put(guest, granted.mac()), granted.mac());
      guest.refuse("");
      threads
          .events()
          .publish(
              new ClusterEvent.OwnerChanged(
                  MacAddresses.text(granted.mac()), granted.node(), granted.token()));
      return;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof DirectoryException refused
        && refused.reason() == DirectoryException.Reason.HELD) {
      guest.refuse(String.valueOf(refused.getMessage()));
    } else if (!undecided) {
      undecided = true;
      LOG.warn("{}: its address is not claimed yet: {}", guest, words(cause));
    }
  }
}
