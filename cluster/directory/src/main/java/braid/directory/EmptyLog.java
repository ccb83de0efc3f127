package braid.directory;

import braid.directory.generation.Generations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.util.ByteArrayDataOutputStream;

/// The log with which a generation begins on every node: a snapshot with the voters and no owner,
/// and one committed entry without effect. By the term of that entry it wins an election against
/// any log of an earlier generation.
record EmptyLog(long generation, Set<String> voters) {
  long term() {
    return Generations.firstTerm(generation);
  }

  /// Fills a log that has no content.
  void writeTo(Log log) throws IOException {
    ByteArrayDataOutputStream snapshot = new ByteArrayDataOutputStream(128, true);
    PersistentState state = new PersistentState();
    state.setMembers(voters);
    state.writeTo(snapshot);
    new OwnershipTable(Generations.tokenBase(generation)).writeTo(snapshot);
    log.setSnapshot(ByteBuffer.wrap(snapshot.buffer(), 0, snapshot.position()));
    byte[] command = OwnershipCodec.encode(new OwnershipTable.Command.Release(0, "", 0));
    log.append(1, new LogEntries().add(new LogEntry(term(), command)));
    log.currentTerm(term()).commitIndex(1);
  }

  /// The same for a node without a folder.
  ///
  /// @param name of the node's first log within this process
  Log inMemory(String name) {
    Log log = new InMemoryLog();
    try {
      log.init(name + "-" + generation, Map.of());
      writeTo(log);
    } catch (Exception e) {
      throw new AssertionError("memory does not fail", e);
    }
    return log;
  }
}
