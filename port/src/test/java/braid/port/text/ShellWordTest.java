package braid.port.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellWordTest {
  @Test
  void aShellReadsTheSameWords() throws IOException {
    List<String> words = List.of("a 'b' \"c\" $d *", "", "e\nf\tg", "\\\n", "~", "#h");

    Process shell = new ProcessBuilder("sh", "-c", "printf %s/ " + ShellWord.line(words)).start();

    assertThat(shell.getInputStream().readAllBytes())
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(String.join("/", words) + "/");
  }
}
