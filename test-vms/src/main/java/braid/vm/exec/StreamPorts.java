package braid.vm.exec;

import braid.vm.Agent;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.exec.GuestLauncher.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Carries a program's standard streams to and from a QEMU guest, byte for byte, over virtio-serial
/// ports. The guest needs only a shell, `dd` and `cat`. Thread safe.
///
/// Each program takes a pair of ports: one for input and output, and one for errors. A port cannot
/// signal the end of a stream. So input goes in chunks, each after a line with its length, and
/// ends with the length 0; output and errors end with a random marker.
public final class StreamPorts implements GuestLauncher.Transport {
  /// How many programs can run at once.
  private static final int PAIRS = 8;

  private static final int CHUNK_BYTES = 256 * 1024;
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(15);

  /// With a port's number, the file that shows that the port was opened since the guest's boot.
  private static final String OPENED = "/run/braid-stream";

  private static final String SILENT =
      "it has not answered for %d s, so it hangs, reboots or is paused. See its console."
          .formatted(PATIENCE.toSeconds());

  private final Path directory;
  private final String name;
  private final Queue<Integer> free = new ConcurrentLinkedQueue<>();

  /// @param name of the guest, unique in the testbed
  public StreamPorts(Testbed testbed, String name) {
    this.directory = testbed.directory();
    this.name = name;
    for (int pair = 0; pair < PAIRS; pair++) {
      free.add(pair);
    }
  }

  /// Returns the arguments that give QEMU's guest these ports.
  public String[] qemuArguments() {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("-device", "virtio-serial-pci,id=streams,max_ports=" + (2 * PAIRS + 1)));
    for (int port = 0; port < 2 * PAIRS; port++) {
      words.add("-chardev");
      words.add("socket,id=stream%d,path=%s,server=on,wait=off".formatted(port, socket(port)));
      words.add("-device");
      words.add(
          "virtserialport,bus=streams.0,chardev=stream%1$d,name=braid.stream.%1$d".formatted(port));
    }
    return words.toArray(String[]::new);
  }

  private Path socket(int port) {
    return directory.resolve(name + ".stream" + port);
  }

  @Override
  public int exec(Agent agent, String command, Runnable kill, Streams streams) throws IOException {
    Integer pair = free.poll();
    if (pair == null) {
      throw new IOException(PAIRS + " programs run there already. Wait until one has ended");
    }
    // A thread of its own sees the protocol through, so that the ports can be used again.
    FutureTask<Integer> run =
        background(
            new FutureTask<>(
                () -> {
                  try {
                    return converse(agent, pair, command, kill, streams);
                  } finally {
                    free.add(pair);
                  }
                }));
    try {
      return run.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause() == null ? "" : e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      // An interrupted thread would close the agent's channel by writing to it.
      kill.run();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private int converse(Agent agent, int pair, String command, Runnable kill, Streams streams)
      throws IOException, ExecutionException, InterruptedException {
    String marker = "@" + UUID.randomUUID();
    try (SocketChannel data = SocketChannel.open(UnixDomainSocketAddress.of(socket(2 * pair)));
        SocketChannel errors =
            SocketChannel.open(UnixDomainSocketAddress.of(socket(2 * pair + 1)))) {
      Agent.Call call = agent.start(script(2 * pair, 2 * pair + 1, command, marker));
      InputStream output = Channels.newInputStream(data);
      try {
        int _ =
            background(new FutureTask<>(output::read)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        throw new IOException(SILENT + " " + String.join("\n", call.output().tail(5)), e);
      }
      ChunkedInput input = new ChunkedInput(Channels.newOutputStream(data));
      Thread.ofPlatform().daemon().start(() -> input.copy(streams.in()));
      FutureTask<Boolean> errorsCopied =
          background(
              new FutureTask<>(
                  () -> copy(Channels.newInputStream(errors), marker, streams.err(), kill)));
      awaitWhileGuestRuns(
          background(new FutureTask<>(() -> copy(output, marker, streams.out(), kill))),
          agent,
          2 * pair);
      input.end();
      boolean _ = errorsCopied.get();
      return call.await(PATIENCE).status();
    }
  }

  /// A program may take any time. But QEMU keeps a port open when its guest hangs or reboots, and
  /// then the marker never comes.
  private static void awaitWhileGuestRuns(FutureTask<?> task, Agent agent, int port)
      throws IOException, ExecutionException, InterruptedException {
    while (true) {
      try {
        task.get(BETWEEN_CHECKS.toSeconds(), TimeUnit.SECONDS);
        return;
      } catch (TimeoutException _) {
        try {
          if (agent.run("test -e " + OPENED + port, PATIENCE).status() != 0) {
            throw new IOException("it has rebooted");
          }
        } catch (TestbedException e) {
          if (!task.isDone()) {
            throw new IOException(SILENT, e);
          }
        }
      }
    }
  }

  private static <T> FutureTask<T> background(FutureTask<T> task) {
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /// Reads up to the marker, also when `to` fails, and returns whether it did not.
  private static boolean copy(InputStream from, String marker, OutputStream to, Runnable kill)
      throws IOException {
    boolean[] open = {true};
    MarkedStream.copy(
        from,
        marker.getBytes(StandardCharsets.US_ASCII),
        bytes -> {
          try {
            if (open[0]) {
              to.write(bytes);
              to.flush();
            }
          } catch (IOException _) {
            open[0] = false;
            kill.run();
          }
        });
    return open[0];
  }

  /// The input of one program. It ends with its source or with the program, whichever is first.
  private static final class ChunkedInput {
    private final OutputStream port;
    private volatile boolean ended;

    ChunkedInput(OutputStream port) {
      this.port = port;
    }

    void copy(InputStream from) {
      byte[] bytes = new byte[CHUNK_BYTES];
      try {
        for (int length = from.read(bytes); length >= 0 && !ended; length = from.read(bytes)) {
          send(bytes, length);
        }
      } catch (IOException _) {
        // The program sees the end of its input.
      }
      end();
    }

    private synchronized void send(byte[] bytes, int length) throws IOException {
      if (!ended && length > 0) {
        port.write((length + "\n").getBytes(StandardCharsets.US_ASCII));
        port.write(bytes, 0, length);
      }
    }

    synchronized void end() {
      try {
        if (!ended) {
          ended = true;
          port.write(new byte[] {'0', '\n'});
        }
      } catch (IOException _) {
        // The guest has ended, which the reader of its output reports.
      }
    }
  }

  /// The first write waits until QEMU has accepted the connection; a read would end at once.
  private static String script(int dataPort, int errorPort, String command, String marker) {
    return """
      port() {
        until name=$(grep -lsx braid.stream.$1 /sys/class/virtio-ports/*/name); do sleep 0.1; done
        name=${name%%/name}
        echo /dev/${name##*/}
      }
      exec 3<>$(port %1$d) 4>$(port %2$d)
      : >%5$s%1$d
      printf . >&3
      result=$(mktemp)
      while read -r n && [ "$n" != 0 ]; do
        dd bs=$n count=1 iflag=fullblock
      done <&3 2>/dev/null | {
        { { %3$s; echo $? >$result; } | cat >&3; } 2>&1 | cat >&4
        printf %4$s >&3
        printf %4$s >&4
      }
      read -r status <$result
      rm $result
      exit $status
      """
        .formatted(dataPort, errorPort, command, marker, OPENED);
  }
}
