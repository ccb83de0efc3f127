package braid.vm.exec;

import braid.vm.Deadline;
import braid.vm.exec.CommandFrame.FrameType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The connection to a guest's `vmexecd`. It gives each command its own frames, and notices when
/// the guest is lost. Two threads of its own do the reading and writing, so no caller blocks on a
/// guest that stands still, and no interrupt closes the connection. Thread safe.
final class GuestChannel {
  /// An emulated guest on a busy machine can be silent for many seconds.
  private static final int SILENT_SECONDS = 60;

  private static final int PAUSED_SECONDS = 20;

  /// The time in which the last lines of a console reach its log.
  private static final Duration LOG_DELAY = Duration.ofMillis(300);

  /// Opens one direction of the connection, and may block.
  interface Opener<T> {
    T open() throws IOException;
  }

  private final ConsoleLog console;
  private final Supplier<@Nullable String> pause;
  private final BlockingQueue<CommandFrame> outgoing = new LinkedBlockingQueue<>();
  private final Map<Integer, Exchange> exchanges = new ConcurrentHashMap<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicInteger framesRead = new AtomicInteger();
  private final Semaphore synced = new Semaphore(0);
  private volatile @Nullable String ended;

  /// Null before the guest's first frame, and during a reboot.
  private volatile @Nullable Integer epoch;

  private volatile String silence = "it has not finished its boot";

  /// @param pause says why the guest's processors stand still, or gives null if they do not
  GuestChannel(ConsoleLog console, Supplier<@Nullable String> pause) {
    this.console = console;
    this.pause = pause;
  }

  /// Starts the two threads, which end with the guest.
  ///
  /// @param burstBytes how much may be sent before the guest has confirmed that it has read it
  void connect(Opener<InputStream> fromGuest, Opener<OutputStream> toGuest, int burstBytes) {
    Thread writer =
        Thread.ofPlatform().daemon().name("to guest").start(() -> write(toGuest, burstBytes));
    Runnable reader =
        () -> {
          try (InputStream in = fromGuest.open()) {
            CommandFrame.readAll(in, this::take);
          } catch (IOException _) {
            // This is the guest's end too.
          }
          writer.interrupt();
          Deadline.pause(LOG_DELAY);
          String cause = panicOr("it has ended");
          ended = cause;
          failAll(cause);
        };
    Thread.ofPlatform().daemon().name("from guest").start(reader);
  }

  private void write(Opener<OutputStream> toGuest, int burstBytes) {
    try (OutputStream out = toGuest.open()) {
      for (int room = burstBytes; ; ) {
        byte[] bytes = outgoing.take().encode();
        for (int sent = 0; sent < bytes.length; ) {
          int length = Math.min(room, bytes.length - sent);
          out.write(bytes, sent, length);
          sent += length;
          room -= length;
          if (room == 0) {
            synced.drainPermits();
            out.write(CommandFrame.SYNC);
            synced.acquire();
            room = burstBytes;
          }
        }
      }
    } catch (IOException | InterruptedException _) {
      // The reader reports the guest's end.
    }
  }

  private synchronized void take(CommandFrame frame) {
    framesRead.incrementAndGet();
    Integer known = epoch;
    if (known == null || known != frame.epoch()) {
      if (frame.type() != FrameType.PONG) {
        return;
      }
      failAll("its vmexecd, which runs the commands, was killed");
      console.skip();
      synced.release();
      epoch = frame.epoch();
      silence = "it hangs";
      // Their pings may have been lost with the last boot.
      exchanges.values().forEach(Exchange::pingUnlessStarted);
    }
    if (frame.command() == CommandFrame.SYNC_NUMBER) {
      synced.release();
    }
    Exchange exchange = exchanges.get(frame.command());
    if (exchange != null) {
      exchange.inbox.add(frame);
    }
  }

  /// Fails the running commands, because the machine was reset.
  void noteReset() {
    Deadline.pause(LOG_DELAY);
    synchronized (this) {
      String cause = panicOr("it has rebooted");
      console.skip();
      epoch = null;
      silence = cause + ", and it has not finished its boot";
      failAll(cause);
    }
  }

  private String panicOr(String otherwise) {
    String panic = console.panic();
    return panic == null ? otherwise : "it has failed with '" + panic + "'";
  }

  private void failAll(String cause) {
    for (Exchange exchange : exchanges.values()) {
      if (exchange.started) {
        exchange.inbox.add(
            new CommandFrame(FrameType.REFUSED, 0, 0, cause.getBytes(StandardCharsets.UTF_8)));
      }
    }
  }

  /// Returns whether `vmexecd` has been heard since the guest's last reset.
  boolean isUp() {
    return epoch != null;
  }

  /// Begins the frames of one command.
  Exchange open() {
    Exchange exchange = new Exchange();
    exchanges.put(exchange.number, exchange);
    exchange.ping();
    return exchange;
  }

  /// The frames of one command. One thread receives them, and any may send.
  final class Exchange implements AutoCloseable {
    private final int number = numbers.incrementAndGet();
    private final BlockingQueue<CommandFrame> inbox = new LinkedBlockingQueue<>();
    private volatile boolean started;
    private volatile int startEpoch;

    /// Sends the request that starts the program, unless the guest has been reset since that pong.
    ///
    /// @return whether it was sent
    boolean start(CommandFrame pong, byte[] request) {
      synchronized (GuestChannel.this) {
        if (Integer.valueOf(pong.epoch()).equals(epoch)) {
          startEpoch = pong.epoch();
          started = true;
          send(FrameType.START, request);
        }
        return started;
      }
    }

    void send(FrameType type, byte[] data) {
      if (started && ended == null) {
        outgoing.add(new CommandFrame(type, startEpoch, number, data));
      }
    }

    private void pingUnlessStarted() {
      if (!started) {
        ping();
      }
    }

    /// A terminal would echo what comes before `vmexecd` has set its mode.
    private void ping() {
      if (isUp() && ended == null) {
        outgoing.add(new CommandFrame(FrameType.PING, 0, number, new byte[0]));
      }
    }

    /// Waits for the command's next frame, for as long as the guest answers pings. It counts
    /// seconds in place of reading a clock, so a suspension of this JVM is no silence of the guest.
    ///
    /// @throws IOException with the cause, if the guest is lost
    CommandFrame receive() throws IOException, InterruptedException {
      for (int silent = 0, paused = 0; ; ) {
        int before = framesRead.get();
        CommandFrame frame = inbox.poll(1, TimeUnit.SECONDS);
        if (frame != null && frame.type() == FrameType.REFUSED) {
          throw new IOException(new String(frame.data(), StandardCharsets.UTF_8));
        } else if (frame != null) {
          return frame;
        } else if (ended != null) {
          throw new IOException(ended);
        }
        silent = framesRead.get() == before ? silent + 1 : 0;
        paused = silent > 0 && pause.get() != null ? paused + 1 : 0;
        checkSilence(silent, paused);
        if (outgoing.isEmpty() && (silent > 0 || !started)) {
          ping();
        }
      }
    }

    private void checkSilence(int silent, int paused) throws IOException {
      String panic = silent > 2 ? panicOr("") : "";
      if (!panic.isEmpty()) {
        throw new IOException(panic);
      }
      if (silent >= SILENT_SECONDS || paused >= PAUSED_SECONDS) {
        String reason = pause.get();
        throw new IOException(
            "%s, so it has not answered for %d s"
                .formatted(reason == null ? silence : reason, silent));
      }
    }

    /// Later frames of this command are dropped.
    @Override
    public void close() {
      exchanges.remove(number);
    }
  }
}
