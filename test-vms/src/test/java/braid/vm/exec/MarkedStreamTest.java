package braid.vm.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MarkedStreamTest {
  private static final byte[] MARKER = "@end".getBytes(StandardCharsets.US_ASCII);

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private static InputStream inPieces(String text, int size) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)) {
      @Override
      public int read(byte[] into, int offset, int length) {
        return super.read(into, offset, Math.min(length, size));
      }
    };
  }

  @Test
  void beginningsOfTheMarkerAreDataHoweverTheStreamIsCut() throws IOException {
    String data = "@e@@en a@enD@";
    for (int size = 1; size <= data.length() + MARKER.length; size++) {
      out.reset();
      MarkedStream.copy(inPieces(data + "@end", size), MARKER, out::writeBytes);
      assertThat(out).hasToString(data);
    }
  }

  @Test
  void dataIsPassedOnBeforeTheMarkerComes() {
    assertThatThrownBy(() -> MarkedStream.copy(inPieces("a\n", 9), MARKER, out::writeBytes))
        .isInstanceOf(EOFException.class);
    assertThat(out).hasToString("a\n");
  }
}
