package braid.daemon.cluster;

import braid.control.ClusterEvent;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.Directory;
import braid.directory.DirectoryException;
import braid.directory.NicMap;
import braid.directory.Ownership;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims the addresses of our guests in the directory, as they come and go.
///
/// A guest's network works from the start, without waiting for the answer, unless its address is one
/// [#ofOthers]. Only while a guest of another node has the address is it refused. While the
/// directory cannot decide, claims are repeated and guests go on. A grant that is revoked later is
/// claimed again.
///
/// **Thread**: the control thread.
final class AddressClaims {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// The state of an attached guest's address.
  private static final class Claim {
    final long mac;
    @Nullable CompletableFuture<Ownership> pending;
    @Nullable Ownership granted;

    /// The directory refused it; a guest may also be refused for other reasons.
    boolean refused;

    Claim(long mac) {
      this.mac = mac;
    }

    /// Ends the attempt under way, so that it does not take the address from another node.
    void cancel() {
      if (pending != null) {
        pending.cancel(false);
      }
    }
  }

  private final NodeThreads threads;
  private final Directory directory;
  private final Map<GuestUnit, Claim> claims = new LinkedHashMap<>();
  private boolean undecided;
  private boolean handedOver;

  AddressClaims(NodeThreads threads, Directory directory) {
    this.threads = threads;
    this.directory = directory;
  }

  /// The addresses that the guests of other nodes have, as far as these nodes are present.
  static LongStream ofOthers(NicMap map, String node) {
    Set<String> others = new HashSet<>(map.members());
    others.remove(node);
    return map.owners().stream()
        .filter(owner -> others.contains(owner.node()))
        .mapToLong(Ownership::mac);
  }

  /// A guest's driver is ready, or gone.
  void attached(GuestUnit guest, boolean up) {
    long mac = guest.ownerAddress();
    Claim before = claims.get(guest);
    if (!up) {
      forget(guest);
    } else if (mac != 0 && (before == null || before.mac != mac)) {
      Claim next = new Claim(mac);
      if (before != null) {
        before.cancel();
        next.refused = before.refused;
      }
      claims.put(guest, next);
      // After a takeover all guests come in one task: an address left out would be given back.
      threads.later(this::reconcile);
    }
  }

  /// A guest is gone.
  void forget(GuestUnit guest) {
    guest.refuse("");
    Claim claim = claims.remove(guest);
    if (claim != null) {
      claim.cancel();
      report();
    }
  }

  /// The guests go on in another process of this node, so their addresses are not given back.
  void handedOver() {
    handedOver = true;
  }

  /// Reconciles the directory with the attached guests.
  void reconcile() {
    report();
    claims.forEach((guest, claim) -> {
      if (claim.granted != null && directory.revoked(claim.granted)) {
        claim.granted = null;
      }
      if (claim.granted == null && claim.pending == null) {
        ask(guest, claim);
      }
    });
  }

  private void report() {
    if (!handedOver) {
      directory.attached(claims.values().stream().map(one -> one.mac).collect(Collectors.toSet()));
    }
  }

  private void ask(GuestUnit guest, Claim claim) {
    claim.pending = directory.claim(claim.mac);
    var _ =
        claim.pending.whenComplete(
            (granted, failure) -> threads.later(() -> answer(guest, claim, granted, failure)));
  }

  /// Guests whose address is neither granted nor refused.
  List<String> unclaimed() {
    return undecided
        ? claims.entrySet().stream()
            .filter(one -> one.getValue().granted == null && one.getKey().refusal().isEmpty())
            .map(one -> one.getKey().spec().name())
            .toList()
        : List.of();
  }

  private static String words(@Nullable Throwable cause) {
    return cause == null ? "no answer" : String.valueOf(cause.getMessage());
  }

  private void answer(
      GuestUnit guest, Claim claim, @Nullable Ownership granted, @Nullable Throwable failure) {
    claim.pending = null;
    if (!claim.equals(claims.get(guest))) {
      return;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof DirectoryException refused
        && refused.reason() == DirectoryException.Reason.HELD) {
      claim.refused = true;
      guest.refuse(String.valueOf(refused.getMessage()));
      return;
    }
    if (granted != null || claim.refused) {
      claim.refused = false;
      guest.refuse("");
    }
    if (granted != null) {
      claim.granted = granted;
      undecided = false;
      threads
          .events()
          .publish(
              new ClusterEvent.OwnerChanged(
                  MacAddresses.text(granted.mac()), granted.node(), granted.token()));
    } else if (!undecided) {
      undecided = true;
      LOG.warn("{}: its address is not claimed yet: {}", guest, words(cause));
    }
  }
}
