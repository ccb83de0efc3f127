package braid.ssi.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PermittedAliasesTest {
  @Test
  void aGuestCanTellAnOlderNodeFromOneThatPermitsAliases() {
    byte[] list = new NicList("alpha", true, 0, List.of()).encode();
    assertThat(NicList.decode(list).orElseThrow().aliases()).isTrue();
    list[0] = 1; // the flags of a dedicated device in the release 1f4ec5c8
    NicList older = NicList.decode(list).orElseThrow();
    assertThat(older.dedicated()).isTrue();
    assertThat(older.aliases()).isFalse();
  }
}
