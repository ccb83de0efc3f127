package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.fabric.shm.SharedMemory;
import braid.fabric.shm.SharedMemory.Place;
import braid.fabric.shm.ShmException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A file that several nodes map: who gets which part, and what is refused.
class SharedMemoryTest {
  @TempDir Path folder;

  private SharedMemory open(String file, String node) {
    return SharedMemory.open(folder.resolve(file), node, true, new Random(1));
  }

  private void refused(String file, String node, String... why) {
    assertThatThrownBy(() -> open(file, node))
        .isInstanceOf(ShmException.class)
        .hasMessageContaining(folder.resolve(file).toString())
        .hasMessageContainingAll(why);
  }

  private RandomAccessFile file(String name) throws IOException {
    return new RandomAccessFile(folder.resolve(name).toFile(), "rw");
  }

  @Test
  void aFileIsMadeThatOnlyItsOwnerReads() throws IOException {
    try (SharedMemory _ = open("new", "a")) {
      assertThat(Files.getPosixFilePermissions(folder.resolve("new")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void aNameIsUsedOnceAtATime() {
    try (SharedMemory _ = open("shm", "a")) {
      refused("shm", "a", "another node named a uses");
      try (SharedMemory b = open("shm", "b")) {
        assertThat(b.open()).isNotNull();
      }
    }
    open("shm", "a").close();
  }

  @Test
  void aFileThatIsTooShortIsNamed() throws IOException {
    try (RandomAccessFile small = file("small")) {
      small.setLength(1 << 20);
    }
    refused("small", "a", "has 1048576 bytes", "8 MiB at least");
  }

  @Test
  void otherDataIsLeftAsItIs() throws IOException {
    byte[] data = "somebody's data".getBytes(java.nio.charset.StandardCharsets.UTF_8);
    try (RandomAccessFile other = file("other")) {
      other.write(data);
      other.setLength(16 << 20);
    }
    refused("other", "a", "has other data in it");
    byte[] after = new byte[data.length];
    try (RandomAccessFile other = file("other")) {
      other.readFully(after);
    }
    assertThat(after).isEqualTo(data);
  }

  @Test
  void anotherVersionIsNamed() throws IOException {
    SharedMemory first = open("old", "a");
    try (RandomAccessFile old = file("old")) {
      old.seek(8);
      old.write(7);
    }
    refused("old", "b", "another version (7, this is 1)");
    first.close();
  }

  @Test
  void memoryThatMayNotBeCoherentNeedsTheOperatorsWord() {
    // The build's own folder is on a disk, which stands for all that is not this host's memory.
    Path disk = Path.of("target", "shm-test").toAbsolutePath();
    try {
      assertThatThrownBy(() -> SharedMemory.open(disk, "a", false, new Random(1)))
          .isInstanceOf(ShmException.class)
          .hasMessageContainingAll("coherent: on", "use TCP there");
      SharedMemory.open(disk, "a", true, new Random(1)).close();
    } finally {
      assertThat(disk.toFile().delete()).isTrue();
    }
  }

  @Test
  void sixteenNodesFitAndAFullFileSaysSo() {
    List<SharedMemory> all = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      all.add(open("shm", "n" + i));
    }
    refused("shm", "late", "room for 16 nodes");
    all.get(3).close();
    all.add(open("shm", "late"));
    all.forEach(SharedMemory::close);
  }

  @Test
  void onlyTheSameMemoryIsJoined() {
    try (SharedMemory a = open("one", "a");
        SharedMemory b = open("one", "b");
        SharedMemory c = open("two", "c");
        SharedMemory _ = open("two", "d")) {
      Place ofA = a.open();
      assertThat(b.join(b.open(), ofA)).isNotNull();
      assertThat(c.join(c.open(), ofA)).as("another file").isNull();
      assertThat(b.join(b.open(), new Place(ofA.part(), ofA.lane(), ofA.tag() + 2))).isNull();
      for (int wrong : new int[] {-1, 16_000, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
        assertThat(b.join(b.open(), new Place(wrong, ofA.lane(), ofA.tag()))).isNull();
        assertThat(b.join(b.open(), new Place(ofA.part(), wrong, ofA.tag()))).isNull();
      }
      a.close(ofA);
      a.open();
      assertThat(b.join(b.open(), ofA)).as("in use by another session").isNull();
    }
  }

  @Test
  void lanesAreLimitedAndComeBack() throws IOException {
    try (RandomAccessFile small = file("small")) {
      small.setLength(16 << 20);
    }
    try (SharedMemory a = open("small", "a")) {
      List<Place> all = new ArrayList<>();
      for (Place one = a.open(); one != null; one = a.open()) {
        all.add(one);
      }
      assertThat(all).hasSize(3);
      a.close(all.get(1));
      assertThat(a.open()).isNotNull().isNotEqualTo(all.get(1));
    }
  }
}
