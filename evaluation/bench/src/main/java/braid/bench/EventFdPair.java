package braid.bench;

import braid.kernel.EventFd;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.HdrHistogram.Histogram;

/// Two threads that wake each other by eventfds, as a process: the least that a round trip between
/// a sleeping driver and a sleeping device can take.
///
/// Each line on its standard input asks for so many milliseconds; the answer is [RoundTrips#line].
final class EventFdPair {
  /// The threads, as the kernel shows them.
  static final String ANSWERER = "bench-answerer";

  static final String ASKER = "bench-asker";

  private static final int DIGITS = 3;
  private static final int NO_LIMIT = -1;

  private final EventFd question = EventFd.create();
  private final EventFd answer = EventFd.create();

  private EventFdPair() {}

  /// See the class.
  public static void main(String[] args) throws InterruptedException {
    EventFdPair pair = new EventFdPair();
    Thread answerer = new Thread(pair::answer, ANSWERER);
    answerer.setDaemon(true);
    answerer.start();
    Thread asker = new Thread(pair::ask, ASKER);
    asker.start();
    asker.join();
  }

  private void answer() {
    while (true) {
      question.await(NO_LIMIT);
      question.drain();
      answer.signal();
    }
  }

  private void ask() {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println("ready");
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(RoundTrips.line(measure(Long.parseLong(line) * 1_000_000)));
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private Histogram measure(long nanos) {
    Histogram times = new Histogram(DIGITS);
    long end = System.nanoTime() + nanos;
    for (long began = System.nanoTime(); began < end; ) {
      question.signal();
      answer.await(NO_LIMIT);
      answer.drain();
      long now = System.nanoTime();
      times.recordValue(now - began);
      began = now;
    }
    return times;
  }
}
