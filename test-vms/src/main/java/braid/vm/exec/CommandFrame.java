package braid.vm.exec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// One message between a [GuestLauncher] and `vmexecd.c`, whose first comment has the encoding.
///
/// @param epoch   tells one start of that program from the others
/// @param command the number of the command that it belongs to, or 0
/// @param data    is not changed by anybody
@SuppressWarnings("ArrayRecordComponent") // frames are never compared
record CommandFrame(FrameType type, int epoch, int command, byte[] data) {
  /// The most data in a frame of a standard stream.
  static final int CHUNK_BYTES = 32 * 1024;

  /// The most bytes of a command's input that the guest has not yet taken.
  static final int WINDOW_BYTES = 4 * CHUNK_BYTES;

  /// The most data in a [FrameType#START].
  static final int START_BYTES = 1024 * 1024;

  /// A byte between any two others, which the guest answers by a pong for [#SYNC_NUMBER].
  static final byte SYNC = (byte) 0xc2;

  static final int SYNC_NUMBER = -1;

  private static final int HEADER_BYTES = 9;
  private static final byte BEGIN = (byte) 0xc1;
  private static final byte END = (byte) 0xc0;
  private static final byte ESCAPE = (byte) 0xdb;
  private static final int FLIPPED_BIT = 0x20;
  private static final List<FrameType> TYPES = List.of(FrameType.values());

  /// The order is that of the codes. The guest sends those from [#PONG] on.
  enum FrameType {
    /// Asks for a [#PONG] with the same number, whatever the epoch.
    PING,
    /// A byte that is 1 if errors go into the output, then the words, each ended by a zero byte.
    START,
    /// Bytes of the standard input; none mean its end.
    INPUT,
    /// The number of bytes of output and errors that were passed on.
    OUTPUT_TAKEN,
    /// The number of a signal for the program.
    SIGNAL,
    /// Ends the program and all that it has started.
    CANCEL,
    /// The answer to a [#PING], and the first frame of an epoch.
    PONG,
    OUTPUT,
    ERRORS,
    /// The number of bytes of input that were passed on.
    INPUT_TAKEN,
    /// The exit status, after all output.
    EXIT,
    /// Why the program cannot run, as text.
    REFUSED
  }

  /// Returns the data of a frame that carries a number.
  static byte[] dataOf(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  int number() {
    return ByteBuffer.wrap(data).getInt();
  }

  byte[] encode() {
    ByteBuffer plain = ByteBuffer.allocate(HEADER_BYTES + data.length);
    plain.put((byte) TYPES.indexOf(type)).putInt(epoch).putInt(command).put(data);
    ByteBuffer coded = ByteBuffer.allocate(2 * plain.capacity() + 2).put(BEGIN);
    for (byte value : plain.array()) {
      if (value == BEGIN || value == END || value == SYNC || value == ESCAPE) {
        coded.put(ESCAPE).put((byte) (value ^ FLIPPED_BIT));
      } else {
        coded.put(value);
      }
    }
    return bytesBefore(coded.put(END));
  }

  private static byte[] bytesBefore(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.flip().remaining()];
    buffer.get(bytes);
    return bytes;
  }

  /// Reads the guest's frames until the stream ends. It skips those that are cut off or malformed.
  static void readAll(InputStream in, Consumer<CommandFrame> frames) throws IOException {
    byte[] bytes = new byte[2 * CHUNK_BYTES];
    ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + CHUNK_BYTES);
    boolean inside = false;
    boolean escaped = false;
    for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
      for (int i = 0; i < count; i++) {
        byte value = bytes[i];
        if (value == BEGIN || value == END) {
          if (value == END && inside) {
            decode(frame, frames);
          }
          inside = value == BEGIN;
          frame.clear();
        } else if (!frame.hasRemaining()) {
          inside = false;
        } else if (value != ESCAPE) {
          frame.put(escaped ? (byte) (value ^ FLIPPED_BIT) : value);
        }
        escaped = value == ESCAPE;
      }
    }
  }

  private static void decode(ByteBuffer frame, Consumer<CommandFrame> frames) {
    int length = frame.position() - HEADER_BYTES;
    int code = frame.get(0);
    if (length < 0 || code < TYPES.indexOf(FrameType.PONG) || code >= TYPES.size()) {
      return;
    }
    FrameType type = TYPES.get(code);
    if (length == Integer.BYTES || (type != FrameType.EXIT && type != FrameType.INPUT_TAKEN)) {
      byte[] data = new byte[length];
      frame.get(HEADER_BYTES, data);
      frames.accept(new CommandFrame(type, frame.getInt(1), frame.getInt(5), data));
    }
  }
}
