package braid.tck.driver;

import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.FlowFrames;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Exchanges datagrams or one stream with the echo server behind a gateway, and judges each frame
/// that comes back. Frames of other flows are passed over. One thread.
public final class EchoFlow {
  private static final int FRAME_MAX = 1514;
  private static final byte[] NO_DATA = {};

  /// A gateway need not pass anything on, so the first answer gets only this part of the patience.
  private static final int FIRST_ANSWER_DIVISOR = 5;

  /// The sequence number of the first byte, so that the numbers wrap within the stream.
  private static final int FIRST = -10_000;

  /// A part of the stream, which must have come back before the next is sent.
  ///
  /// @param window    what the guest announces, which never shrinks
  /// @param overtaken whether the last segment is also sent ahead of the others
  private record Round(int bytes, int window, boolean overtaken) {}

  private static final List<Round> ROUNDS =
      List.of(
          new Round(2, 1, false),
          new Round(3000, 1000, false),
          new Round(1, 0xffff, false),
          new Round(5 * FlowFrames.MSS, 0xffff, false),
          new Round(3001, 0xffff, true),
          new Round(333, 0xffff, false));

  private final NetDriver driver;
  private final FlowFrames frames;
  private final byte[] stream = FlowFrames.data(ROUNDS.stream().mapToInt(Round::bytes).sum());
  private boolean merged;

  /// The sequence number of the server's first byte.
  private int serversFirst;

  /// How much of the stream has been sent, and has come back without a gap. A FIN counts as a byte.
  private int sent;

  private int received;
  private int window = ROUNDS.getFirst().window();

  /// A frame of the flow with its data.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Answer(byte[] frame, byte[] data) {}

  /// @param driver has started, and stays its owner's
  public EchoFlow(NetDriver driver, FlowFrames frames) {
    this.driver = driver;
    this.frames = frames;
  }

  /// Whether a frame has come in several buffers.
  public boolean merged() {
    return merged;
  }

  private @Nullable Answer next() {
    for (Arrival arrival = driver.receive(); arrival != null; arrival = driver.receive()) {
      Packet packet = arrival.packet();
      if (frames.isAnswer(packet.frame())) {
        for (Used part : arrival.parts().subList(0, arrival.parts().size() - 1)) {
          RuleViolation.unless(
              part.written() == driver.setup.buffer(), "a full buffer before the last", part);
          merged = true;
        }
        Answer answer = new Answer(packet.frame(), frames.dataOf(packet));
        checkOffloads(packet);
        return answer;
      }
    }
    return null;
  }

  /// Whether the flags were negotiated is left to the tests of a gateway's own answers, so that a
  /// known fault there hides none in the data.
  private void checkOffloads(Packet packet) {
    RuleViolation.unless(packet.gsoType() == 0, "a gso_type of 0", packet);
    if ((packet.flags() & Packet.NEEDS_CSUM) != 0) {
      byte[] whole = packet.frame().clone();
      TestFrames.complete(whole);
      LargeFrame.sameOrPrepared(whole, packet, driver.has(Bits.GUEST_CSUM));
    } else if ((packet.flags() & Packet.DATA_VALID) == 0) {
      RuleViolation.unless(frames.isSummed(packet.frame()), "a right checksum", packet);
    }
  }

  private Answer firstAnswer(Packet request) {
    long limit =
        TimeUnit.MILLISECONDS.toNanos(driver.subject.patienceMillis()) / FIRST_ANSWER_DIVISOR;
    driver.send(request);
    return driver.await(
        "the server's first answer",
        () -> {
          boolean late = driver.waitedNanos() > limit;
          Answer answer = next();
          if (answer == null && late) {
            driver.answers();
            throw new NotApplicable("the gateway passes nothing on to the kit's server");
          }
          return answer;
        });
  }

