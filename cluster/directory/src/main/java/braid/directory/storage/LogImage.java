package braid.directory.storage;

import braid.directory.generation.Generations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The content of a log's files. Its methods return changed copies.
///
/// The metadata are i64 commit index, i64 term, and the vote. Each entry is u8 1, i32 total length,
/// i64 term, i64 index, u8 internal, i32 length of the command, and the command; zeros may follow
/// the last. A snapshot does not name its index: it includes all up to the first stored entry.
///
/// @param files by their names; each buffer wraps a whole array, which nobody changes
public record LogImage(Map<String, ByteBuffer> files) {
  /// The file with the commit index, the term and the vote.
  public static final String METADATA = "metadata.raft";

  /// The file with the entries.
  public static final String ENTRIES = "entries.raft";

  /// The file with the snapshot, which a young log lacks.
  public static final String SNAPSHOT = "state_snapshot.raft";

  /// All three.
  public static final List<String> NAMES = List.of(METADATA, ENTRIES, SNAPSHOT);

  /// The bytes of an entry before its command.
  public static final int HEADER_BYTES = 26;

  /// The offset of the vote in the metadata.
  public static final int VOTE_AT = 16;

  private static final int COMMIT_AT = 0;
  private static final int TERM_AT = 8;
  private static final byte MAGIC = 1;

  private record Header(int length, long term, long index) {}

  /// The log after the node has taken a snapshot that includes the entries up to `index`.
  public LogImage compacted(ByteBuffer snapshot, long index) {
    int start = 0;
    int end = 0;
    for (Optional<Header> entry = header(0); entry.isPresent(); entry = header(end)) {
      if (entry.get().index() <= index) {
        start = end;
      }
      end += entry.get().length();
    }
    return withSnapshot(snapshot)
        .with(ENTRIES, Arrays.copyOfRange(file(ENTRIES).array(), start, end));
  }

  /// The log after the node has received a snapshot, whose last entry has that index and term.
  public LogImage installed(ByteBuffer snapshot, long index, long term) {
    return withSnapshot(snapshot)
        .with(ENTRIES, withPlaceholder(new byte[0], index, term))
        .withMetadata(COMMIT_AT, index)
        .withMetadata(TERM_AT, Math.max(term, storedTerm()));
  }

  /// The log without the two faults that jgroups-raft left in the files of releases up to e9c9f9e3.
  /// It equals this one if it has neither. Other damage stays, so the caller must check the result.
  public LogImage repaired() {
    return file(METADATA).limit() < VOTE_AT ? this : withFirstHeader().withWholeTerm();
  }

  /// The header that stands for a received snapshot was never written. So the file is empty, or
  /// the next entry follows a gap. The header's term is lost; the lowest one takes its place,
  /// because a term that is too high could win an election against a more complete log.
  private LogImage withFirstHeader() {
    if (!files.containsKey(SNAPSHOT) || !files.containsKey(ENTRIES)) {
      return this;
    }
    byte[] entries = file(ENTRIES).array();
    long commit = file(METADATA).getLong(COMMIT_AT);
    if (entries.length == 0 && commit > 0) {
      return with(ENTRIES, withPlaceholder(entries, commit, Generations.lowestTerm(storedTerm())));
    }
    return header(HEADER_BYTES)
        .filter(_ -> Arrays.equals(Arrays.copyOf(entries, HEADER_BYTES), new byte[HEADER_BYTES]))
        .filter(next -> next.index() - 1 <= commit)
        .map(
            next -> withPlaceholder(entries, next.index() - 1, Generations.lowestTerm(next.term())))
        .map(whole -> with(ENTRIES, whole))
        .orElse(this);
  }

  /// Each append briefly stored only the low 32 bits of the term, and a kill could leave those.
  private LogImage withWholeTerm() {
    long last = 0;
    int end = 0;
    for (Optional<Header> entry = header(0); entry.isPresent(); entry = header(end)) {
      last = entry.get().term();
      end += entry.get().length();
    }
    boolean cut = last > Integer.MAX_VALUE && storedTerm() == (int) storedTerm();
    return cut ? withMetadata(TERM_AT, last) : this;
  }

  /// The header at an offset, if a whole entry begins there.
  private Optional<Header> header(int offset) {
    ByteBuffer in = file(ENTRIES).duplicate();
    if (in.limit() - offset < HEADER_BYTES || in.position(offset).get() != MAGIC) {
      return Optional.empty();
    }
    return Optional.of(new Header(in.getInt(), in.getLong(), in.getLong()))
        .filter(entry -> entry.length() >= HEADER_BYTES && entry.length() <= in.limit() - offset);
  }

  /// A copy that begins with the entry without a command that stands for a received snapshot.
  private static byte[] withPlaceholder(byte[] entries, long index, long term) {
    ByteBuffer out =
        ByteBuffer.wrap(Arrays.copyOf(entries, Math.max(entries.length, HEADER_BYTES)));
    return out.put(MAGIC).putInt(HEADER_BYTES).putLong(term).putLong(index).array();
  }

  private long storedTerm() {
    return file(METADATA).getLong(TERM_AT);
  }

  private ByteBuffer file(String name) {
    return files.getOrDefault(name, ByteBuffer.allocate(0));
  }

  private LogImage withMetadata(int offset, long value) {
    byte[] metadata = file(METADATA).array().clone();
    ByteBuffer.wrap(metadata).putLong(offset, value);
    return with(METADATA, metadata);
  }

  private LogImage withSnapshot(ByteBuffer snapshot) {
    byte[] bytes = new byte[snapshot.remaining()];
    snapshot.duplicate().get(bytes);
    return with(SNAPSHOT, bytes);
  }

  private LogImage with(String name, byte[] content) {
    Map<String, ByteBuffer> changed = new HashMap<>(files);
    changed.put(name, ByteBuffer.wrap(content));
    return new LogImage(changed);
  }
}
