package braid.directory;

import braid.directory.OwnershipTable.Outcome;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [OwnershipTable] to which Raft applies the log, and which other threads read.
final class SharedOwners implements StateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(SharedOwners.class);

  private OwnershipTable table = new OwnershipTable();
  private final Map<Long, Ownership> ahead = new HashMap<>();
  private final Runnable changed;

  /// An empty table.
  ///
  /// @param changed called on Raft's thread after each change
  SharedOwners(Runnable changed) {
    this.changed = changed;
  }

  @Override
  public byte @Nullable [] apply(byte[] data, int offset, int length, boolean respond) {
    Outcome outcome;
    try {
      OwnershipTable.Command command = OwnershipCodec.command(data, offset, length);
      synchronized (this) {
        outcome = table.apply(command);
        forgetWhatIsKnown();
      }
    } catch (IOException e) {
      // This happens on every node of this version, so it must not stop the log.
      LOG.error("an ownership command cannot be read", e);
      return null;
    }
    changed.run();
    return respond ? OwnershipCodec.encode(outcome) : null;
  }

  @Override
  public void readContentFrom(DataInput in) throws IOException {
    synchronized (this) {
      table.readFrom(in);
      forgetWhatIsKnown();
    }
    changed.run();
  }

  @Override
  public synchronized void writeContentTo(DataOutput out) throws IOException {
    table.writeTo(out);
  }

  /// Forgets what the log has said, before the log is read from its beginning.
  synchronized void clear() {
    table = new OwnershipTable();
    ahead.clear();
  }

  /// See [OwnershipTable#digest].
  synchronized int digest() {
    return table.digest();
  }

  synchronized Collection<Ownership> owners() {
    Map<Long, Ownership> all = new HashMap<>();
    table.owners().forEach(ownership -> all.put(ownership.mac(), ownership));
    all.putAll(ahead);
    return all.values();
  }

  synchronized Optional<Ownership> owner(long mac) {
    Ownership ownership = ahead.get(mac);
    return ownership == null ? table.owner(mac) : Optional.of(ownership);
  }

  /// This copy of the log has come past the end of that ownership.
  synchronized boolean superseded(Ownership ownership) {
    return table.lastToken() >= ownership.token()
        && !table.owner(ownership.mac()).equals(Optional.of(ownership));
  }

  /// This node was granted an address, which it learns before its own copy of the log is updated.
  void granted(Ownership ownership) {
    synchronized (this) {
      if (ownership.token() > table.lastToken()) {
        ahead.put(ownership.mac(), ownership);
      }
    }
    changed.run();
  }

  /// Tokens are given in the order of the log, so the last one tells how far the copy is.
  private void forgetWhatIsKnown() {
    ahead.values().removeIf(ownership -> ownership.token() <= table.lastToken());
  }
}
