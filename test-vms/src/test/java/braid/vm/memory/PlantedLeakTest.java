package braid.vm.memory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Mapping;
import braid.vm.JavaProcess;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The soak's oracle watches a real JVM.
@Tag("extended")
class PlantedLeakTest {
  private static final int BYTES = 50_000;
  private static final int SAMPLES = 12;
  private static final int FAULTS_PER_SAMPLE = 4;

  @TempDir Path directory;

  @Test
  void aLeakOfFiftyKilobytesForEachFaultFailsTheSoak() throws IOException {
    assertThat(soak("leak"))
        .satisfiesExactly(
            heap -> assertThat(heap).endsWith("the Java heap"),
            malloc -> assertThat(malloc).endsWith("malloc"),
            mappings -> assertThat(mappings).endsWith("mappings"));
  }

  @Test
  void aBufferThatBecomesResidentAtTheSameRateDoesNot() throws IOException {
    assertThat(soak("fill")).isEmpty();
  }

  private List<String> soak(String behaviour) throws IOException {
    Process jvm =
        new ProcessBuilder(JavaProcess.line(Node.class, List.of("-Xmx96m"), behaviour))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      SoakMemory memory = new SoakMemory(jvm.toHandle());
      for (int faults = 1; faults <= SAMPLES * FAULTS_PER_SAMPLE; faults++) {
        jvm.getOutputStream().write(0);
        jvm.getOutputStream().flush();
        assertThat(jvm.getInputStream().read()).isZero();
        if (memory.compiling()) {
          memory.stopCompilers(directory);
        }
        if (faults % FAULTS_PER_SAMPLE == 0) {
          memory.sample(faults);
        }
      }
      System.out.println(memory.text());
      assertThat(memory.text()).contains("bytes allocated for each fault");
      return memory.findings();
    } finally {
      jvm.destroyForcibly();
    }
  }

  /// Takes each byte of its input for a fault, and answers it.
  private static final class Node {
    private static final List<Object> KEPT = new ArrayList<>();

    static void main(String[] args) throws IOException {
      MemorySegment buffer = Mapping.sparse(SAMPLES * FAULTS_PER_SAMPLE * BYTES, Arena.global());
      for (long at = 0; System.in.read() >= 0; at += BYTES) {
        if (args[0].equals("leak")) {
          KEPT.add(new byte[BYTES]);
          KEPT.add(Arena.global().allocate(BYTES));
          KEPT.add(Mapping.anonymous(BYTES));
        } else {
          buffer.asSlice(at, BYTES).fill((byte) 1);
        }
        System.out.write(0);
        System.out.flush();
      }
    }
  }
}
