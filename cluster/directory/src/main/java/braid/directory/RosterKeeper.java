package braid.directory;

import braid.pki.Revocations;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node's [Roster] up to date and on its disk.
///
/// The voters come from the log. Revocations spread from node to node: each sends all that it has
/// to every node that may lack some, and again whenever they grow, which also acknowledges them.
/// The message is u8 [#KIND], u8 1 if one is wanted in return, and JSON with the roster's
/// `removed`.
///
/// **Thread**: the directory's, except [#roster] and [#current].
final class RosterKeeper {
  /// The first byte of its messages.
  static final byte KIND = 2;

  private static final Logger LOG = LoggerFactory.getLogger(RosterKeeper.class);
  private static final int HEAD_BYTES = 2;

  private final ClusterSettings settings;
  private final BiConsumer<String, byte[]> others;
  private final boolean edited;
  private final Set<String> present = new HashSet<>();

  /// Nodes that are known to have all revocations.
  private final Set<String> informed = new HashSet<>();

  private volatile RosterFile current;
  private @Nullable RosterFile stored;
  private @Nullable String unwritten;

  /// Reads the stored roster.
  ///
  /// @param others sends a message to a node
  /// @throws DirectoryException `UNUSABLE` when it cannot be read
  RosterKeeper(ClusterSettings settings, BiConsumer<String, byte[]> others) {
    this.settings = settings;
    this.others = others;
    Path folder = settings.log();
    this.stored = folder == null ? null : RosterFile.read(folder, settings.node()).orElse(null);
    Set<String> configured = settings.voters().keySet();
    this.current =
        stored != null
            ? stored
            : new RosterFile(
                new Roster(configured, configured, settings.voters(), Revocations.NONE),
                settings.node(),
                0,
                0);
    Roster before = current.roster();
    this.edited =
        !before.configured().equals(configured)
            && before.configured().equals(before.voters())
            && current.generation() == 0
            && current.writer().equals(settings.node());
    set(new Roster(configured, before.voters(), before.addresses(), before.revocations()));
  }

  /// The voters came from the configuration so far, and that names others now.
  boolean edited() {
    return edited;
  }

  /// Any thread.
  Roster roster() {
    return current.roster();
  }

  /// The roster with its generation; any thread.
  RosterFile current() {
    return current;
  }

  private void set(Roster next) {
    current = new RosterFile(next, settings.node(), current.generation(), current.votersSince());
  }

  /// Where a starting node looks for the others.
  List<Endpoint> seeds() {
    return Stream.concat(
            settings.voters().values().stream(), roster().addresses().values().stream())
        .distinct()
        .toList();
  }

  /// Sets the voters and their generation; [#locateVoters] stores them.
  ///
  /// @param since when they were chosen, ms since 1970
  void voters(long generation, Set<String> voters, long since) {
    current = withVoters(generation, voters, since);
  }

  /// The same, but only if it can be stored.
  void storeVoters(long generation, Set<String> voters, long since) throws IOException {
    RosterFile next = withVoters(generation, voters, since);
    Path folder = settings.log();
    if (folder != null) {
      next.write(folder);
    }
    current = next;
  }

  private RosterFile withVoters(long generation, Set<String> voters, long since) {
    Roster next =
        new Roster(roster().configured(), voters, roster().addresses(), roster().revocations());
    return new RosterFile(next, settings.node(), generation, since);
  }

  /// Updates the addresses of the voters.
  ///
  /// @param seen gives the address of a node that is present
  void locateVoters(Function<String, Optional<Endpoint>> seen) {
    Set<String> voters = roster().voters();
    Map<String, Endpoint> addresses = new HashMap<>();
    for (String voter : voters) {
      // The host of that name may be another one after a removal.
      Optional.ofNullable(settings.voters().get(voter))
          .filter(_ -> !roster().revocations().cutoffs().containsKey(voter))
          .or(() -> seen.apply(voter))
          .or(() -> Optional.ofNullable(roster().addresses().get(voter)))
          .ifPresent(at -> addresses.put(voter, at));
    }
    set(new Roster(roster().configured(), voters, addresses, roster().revocations()));
    store();
  }

  /// The membership changed.
  ///
  /// @param arrivals present nodes that are new, restarted, or back after a partition
  void members(Collection<String> seen, Collection<String> arrivals) {
    present.retainAll(seen);
    present.addAll(arrivals);
    informed.removeAll(arrivals);
    repair();
  }

  /// Repeats what may have failed. To be called every few seconds.
  void repair() {
    store();
    if (!roster().revocations().equals(Revocations.NONE)) {
      byte[] message = message(true);
      present.stream().filter(n -> !informed.contains(n)).forEach(n -> others.accept(n, message));
    }
  }

  /// Adds revocations, and tells the others.
  ///
  /// @throws IllegalArgumentException when there would be too many
  void revoke(Revocations more) {
    Revocations all = roster().revocations().and(more);
    if (all.cutoffs().size() > Roster.REMOVED_MAX) {
      throw new IllegalArgumentException("at most " + Roster.REMOVED_MAX + " nodes can be removed");
    }
    if (!all.equals(roster().revocations())) {
      set(new Roster(roster().configured(), roster().voters(), roster().addresses(), all));
      informed.clear();
      repair();
    }
  }

  /// Another node's revocations arrived.
  ///
  /// @throws IllegalArgumentException when the message is malformed
  void heard(String sender, byte[] message) {
    byte[] json = Arrays.copyOfRange(message, Math.min(HEAD_BYTES, message.length), message.length);
    Revocations theirs = RosterFile.readRevocations(JsonFields.parse(json));
    revoke(theirs);
    if (theirs.equals(roster().revocations())) {
      informed.add(sender);
    }
    if (message[1] != 0) {
      others.accept(sender, message(false));
    }
  }

  private byte[] message(boolean asks) {
    byte[] json = JsonFields.bytes(out -> RosterFile.writeRevocations(out, roster().revocations()));
    ByteBuffer message = ByteBuffer.allocate(HEAD_BYTES + json.length);
    return message.put(KIND).put((byte) (asks ? 1 : 0)).put(json).array();
  }

  /// The nodes that have acknowledged all revocations.
  Set<String> informed() {
    return Set.copyOf(informed);
  }

  /// Why the roster is not on the disk; empty when it is.
  Optional<String> unwritten() {
    return Optional.ofNullable(unwritten);
  }

  private void store() {
    Path folder = settings.log();
    if (folder == null || current.equals(stored)) {
      return;
    }
    try {
      current.write(folder);
      stored = current;
      unwritten = null;
    } catch (IOException e) {
      boolean first = unwritten == null;
      unwritten = "the roster cannot be written to " + folder + ": " + Failures.words(e);
      if (first) {
        LOG.warn("directory: {}", unwritten);
      }
    }
  }
}