  /// Sends datagrams singly and then together. Some end at the end of a buffer, or just behind it.
  ///
  /// @throws NotApplicable if the first is not answered
  public void exchangeDatagrams() {
    byte[] first = FlowFrames.data(32);
    same(first, firstAnswer(frames.datagram(first)).data, "the first datagram");
    int most = FRAME_MAX - frames.datagramHeaders();
    int buffer = driver.setup.buffer();
    int filling = buffer - Packet.HEADER - frames.datagramHeaders();
    List<byte[]> all =
        IntStream.of(1, filling - 1, filling, filling + 1, filling + buffer, 1001, most)
            .filter(bytes -> bytes <= most)
            .mapToObj(FlowFrames::data)
            .toList();
    all.forEach(data -> exchange(List.of(data)));
    exchange(all);
    driver.settle();
    RuleViolation.unless(next() == null, "each datagram once", "one more");
  }

  private void exchange(List<byte[]> datagrams) {
    driver.sendTogether(datagrams.stream().map(frames::datagram).toList());
    for (byte[] data : datagrams) {
      String what = "the echo of a datagram of " + data.length + " bytes";
      same(data, driver.await(what, this::next).data, what);
    }
  }

  private static void same(byte[] wanted, byte[] came, String what) {
    if (!Arrays.equals(wanted, came)) {
      throw new RuleViolation("the data changed in " + what + ": " + Hex.difference(wanted, came));
    }
  }

  /// Opens a connection, has the stream returned, and closes it. Both sides may repeat segments.
  ///
  /// @throws NotApplicable if the gateway does not open it or does not close it
  public void exchangeStream() {
    Answer opening = firstAnswer(frames.segment(FlowFrames.SYN, FIRST - 1, 0, window, NO_DATA));
    if (!frames.has(opening.frame, FlowFrames.SYN)) {
      throw new NotApplicable("the gateway refuses a connection to the kit's server");
    }
    serversFirst = frames.sequence(opening.frame) + 1;
    send(0, 0, NO_DATA);
    ROUNDS.forEach(this::exchange);
    sent++;
    boolean closed =
        driver.happensAfter(() -> send(FlowFrames.FIN, stream.length, NO_DATA), this::isAllBack);
    driver.sent();
    driver.answers();
    if (!closed) {
      throw new NotApplicable("the gateway does not pass the end of a stream on");
    }
  }

  private void exchange(Round round) {
    int start = sent;
    sent += round.bytes;
    window = round.window;
    if (round.overtaken) {
      sendFrom(sent - round.bytes % FlowFrames.MSS);
      driver.sent();
    }
    // The repetitions also make up for what did not fit into the gateway's window.
    if (!driver.happensAfter(() -> sendFrom(start), this::isAllBack)) {
      driver.answers();
      throw new RuleViolation(
          "waited in vain for bytes %d to %d of the stream, with a window of %d"
              .formatted(received, sent - 1, window));
    }
  }

  private void sendFrom(int start) {
    for (int at = start; at < sent; at += FlowFrames.MSS) {
      send(0, at, Arrays.copyOfRange(stream, at, Math.min(sent, at + FlowFrames.MSS)));
    }
  }

  private void send(int flags, int at, byte[] data) {
    driver.send(
        frames.segment(FlowFrames.ACK | flags, FIRST + at, serversFirst + received, window, data));
  }

  /// Takes the segments that have come, and acknowledges what is new.
  private boolean isAllBack() {
    int before = received;
    for (Answer answer = next(); answer != null; answer = next()) {
      take(answer);
    }
    if (received > before) {
      send(0, sent, NO_DATA);
    }
    return received >= sent;
  }

  private void take(Answer segment) {
    if (frames.has(segment.frame, FlowFrames.RST)) {
      RuleViolation.unless(
          received >= stream.length, "the whole stream", "a reset after " + received + " bytes");
      received = sent;
      return;
    }
    int at = frames.sequence(segment.frame) - serversFirst;
    int end = at + segment.data.length;
    if (segment.data.length > 0) {
      String what = "bytes %d to %d of the stream".formatted(at, end - 1);
      RuleViolation.unless(
          at >= 0 && at < end && end <= Math.min(sent, stream.length), "only what was sent", what);
      same(Arrays.copyOfRange(stream, at, end), segment.data, what);
    }
    if (frames.has(segment.frame, FlowFrames.FIN)) {
      RuleViolation.unless(
          end == stream.length, "the whole stream", "its end after " + end + " bytes");
      end++;
    }
    if (at <= received && end > received) {
      received = end;
    }
  }
}
