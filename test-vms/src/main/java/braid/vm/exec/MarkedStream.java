package braid.vm.exec;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;

/// Reads a stream that stays open up to a marker, without delaying the bytes before it.
final class MarkedStream {
  private MarkedStream() {}

  /// Passes on all bytes before the marker. Nothing may follow the marker.
  ///
  /// @throws EOFException if the stream ends first
  static void copy(InputStream in, byte[] marker, Consumer<byte[]> out) throws IOException {
    byte[] bytes = new byte[64 * 1024];
    int held = 0;
    while (held < marker.length) {
      int read = in.read(bytes, held, bytes.length - held);
      if (read < 0) {
        throw new EOFException("the guest has ended");
      }
      int length = held + read;
      held = Math.min(length, marker.length);
      while (!Arrays.equals(bytes, length - held, length, marker, 0, held)) {
        held--;
      }
      if (length > held) {
        out.accept(Arrays.copyOf(bytes, length - held));
      }
      System.arraycopy(marker, 0, bytes, 0, held);
    }
  }
}
