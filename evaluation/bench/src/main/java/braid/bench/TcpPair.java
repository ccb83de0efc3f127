package braid.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import org.HdrHistogram.Histogram;

/// Two threads that send each other 64 bytes over a plain TCP connection on loopback, as a process:
/// what the kernel needs for a round trip between two nodes, without TLS and without a protocol.
///
/// Each line on its standard input, `MILLIS POLL`, asks for a measurement; with POLL 1 both threads
/// ask the kernel again and again instead of waiting. The answer is [RoundTrips#line].
final class TcpPair {
  private static final int BYTES = 64;
  private static final int DIGITS = 3;

  private final SocketChannel asker;
  private final SocketChannel answerer;
  private volatile boolean polls;

  private TcpPair() throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      asker = SocketChannel.open(listener.getLocalAddress());
      answerer = listener.accept();
    }
    for (SocketChannel end : new SocketChannel[] {asker, answerer}) {
      end.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }
  }

  /// See the class.
  public static void main(String[] args) throws IOException {
    TcpPair pair = new TcpPair();
    Thread answers = new Thread(pair::answer, "bench-answerer");
    answers.setDaemon(true);
    answers.start();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println("ready");
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ", -1);
      pair.polls = words[1].equals("1");
      String times = RoundTrips.line(pair.measure(Long.parseLong(words[0]) * 1_000_000));
      pair.polls = false;
      pair.measure(1); // the last one that polls sees it
      System.out.println(times);
    }
  }

  private void answer() {
    ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES);
    try {
      while (true) {
        read(answerer, bytes);
        answerer.write(bytes.flip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(SocketChannel from, ByteBuffer into) throws IOException {
    if (from.isBlocking() == polls) {
      from.configureBlocking(!polls);
    }
    into.clear();
    while (into.hasRemaining()) {
      if (from.read(into) < 0) {
        throw new IOException("the other end has closed");
      }
    }
  }

  private Histogram measure(long nanos) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES);
    Histogram times = new Histogram(DIGITS);
    long end = System.nanoTime() + nanos;
    for (long began = System.nanoTime(); began < end; ) {
      asker.write(bytes.clear());
      read(asker, bytes);
      long now = System.nanoTime();
      times.recordValue(now - began);
      began = now;
    }
    return times;
  }
}
