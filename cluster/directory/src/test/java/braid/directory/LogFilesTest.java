package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A log with a snapshot of three entries, three more that are committed, and a vote.
class LogFilesTest {
  @TempDir Path folder;

  @BeforeEach
  void write() throws Exception {
    try (FileBasedLog log = new LogFiles(folder).open()) {
      for (int index = 1; index <= 6; index++) {
        log.append(index, new LogEntries().add(new LogEntry(2, new byte[] {1, 2, 3})));
      }
      log.commitIndex(6).votedFor(new UUID(1, 2));
      ByteArrayDataOutputStream snapshot = new ByteArrayDataOutputStream(128, true);
      new PersistentState().writeTo(snapshot);
      new OwnershipTable().writeTo(snapshot);
      log.setSnapshot(ByteBuffer.wrap(snapshot.buffer(), 0, snapshot.position()));
      log.truncate(3);
    }
  }

  @Test
  void aWholeLogOpens() throws Exception {
    try (FileBasedLog log = new LogFiles(folder).open()) {
      assertThat(log.lastAppended()).isEqualTo(6);
      assertThat(log.votedFor()).isEqualTo(new UUID(1, 2));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "entries.raft, garbage",
    "entries.raft, short",
    "entries.raft, half",
    "entries.raft, missing",
    "metadata.raft, garbage",
    "metadata.raft, short",
    "metadata.raft, missing",
    "state_snapshot.raft, garbage",
    "state_snapshot.raft, short",
    "state_snapshot.raft, missing"
  })
  void aDamagedFileIsNamedAndNothingIsChanged(String name, String damage) throws Exception {
    Path file = folder.resolve(name);
    switch (damage) {
      case "garbage" -> Files.writeString(file, "not a log ".repeat(20));
      case "short" -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 5));
      case "half" -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 60));
      default -> Files.delete(file);
    }
    Map<String, String> before = contents(folder);

    assertThatThrownBy(new LogFiles(folder)::open)
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(name);

    assertThat(contents(folder)).isEqualTo(before);
  }

  static Map<String, String> contents(Path folder) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        contents.put(file.toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}
