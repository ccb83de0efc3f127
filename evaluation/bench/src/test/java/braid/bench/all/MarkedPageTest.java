package braid.bench.all;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkedPageTest {
  @TempDir Path directory;

  private MarkedPage page(String text) throws IOException {
    return new MarkedPage(Files.writeString(directory.resolve("page.md"), text));
  }

  @Test
  void onlyTheNamedPartChangesAndASecondTimeChangesNothing() throws IOException {
    String before = "In µs.\n<!-- bench a-b -->\nother\n<!-- end -->\nProse.\n<!-- bench a -->";
    String after = "<!-- end -->\nMore prose.\n";
    MarkedPage page = page(before + "\n| old |\n" + after);

    for (int i = 0; i < 2; i++) {
      page.replace("a", "| $1 \\ new |\n");
      assertThat(Files.readString(page.file())).isEqualTo(before + "\n\n| $1 \\ new |\n\n" + after);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no marker\n",
        "<!-- bench a -->\nprose\n",
        "<!-- bench a -->\nprose\n<!-- bench b -->\n<!-- end -->\n",
        "<!-- bench a -->\n<!-- end -->\n<!-- bench a -->\n<!-- end -->\n"
      })
  void aPageWithWrongMarkersIsLeftAlone(String text) throws IOException {
    MarkedPage page = page(text);

    assertThatThrownBy(() -> page.replace("a", "new"))
        .hasMessageContainingAll("page.md", "<!-- bench a -->");
    assertThat(Files.readString(page.file())).isEqualTo(text);
  }
}
