package braid.host.dma;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.Region;
import braid.kernel.MemFd;
import braid.virtio.ProtocolException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A guest's memory is lent to a NIC, and taken back before it can mean anything else.
class MappedPagesTest {
  private static final long BYTES = 1 << 20;

  /// A NIC that notes what happens to it.
  private static final class Nic implements MappedPages.Reader<MemorySegment> {
    final List<String> said = new ArrayList<>();
    List<MemorySegment> used = List.of();
    boolean busy;
    boolean full;

    @Override
    public MemorySegment lend(MemorySegment pages) throws MappedPages.RefusedException {
      if (full) {
        throw new MappedPages.RefusedException(new IllegalStateException("no room"));
      }
      said.add("mapped");
      return pages;
    }

    @Override
    public void takeBack(MemorySegment range) {
      assertThat(used).doesNotContain(range);
      said.add("unmapped");
    }

    @Override
    public void use(List<MemorySegment> all) {
      used = all;
    }

    @Override
    public boolean reads(MemorySegment range) {
      return busy;
    }
  }

  private final MemFd file = MemFd.create("lent", BYTES);
  private final Nic nic = new Nic();
  private final MappedPages<MemorySegment> pages = new MappedPages<>("nic a0", nic);

  @AfterEach
  void close() {
    file.close();
  }

  private Region region() throws ProtocolException {
    Region region = Region.map(new Region.Place(0, BYTES, 0, 0), file.fd());
    region.use();
    return region;
  }

  @Test
  void aRegionStaysMappedUntilTheNicHasNoFrameInIt() throws ProtocolException {
    Region region = region();
    assertThat(pages.follow(List.of(region))).isTrue();
    assertThat(nic.used).hasSize(1);
    region.unuse();
    nic.busy = true;
    assertThat(pages.follow(List.of())).as("frames are out").isFalse();
    assertThat(nic.used).isEmpty();
    assertThat(region.unused()).isFalse();
    assertThat(nic.said).containsExactly("mapped");
    nic.busy = false;
    assertThat(pages.follow(List.of())).isTrue();
    assertThat(nic.said).containsExactly("mapped", "unmapped");
    assertThat(region.unused()).isTrue();
  }

  @Test
  void whatTheIommuRefusesIsNotTriedAgain() throws ProtocolException {
    Region region = region();
    nic.full = true;
    pages.follow(List.of(region));
    nic.full = false;
    pages.follow(List.of(region));
    assertThat(nic.said).isEmpty();
    region.unuse();
    assertThat(region.unused()).isTrue();
  }

  @Test
  void theEndOfTheNicLetsGoOfAll() throws ProtocolException {
    Region region = region();
    pages.follow(List.of(region));
    pages.close();
    assertThat(pages.follow(List.of(region))).isTrue();
    region.unuse();
    assertThat(region.unused()).isTrue();
    assertThat(nic.said).as("the mappings went as a whole").containsExactly("mapped");
  }
}
