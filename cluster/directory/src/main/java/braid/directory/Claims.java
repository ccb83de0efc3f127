package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.directory.OwnershipTable.Command;
import braid.directory.OwnershipTable.Outcome;
import braid.port.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// This node's commands to the cluster's log of ownership, repeated until they succeed or time out.
///
/// A command may be applied although its answer was lost, and is then sent again: all commands of
/// [OwnershipTable] allow that. Without a majority nothing is sent, because it could be applied
/// much later, when it is no longer wanted.
///
/// The directory's thread.
final class Claims {
  private static final Duration RETRY = Duration.ofMillis(50);
  private static final Duration ANSWER = Duration.ofSeconds(1);

  private final String node;
  private final long incarnation;
  private final ClusterTimings timings;
  private final Clock clock;
  private final Presence presence;
  private final SharedOwners owners;
  private final Holders holders;
  private final AddressRegistry.Environment environment;
  private final Set<Attempt> attempts = new LinkedHashSet<>();
  private @Nullable String noMajority = "no majority: the directory is starting";

  /// Nothing asked yet.
  ///
  /// @param owners called for each grant
  Claims(
      String node,
      ClusterTimings timings,
      Clock clock,
      SharedOwners owners,
      Holders holders,
      AddressRegistry.Environment environment) {
    this.owners = owners;
    this.node = node;
    this.incarnation = clock.nanos();
    this.timings = timings;
    this.clock = clock;
    this.presence = new Presence(clock);
    this.holders = holders;
    this.environment = environment;
  }

  /// The membership changed.
  ///
  /// @param reason why there is no majority; null when there is one
  void members(Collection<String> seen, @Nullable String reason) {
    presence.members(seen, reason == null);
    noMajority = reason;
    if (reason != null) {
      List.copyOf(attempts).forEach(attempt -> attempt.fail(Reason.NO_MAJORITY, reason));
    }
  }

  /// Asks for an address.
  void claim(long mac, CompletableFuture<Ownership> result) {
    Attempt attempt =
        new Attempt(
            outcome -> {
              if (outcome instanceof Outcome.Granted(Ownership ownership)) {
                owners.granted(ownership);
                return result.complete(ownership);
              }
              return false;
            },
            result,
            timings.claim().plus(timings.grace()));
    attempt.send(new Command.Claim(mac, node, incarnation));
  }

  /// Gives back an address, if it is still owned with that token.
  void release(Ownership owned, CompletableFuture<Long> result) {
    Attempt attempt =
        new Attempt(
            outcome ->
                (outcome instanceof Outcome.Free || outcome instanceof Outcome.Held)
                    && result.complete(owned.mac()),
            result,
            timings.claim());
    attempt.send(new Command.Release(owned.mac(), owned.node(), owned.token()));
  }

  /// One command on its way.
  private final class Attempt {
    private final Function<Outcome, Boolean> done;
    private final CompletableFuture<?> result;
    private final long deadline;
    private String obstacle = "no leader is elected";

    Attempt(Function<Outcome, Boolean> done, CompletableFuture<?> result, Duration patience) {
      this.done = done;
      this.result = result;
      this.deadline = clock.nanos() + patience.toNanos();
    }

    /// Fails the attempt if there is no point in going on.
    private boolean over(Command command) {
      String reason = noMajority;
      Optional<String> rival =
          command instanceof Command.Release ? Optional.empty() : holders.rival(command.mac());
      if (rival.isPresent()) {
        refuse(command.mac(), rival.get());
      } else if (reason != null) {
        fail(Reason.NO_MAJORITY, reason);
      } else if (result.isDone() || clock.nanos() - deadline > 0) {
        fail(
            Reason.NO_MAJORITY,
            "the directory gave no answer in "
                + timings.claim().toSeconds()
                + " s: "
                + obstacle
                + ". It may still be granted: ask again");
      }
      return result.isDone();
    }

    void send(Command command) {
      if (over(command)) {
        return;
      }
      attempts.add(this);
      try {
        CompletableFuture<byte[]> sent = environment.append(OwnershipCodec.encode(command));
        environment.after(ANSWER, () -> sent.completeExceptionally(new TimeoutException()));
        var _ =
            sent.whenComplete((answer, failure) ->
                environment.after(Duration.ZERO, () -> on(command, answer, failure)));
      } catch (Exception e) {
        again(command, e);
      }
    }

    private void on(Command command, byte @Nullable [] answer, @Nullable Throwable failure) {
      if (result.isDone()) {
        attempts.remove(this);
        return;
      }
      if (answer == null || failure != null) {
        again(command, failure);
        return;
      }
      try {
        judge(OwnershipCodec.outcome(answer));
      } catch (IOException e) {
        fail(Reason.UNUSABLE, "the directory answered " + e.getMessage());
      }
    }

    private void judge(Outcome outcome) {
      if (done.apply(outcome)) {
        attempts.remove(this);
        return;
      }
      switch (outcome) {
        case Outcome.Held(Ownership by) -> held(by);
        case Outcome.Full() ->
            fail(
                Reason.FULL,
                "the directory holds " + OwnershipTable.OWNERS_MAX + " addresses, its limit");
        case Outcome.Granted _, Outcome.Free _ ->
            throw new IllegalStateException("no answer to what was asked: " + outcome);
      }
    }

    /// The log names another node. If that has a guest with the address, ours is refused; if it
    /// has none, it is about to release it; if it is absent, it may still come back for a while.
    ///
    /// The wait sends nothing: Raft's leader brings a node up to date only while it is idle.
    private void held(Ownership by) {
      Command claim = new Command.Claim(by.mac(), node, incarnation);
      obstacle = "node " + by.node() + " has not given it up yet";
      if (over(claim)) {
        return;
      }
      if (owners.superseded(by)) {
        send(claim);
      } else if (holders.silent(by.node())) {
        refuse(by.mac(), by.node());
      } else if (presence.seen(by.node())
          || presence.untilGone(by.node(), timings.grace()).isPositive()) {
        environment.after(RETRY, () -> held(by));
      } else {
        send(new Command.TakeOver(by.mac(), node, incarnation, by.token()));
      }
    }

    private void refuse(long mac, String holder) {
      fail(
          Reason.HELD,
          "MAC address "
              + Ownership.text(mac)
              + " belongs to a guest of node "
              + holder
              + ". Give one of the two guests another address, or end it");
    }

    private void again(Command command, @Nullable Throwable failure) {
      if (failure != null) {
        obstacle = failure.getMessage() == null ? failure.toString() : failure.getMessage();
      }
      environment.after(RETRY, () -> send(command));
    }

    private void fail(Reason reason, String message) {
      attempts.remove(this);
      result.completeExceptionally(new DirectoryException(reason, message));
    }
  }
}
