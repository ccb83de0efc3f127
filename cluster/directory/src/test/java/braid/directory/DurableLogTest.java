package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a log has after a restart. The plain [FileBasedLog] stands for the releases up to
/// e9c9f9e3, which wrote and read through it.
class DurableLogTest {
  @TempDir Path folder;
  private final List<String> faults = new ArrayList<>();
  private LogFolder held;
  private DurableLog log;

  @AfterEach
  void close() {
    Util.close(log);
    if (held != null) {
      held.close();
    }
  }

  private void restart(long generation) {
    close();
    Endpoint at = new Endpoint("127.0.0.1", 1);
    held =
        LogFolder.hold(
            new ClusterSettings("test", "a", at, Map.of("a", at), folder, null, Cluster.SHORT));
    log = new DurableLog(held, faults::add);
    log.reopen(new EmptyLog(generation, Set.of("a")));
  }

  private FileBasedLog released() throws Exception {
    FileBasedLog plain = new FileBasedLog();
    plain.init(folder.resolve("a.log").toString(), Map.of());
    return plain;
  }

  private List<String> contents(String name) throws IOException {
    return List.copyOf(LogFilesTest.contents(folder.resolve(name)).values());
  }

  private static ByteBuffer snapshot(long lastToken) throws IOException {
    ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(128, true);
    new PersistentState().writeTo(out);
    new OwnershipTable(lastToken).writeTo(out);
    return ByteBuffer.wrap(out.buffer(), 0, out.position());
  }

  private static LogEntries entry(long term, int command) {
    return new LogEntries().add(new LogEntry(term, new byte[] {(byte) command}).internal(true));
  }

  /// The leader's snapshot at index 9, and committed entries from there to `last`.
  private static void receive(Log into, int last) throws Exception {
    into.currentTerm(3).votedFor(new UUID(1, 2));
    into.setSnapshot(snapshot(9));
    into.reinitializeTo(9, new LogEntry(2, null));
    for (int index = 10; index <= last; index++) {
      into.append(index, entry(3, index));
    }
    into.currentTerm(3).commitIndex(last);
  }

  private static void assertHas(Log opened, int first, int last) throws IOException {
    assertThat(opened.firstAppended()).isEqualTo(first);
    assertThat(opened.lastAppended()).isEqualTo(opened.commitIndex()).isEqualTo(last);
    assertThat(opened.getSnapshot()).isEqualTo(snapshot(first));
    assertThat(opened.currentTerm()).isEqualTo(3);
    assertThat(opened.votedFor()).isEqualTo(new UUID(1, 2));
    for (int index = first + 1; index <= last; index++) {
      assertThat(opened.get(index).command()).containsExactly(index);
      assertThat(opened.get(index).internal()).isTrue();
    }
  }

  @Test
  void aReleaseReadsTheEntriesAfterAReceivedSnapshotAndAfterAnOwnOne() throws Exception {
    restart(0);
    receive(log, 12);
    try (FileBasedLog plain = released()) {
      assertHas(plain, 9, 12);
      assertThat(plain.get(9).term()).isEqualTo(2);
    }
    log.setSnapshot(snapshot(11));
    log.truncate(11);
    try (FileBasedLog plain = released()) {
      assertHas(plain, 11, 12);
    }
  }

  /// Otherwise the entries would be applied a second time.
  @Test
  void aSnapshotIsNotStoredWithoutTheCutOfItsEntries() throws Exception {
    restart(0);
    log.append(1, entry(1, 1));
    log.commitIndex(1).setSnapshot(snapshot(1));

    restart(0);

    assertThat(log.lastAppended()).isOne();
    assertThat(log.getSnapshot()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 10, 12})
  void aBlankFirstHeaderIsRepairedOnceAndACopyIsKept(int last) throws Exception {
    try (FileBasedLog plain = released()) {
      receive(plain, last);
    }
    List<String> before = contents("a.log");

    restart(0);
    restart(0);

    assertHas(log, 9, last);
    assertThat(folder.toFile().list()).containsOnly("a.lock", "a.log", "a.log.old-1");
    assertThat(contents("a.log.old-1")).isEqualTo(before);
  }

  @Test
  void nothingIsRepairedWhileNoCopyCanBeKept() throws Exception {
    try (FileBasedLog plain = released()) {
      receive(plain, 12);
    }
    List<String> before = contents("a.log");
    Files.createDirectories(folder.resolve("a.log.new/in/the-way"));

    restart(0);

    assertThat(faults).singleElement().asString().contains("cannot be written");
    assertThat(contents("a.log")).isEqualTo(before);
  }

  @Test
  void aBlankFirstHeaderDoesNotExcuseMissingEntries() throws Exception {
    try (FileBasedLog plain = released()) {
      receive(plain, 12);
      plain.commitIndex(13);
    }
    List<String> before = contents("a.log");

    restart(0);

    assertThat(faults).singleElement().asString().contains("entries.raft is damaged");
    assertThat(contents("a.log")).isEqualTo(before);
    assertThat(folder.toFile().list()).containsOnly("a.lock", "a.log");
  }

  /// The generation's last two bits decide the size and the sign of the wrong term.
  @ParameterizedTest
  @ValueSource(longs = {1_800_000_000, 1_800_000_001, 1_800_000_002, 1_800_000_003})
  void aTermThatWasCutTo32BitsIsRepaired(long generation) throws Exception {
    restart(generation);
    long term = log.currentTerm() + 1;
    try (FileBasedLog plain = released()) {
      plain.append(2, entry(term, 2));
    }
    List<String> before = contents("a.log");

    restart(generation);

    assertThat(faults).isEmpty();
    assertThat(log.currentTerm()).isEqualTo(term);
    assertThat(log.lastAppended()).isEqualTo(2);
    assertThat(contents("a.log.old-1")).isEqualTo(before);
  }

  @Test
  void noChangeOfTheEntriesLowersTheStoredTerm() throws Exception {
    long term = new EmptyLog(1_800_000_002, Set.of("a")).term() + 5;
    try (FileBasedLog file = new LogFiles(folder.resolve("a.log")).open()) {
      file.currentTerm(term);
      file.append(1, entry(term - 1, 1));
      file.append(2, entry(term, 2));
      file.deleteAllEntriesStartingFrom(2);
    }
    try (FileBasedLog plain = released()) {
      assertThat(plain.currentTerm()).isEqualTo(term);
    }
  }
}
