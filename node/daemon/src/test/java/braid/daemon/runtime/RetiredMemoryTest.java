package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.EventHub;
import braid.kernel.Mapping;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RetiredMemoryTest {
  @Test
  void isUnmappedWhenItsFramesAreBackAndNotBefore() {
    try (EventHub events = new EventHub(InstantSource.system());
        NodeThreads threads = new NodeThreads(1, 0, events);
        Mapping memory = Mapping.anonymous(4096)) {
      threads.start((_, _) -> false);
      AtomicBoolean back = new AtomicBoolean();
      threads.retire(memory, back::get);
      threads.sweep();
      assertThat(memory.segment().scope().isAlive()).isTrue();
      back.set(true);
      threads.sweep();
      assertThat(memory.segment().scope().isAlive()).isFalse();
    }
  }
}
