package braid.directory;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The present nodes that do not vote, because they cannot use their logs. They do not count
/// towards a majority, so that the others neither hold elections nor append commands in vain.
///
/// Each node tells the others about itself, in a message of u8 [#KIND] and u8 1 while it abstains.
///
/// **Thread**: any.
final class Abstentions {
  /// The first byte of its messages.
  static final byte KIND = 3;

  private final String node;
  private final Runnable changed;
  private final Set<String> others = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String reason;

  /// @param changed called when this node begins or ceases to abstain, or has another reason
  Abstentions(String node, Runnable changed) {
    this.node = node;
    this.changed = changed;
  }

  /// Sets why this node abstains; null when it votes.
  synchronized void own(@Nullable String why) {
    if (!own().equals(Optional.ofNullable(why))) {
      reason = why;
      changed.run();
    }
  }

  /// Why this node abstains; empty when it votes.
  Optional<String> own() {
    return Optional.ofNullable(reason);
  }

  boolean abstains(String name) {
    return name.equals(node) ? reason != null : others.contains(name);
  }

  byte[] message() {
    return new byte[] {KIND, (byte) (reason == null ? 0 : 1)};
  }

  /// @throws IllegalArgumentException when the message is malformed
  void heard(String sender, byte[] message) {
    if (message.length < 2) {
      throw new IllegalArgumentException("an abstention of one byte");
    }
    if (message[1] == 0) {
      others.remove(sender);
    } else {
      others.add(sender);
    }
  }

  /// Forgets the nodes that have left. Each node tells again those that it meets.
  void retain(Collection<String> present) {
    others.retainAll(present);
  }
}
