package braid.vm.interactive;

import braid.vm.Deadline;
import braid.vm.TestbedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// The answer to a request on the [SessionSocket]: records of output and errors, and then one with
/// the exit status or a failure. A record has one byte for its kind, four for its length, and its
/// bytes. Thread safe.
final class SessionAnswer implements AutoCloseable {
  private static final byte OUTPUT = 1;
  private static final byte ERRORS = 2;
  private static final byte STATUS = 3;
  private static final byte FAILURE = 4;

  /// The exit status of a program that SIGPIPE has ended.
  private static final int BROKEN_PIPE = 141;

  private final OutputStream client;
  private volatile boolean closed;

  SessionAnswer(OutputStream client) {
    this.client = client;
  }

  OutputStream output() {
    return stream(OUTPUT);
  }

  OutputStream errors() {
    return stream(ERRORS);
  }

  private OutputStream stream(byte kind) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        send(kind, ByteBuffer.wrap(bytes, offset, length));
      }

      // This fails if the client has gone.
      @Override
      public void flush() throws IOException {
        send(kind, ByteBuffer.allocate(0));
      }
    };
  }

  void end(int status) throws IOException {
    send(STATUS, ByteBuffer.allocate(Integer.BYTES).putInt(0, status));
  }

  void fail(String message) throws IOException {
    send(FAILURE, StandardCharsets.UTF_8.encode(message));
  }

  private synchronized void send(byte kind, ByteBuffer bytes) throws IOException {
    int length = bytes.remaining();
    client.write(ByteBuffer.allocate(5 + length).put(kind).putInt(length).put(bytes).array());
  }

  /// Only a write shows that a client has gone whose input had ended, so this sends empty records.
  void interruptWhenClientGoes(Thread worker) {
    Runnable probe =
        () -> {
          try {
            for (; !closed; Deadline.pause(Duration.ofMillis(100))) {
              send(OUTPUT, ByteBuffer.allocate(0));
            }
          } catch (IOException _) {
            worker.interrupt();
          }
        };
    Thread.ofPlatform().daemon().start(probe);
  }

  @Override
  public void close() {
    closed = true;
  }

  /// Reads an answer on the client's side, and returns its exit status.
  ///
  /// @throws TestbedException with the message of a failure
  static int read(InputStream server, PrintStream out, PrintStream err) throws IOException {
    DataInputStream in = new DataInputStream(server);
    while (true) {
      byte kind = in.readByte();
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      if (kind == STATUS) {
        return ByteBuffer.wrap(bytes).getInt();
      }
      if (kind == FAILURE) {
        throw new TestbedException(new String(bytes, StandardCharsets.UTF_8));
      }
      PrintStream to = kind == ERRORS ? err : out;
      to.writeBytes(bytes);
      if (to.checkError()) {
        return BROKEN_PIPE;
      }
    }
  }
}
