package braid.directory;

import braid.directory.generation.Generations;
import java.io.IOException;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;

/// Reads and corrects the headers of jgroups-raft, which shows their fields only to subclasses.
///
/// **Thread**: Raft's.
final class RaftHeaders {
  private RaftHeaders() {}

  /// Whether entries of the same leader have overtaken its snapshot. Installing it would discard
  /// them, although they were acknowledged and may be committed.
  static boolean isOvertaken(InstallSnapshotRequest request, Log log) {
    return copy(request, new Snapshot()).isOvertaken(log);
  }

  /// The request with this log's term for the entry before the new ones, if one side does not know
  /// that term and the entry is certainly the same on both. jgroups-raft would see a conflict.
  static AppendEntriesRequest withKnownTerm(AppendEntriesRequest request, Log log) {
    return copy(request, new Append()).withKnownTerm(log);
  }

  /// Whether an entry stands for a received snapshot whose term may have been lost, see
  /// [braid.directory.storage.LogImage#repaired].
  static boolean hasUnknownTerm(LogEntry entry) {
    return entry.length() == 0 && entry.term() == Generations.lowestTerm(entry.term());
  }

  private static <T extends RaftHeader> T copy(RaftHeader from, T to) {
    ByteArrayDataOutputStream bytes = new ByteArrayDataOutputStream(from.serializedSize());
    try {
      from.writeTo(bytes);
      to.readFrom(new ByteArrayDataInputStream(bytes.buffer()));
    } catch (IOException | ClassNotFoundException e) {
      throw new AssertionError("memory does not fail", e);
    }
    return to;
  }

  private static final class Snapshot extends InstallSnapshotRequest {
    boolean isOvertaken(Log log) {
      LogEntry last = log.lastAppended() > last_included_index ? log.get(log.lastAppended()) : null;
      return last != null && last.term() == currTerm();
    }
  }

  private static final class Append extends AppendEntriesRequest {
    Append withKnownTerm(Log log) {
      LogEntry own =
          prev_log_index < Math.max(1, log.commitIndex()) ? null : log.get(prev_log_index);
      if (own != null && (isCommittedWithUnknownTerm(own, log) || isCutOffAtLeader(log))) {
        prev_log_term = own.term();
      }
      return this;
    }

    /// Every leader has the entries that this node has committed.
    private boolean isCommittedWithUnknownTerm(LogEntry own, Log log) {
      return prev_log_index == log.commitIndex()
          && (hasUnknownTerm(own) || prev_log_term == Generations.lowestTerm(currTerm()));
    }

    /// A leader sends the term 0 before its first stored entry. Logs that share an entry share all
    /// earlier ones (section 5.3 of the Raft paper).
    private boolean isCutOffAtLeader(Log log) {
      LogEntry next = prev_log_term == 0 ? log.get(prev_log_index + 1) : null;
      return next != null && next.term() == entry_term;
    }
  }
}
