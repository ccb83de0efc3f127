package braid.tck.driver;

import braid.tck.report.Broken;
import braid.tck.report.LeftOut;
import braid.tck.report.Subject;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The device between two drivers: what one sends, the other receives. With a device that echoes,
/// both are the same one.
///
/// Frames of others, such as a bridge's or a host's, are passed over: what counts comes from the
/// other end's address.
public final class Ends implements AutoCloseable {
  private static final int PROBE = 64;
  private static final long AGAIN_NANOS = 50_000_000;

  private final NetDriver near;
  private final NetDriver far;
  private int seed;

  private Ends(NetDriver near, NetDriver far) {
    this.near = near;
    this.far = far;
  }

  /// Attaches both and waits until frames go through.
  ///
  /// @param setup of the near end; the far end asks for nothing but to take any frame
  /// @throws LeftOut when the subject has no far end
  public static Ends join(Subject subject, Setup setup) {
    return join(subject, setup, Setup.SPLIT);
  }

  /// As above, with a far end that can do more.
  public static Ends join(Subject subject, Setup setup, Setup farSetup) {
    if (subject.far() == null && !subject.echo()) {
      throw new LeftOut("no far end");
    }
    NetDriver near = NetDriver.attach(subject, subject.echo() ? both(setup, farSetup) : setup);
    NetDriver far;
    try {
      far = subject.echo() ? near : NetDriver.attach(subject.farEnd(), farSetup);
    } catch (RuntimeException e) {
      near.close();
      throw e;
    }
    Ends ends = new Ends(near, far);
    try {
      ends.open();
      return ends;
    } catch (RuntimeException e) {
      ends.close();
      throw e;
    }
  }

  /// The one driver of a device that echoes also needs the features that the far end would use.
  private static Setup both(Setup near, Setup far) {
    return near.must(far.must() & ~Setup.SPLIT.must()).may(far.may() & ~Setup.SPLIT.may());
  }

  /// Waits until frames go both ways.
  public void open() {
    open(near, far);
    open(far, near);
  }

  /// A device may need a moment before it passes frames on: probes until one comes, then takes the
  /// others.
  private void open(NetDriver from, NetDriver to) {
    long[] last = {0};
    int[] first = {seed + 1};
    int[] newest = {0};
    to.until(
        "the first frame from the other end",
        () -> {
          if (System.nanoTime() - last[0] > AGAIN_NANOS) {
            last[0] = System.nanoTime();
            from.send(Packet.of(TestFrames.plain(to.mac(), from.mac(), PROBE, ++seed)));
          }
          Arrival arrival = from(to, from);
          if (arrival != null) {
            newest[0] = java.nio.ByteBuffer.wrap(arrival.packet().frame()).getInt(14);
          }
          return newest[0] >= first[0];
        });
    from.sent();
    to.until(
        "the last probe from the other end",
        () -> {
          Arrival arrival = from(to, from);
          if (arrival != null) {
            newest[0] = java.nio.ByteBuffer.wrap(arrival.packet().frame()).getInt(14);
          }
          return newest[0] == seed;
        });
  }

  private static @Nullable Arrival from(NetDriver to, NetDriver from) {
    Arrival arrival = to.receive();
    while (arrival != null && arrival.packet().source() != from.mac()) {
      arrival = to.receive();
    }
    return arrival;
  }

  /// The driver that a test is about.
  public NetDriver near() {
    return near;
  }

  /// The other one.
  public NetDriver far() {
    return far;
  }

  /// A frame of the near end's to the far end.
  public byte[] outward(int bytes) {
    return TestFrames.plain(far.mac(), near.mac(), bytes, ++seed);
  }

  /// A frame of the far end's to the near end.
  public byte[] inward(int bytes) {
    return TestFrames.plain(near.mac(), far.mac(), bytes, ++seed);
  }

  /// Another number for a frame.
  public int seed() {
    return ++seed;
  }

  /// Waits for the next packet from the far end.
  public Arrival arrives() {
    return next(near, far, "a frame at the driver");
  }

  /// Waits for the next packet at the far end.
  public Packet leaves() {
    return next(far, near, "the frame at the far end").packet();
  }

  private static Arrival next(NetDriver to, NetDriver from, String what) {
    return to.await(what, () -> from(to, from));
  }

  /// Sends a frame to the driver and waits for it.
  public Arrival deliver(Packet packet) {
    far.send(packet);
    Arrival arrival = arrives();
    far.sent();
    return arrival;
  }

  /// The driver gets this frame unchanged.
  public Arrival delivers(byte[] frame) {
    Arrival arrival = deliver(Packet.of(frame));
    same(frame, arrival.packet().frame());
    return arrival;
  }

  /// What the driver has sent arrives unchanged.
  public void passes(byte[] frame) {
    same(frame, leaves().frame());
  }

  private static void same(byte[] sent, byte[] came) {
    if (!java.util.Arrays.equals(sent, came)) {
      throw new Broken("the frame changed: " + Hex.difference(sent, came));
    }
  }

  /// The driver gets nothing of these before a later frame of everybody's comes.
  ///
  /// @param marker sent afterwards; it has to come
  public void keepsOut(Packet packet, Packet marker, Predicate<Packet> unwanted) {
    far.send(packet);
    far.sent();
    far.send(marker);
    Packet came = arrives().packet();
    while (!java.util.Arrays.equals(came.frame(), marker.frame())) {
      Broken.unless(!unwanted.test(came), "that this frame is kept out", came);
      came = arrives().packet();
    }
    far.sent();
  }

  /// Frames go both ways.
  public void alive() {
    byte[] out = outward(200);
    near.send(Packet.of(out));
    passes(out);
    near.sent();
    delivers(inward(300));
  }

  @Override
  public void close() {
    near.close();
    if (far != near) {
      far.close();
    }
  }
}
