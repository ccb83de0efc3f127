package braid.vm.exec;

import braid.vm.exec.CommandFrame.FrameType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;

/// One run of a program in a guest. One thread at a time starts, awaits and closes it; any thread
/// may signal or cancel it.
final class GuestProgram implements AutoCloseable {
  private static final byte[] NOTHING = {};

  private final GuestChannel.Exchange exchange;
  private final OutputStream out;
  private final OutputStream err;
  private final Semaphore inputWindow = new Semaphore(CommandFrame.WINDOW_BYTES);
  private volatile boolean over;

  /// If `out` and `err` are one stream, it gets the bytes in the order in which they were written.
  GuestProgram(GuestChannel channel, OutputStream out, OutputStream err) {
    this.exchange = channel.open();
    this.out = out;
    this.err = err;
  }

  /// Starts the program once the guest has answered a ping. A request that waited in the port of a
  /// silent guest could not be taken back, and would run after its caller had given up.
  ///
  /// @throws IOException with the cause; the program has not started then, and never will
  void start(List<String> command, InputStream in) throws IOException, InterruptedException {
    byte[] request = request(command);
    CommandFrame pong;
    do {
      pong = exchange.receive();
      // This fails if the output leads to a client that has gone meanwhile.
      out.flush();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    } while (!exchange.start(pong, request));
    Thread.ofPlatform().daemon().name("input").start(() -> sendInput(in));
  }

  @SuppressWarnings("ReferenceEquality")
  private byte[] request(List<String> command) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write(out == err ? 1 : 0);
    for (String word : command) {
      if (word.indexOf(0) >= 0) {
        throw new IOException("an argument has a zero byte");
      }
      request.writeBytes(word.getBytes(StandardCharsets.UTF_8));
      request.write(0);
    }
    if (request.size() > CommandFrame.START_BYTES) {
      throw new IOException("the arguments have more than 1 MiB");
    }
    return request.toByteArray();
  }

  private void sendInput(InputStream in) {
    byte[] bytes = new byte[CommandFrame.CHUNK_BYTES];
    try {
      for (int length; !over && (length = in.read(bytes)) >= 0; ) {
        inputWindow.acquireUninterruptibly(length);
        if (length > 0) {
          exchange.send(FrameType.INPUT, Arrays.copyOf(bytes, length));
        }
      }
    } catch (IOException _) {
      // The program sees the end of its input.
    } finally {
      exchange.send(FrameType.INPUT, NOTHING);
    }
  }

  /// Passes the output on, and returns the exit status. The program is cancelled if nobody takes
  /// its output.
  ///
  /// @throws IOException with the cause, if the guest is lost
  int await() throws IOException, InterruptedException {
    while (true) {
      CommandFrame frame = exchange.receive();
      switch (frame.type()) {
        case OUTPUT -> pass(frame.data(), out);
        case ERRORS -> pass(frame.data(), err);
        case INPUT_TAKEN ->
            inputWindow.release(Math.clamp(frame.number(), 0, CommandFrame.WINDOW_BYTES));
        case EXIT -> {
          over = true;
          return frame.number();
        }
        default -> {
          // A pong shows only that the guest runs.
        }
      }
    }
  }

  private void pass(byte[] bytes, OutputStream to) {
    try {
      to.write(bytes);
      to.flush();
    } catch (IOException _) {
      cancel();
    }
    exchange.send(FrameType.OUTPUT_TAKEN, CommandFrame.dataOf(bytes.length));
  }

  void signal(int number) {
    exchange.send(FrameType.SIGNAL, CommandFrame.dataOf(number));
  }

  /// Sends SIGTERM to the program and all that it has started, and SIGKILL two seconds later.
  void cancel() {
    if (!over) {
      exchange.send(FrameType.CANCEL, NOTHING);
    }
  }

  /// Cancels the program unless it has ended, and does not wait.
  @Override
  public void close() {
    cancel();
    over = true;
    inputWindow.release(CommandFrame.CHUNK_BYTES);
    exchange.close();
  }
}
