package braid.tck.driver;

import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The device between a driver and a far end: what one sends, the other receives. With a device
/// that echoes, both are the same driver.
///
/// Frames of others, such as a bridge's or a host's, are passed over: what counts comes from the
/// other end's address.
public final class Ends implements AutoCloseable {
  private static final int PROBE = 64;
  private static final int PROBES_BEFORE_LEARNING = 6;
  private static final long AGAIN_NANOS = 5_000_000;
  private static final int UDP_HEADERS = TestFrames.TRANSPORT + 8;

  /// Numbers the probes of all sessions, because a device may still hold those of the last one.
  private static final AtomicInteger PROBES = new AtomicInteger();

  private final NetDriver near;
  private final TrafficEndpoint far;
  private int seed;
  private int flow = -1;

  /// How long the device took from its start to its first frame.
  private long startNanos;

  /// What went through a ring that had never been enabled.
  private @Nullable Packet premature;

  private Ends(NetDriver near, TrafficEndpoint far) {
    this.near = near;
    this.far = far;
  }

  /// Attaches both and waits until frames go through.
  ///
  /// @param setup of the near end; the far end asks for nothing but to take any frame
  /// @throws NotApplicable when the subject has no far end
  public static Ends join(Subject subject, Setup setup) {
    return join(subject, setup, Setup.SPLIT);
  }

  /// As above, with a far end that can do more.
  public static Ends join(Subject subject, Setup setup, Setup farSetup) {
    return attach(subject, setup, farSetup, Ends::open);
  }

  /// As [#join], but waits only until the driver's frames reach the far end.
  public static Ends forSending(Subject subject, Setup setup, Setup farSetup) {
    return attach(subject, setup, farSetup, Ends::flushOutward);
  }

  /// As [#join], but waits only until the far end's frames reach the driver.
  public static Ends forReceiving(Subject subject, Setup setup, Setup farSetup) {
    return attach(subject, setup, farSetup, Ends::flushInward);
  }

  private static Ends attach(Subject subject, Setup setup, Setup farSetup, Consumer<Ends> await) {
    require(subject);
    boolean disabled = setup.style().start() == DriverStyle.Start.DISABLED;
    long startNanos = 0;
    if (disabled) {
      // This session also leaves enabled rings behind, which the next must not inherit.
      try (Ends earlier = attach(subject, setup.style(setup.style().enabled()), farSetup, await)) {
        startNanos = earlier.startNanos;
      }
    }
    Gateway gateway = Gateway.of(subject);
    NetDriver near = NetDriver.attach(subject, echoes(subject) ? both(setup, farSetup) : setup);
    TrafficEndpoint far;
    try {
      String tap = subject.farTap();
      if (gateway != null) {
        // A gateway that has started again must not have to ask for the guest's address.
        near.send(Packet.of(gateway.frames().arpRequest()));
        far = new GatewayEndpoint(near, gateway.frames());
      } else if (tap != null) {
        far = TapEndpoint.open(tap, near);
      } else {
        far = subject.echo() ? near : NetDriver.attach(subject.farEnd(), farSetup);
      }
    } catch (RuntimeException e) {
      near.close();
      throw e;
    }
    Ends ends = new Ends(near, far);
    try {
      if (disabled) {
        ends.enableLate(startNanos);
      }
      await.accept(ends);
      ends.startNanos = near.forgetReactions();
      return ends;
    } catch (RuntimeException e) {
      ends.close();
      throw e;
    }
  }

  /// Sends frames towards the ring that is not enabled yet, and then enables it.
  private void enableLate(long reactionNanos) {
    boolean inward = near.firstPairsRing().receives();
    TrafficEndpoint from = inward ? far : near;
    TrafficEndpoint to = inward ? near : far;
    near.expectReaction(reactionNanos);
    for (int i = 0; i < 2 && premature == null; i++) {
      byte[] frame = frame(to, from, PROBE, PROBES.decrementAndGet());
      from.send(Packet.of(frame));
      near.settle();
      // A device may still deliver frames of the last session to the far end.
      for (int left = NetDriver.RECEIVE_BUFFERS_MAX; left > 0 && premature == null; left--) {
        Arrival came = poll(to);
        if (came == null) {
          break;
        }
        premature = inward || Arrays.equals(frame, came.packet().frame()) ? came.packet() : null;
      }
    }
    near.enable(near.firstPairsRing(), true);
    near.firstPairsRing().signal();
    if (far instanceof GatewayEndpoint gateway) {
      near.send(Packet.of(gateway.frames().arpRequest()));
    }
  }

  /// Returns a frame that went through a ring before it was first enabled, or null.
  public @Nullable Packet premature() {
    return premature;
  }

  /// Whether the frames that pass through the subject can be seen.
  public static boolean possible(Subject subject) {
    Gateway gateway = Gateway.of(subject);
    return gateway != null
        ? gateway.obstacle().isEmpty()
        : subject.echo() || subject.far() != null || subject.farTap() != null;
  }

  /// Skips a test unless it is [#possible].
  ///
  /// @throws NotApplicable with the reason
  public static void require(Subject subject) {
    Gateway gateway = Gateway.of(subject);
    if (!possible(subject)) {
      throw new NotApplicable(
          gateway == null
              ? "no far end (--far, --far-tap, --echo or --gateway)"
              : gateway.obstacle());
    }
  }

  /// Whether the driver has to send the frames that it receives, as with an echo or a gateway.
  public static boolean echoes(Subject subject) {
    return subject.echo() || Gateway.of(subject) != null;
  }

  /// The one driver of a device that echoes also needs the features that the far end would use.
  private static Setup both(Setup near, Setup far) {
    return near.must(far.must() & ~Setup.SPLIT.must()).may(far.may() & ~Setup.SPLIT.may());
  }

  /// Waits until frames go both ways.
  public void open() {
    flushOutward();
    flushInward();
  }

  /// Waits until the driver's frames reach the far end again.
  public void flushOutward() {
    probe(near, far, _ -> {});
  }

  /// Waits until frames reach the driver again.
  ///
  /// @return the frames of the far end that the device had kept until then
  public List<Packet> flushInward() {
    List<Packet> kept = new ArrayList<>();
    probe(far, near, kept::add);
    return kept;
  }

  /// A device may drop frames until it is ready, so this sends probes at growing intervals until
  /// the latest has arrived. Nothing is on its way after that.
  private void probe(TrafficEndpoint from, TrafficEndpoint to, Consumer<Packet> others) {
    List<byte[]> probes = new ArrayList<>();
    long[] due = {System.nanoTime()};
    List<Packet> unknown = new ArrayList<>();
    BooleanSupplier arrived =
        () -> {
          // A pause after each frame of a full ring would use up the patience on a busy machine.
          int earlier = 0;
          for (Arrival next = poll(to); next != null; next = poll(to)) {
            byte[] frame = next.packet().frame();
            if (probes.stream().noneMatch(probe -> Arrays.equals(probe, frame))) {
              unknown.clear();
              unknown.add(next.packet());
              others.accept(next.packet());
              if (++earlier == NetDriver.RECEIVE_BUFFERS_MAX) {
                return false;
              }
            } else if (Arrays.equals(probes.getLast(), frame)) {
              return true;
            }
          }
          if (earlier == 0 && System.nanoTime() - due[0] >= 0) {
            probes.add(frame(to, from, PROBE, PROBES.decrementAndGet()));
            from.send(Packet.of(probes.getLast()));
            due[0] = System.nanoTime() + (AGAIN_NANOS << probes.size());
            if (probes.size() == PROBES_BEFORE_LEARNING
                && !to.equals(from)
                && !(far instanceof GatewayEndpoint)) {
              // A switch that does not flood has to learn the receiver's address first.
              to.send(Packet.of(TestFrames.plain(to.mac(), to.mac(), PROBE, 0)));
            }
          }
          return false;
        };
    try {
      near.until(
          "a frame of " + PROBE + " bytes at the " + (to.equals(near) ? "driver" : "far end"),
          arrived);
    } catch (RuleViolation e) {
      throw unknown.isEmpty()
          ? e
          : new RuleViolation(e.getMessage() + "; came: " + unknown.getLast());
    }
    from.sent();
  }

  /// Takes the next packet that `to` has got from the other end, or returns null.
  @Nullable Arrival poll(TrafficEndpoint to) {
    boolean alone = far.equals(near) || far instanceof GatewayEndpoint;
    long sender = alone || to.equals(far) ? near.mac() : far.mac();
    // The limit lets a wait end although the device floods its driver.
    for (int i = 0; i < NetDriver.RECEIVE_BUFFERS_MAX; i++) {
      Arrival arrival = (alone ? far : to).receive();
      if (arrival == null
          || (arrival.packet().source() == sender
              && (alone || arrival.packet().destination() != sender))) {
        return arrival;
      }
    }
    return null;
  }

  /// Makes all further frames UDP datagrams of one flow, which a device keeps on one queue.
  void flow(int number) {
    flow = number;
  }

  private byte[] frame(TrafficEndpoint to, TrafficEndpoint from, int bytes, int number) {
    if (flow < 0 && far instanceof GatewayEndpoint gateway) {
      return gateway.frames().ping(bytes, number);
    }
    return flow < 0
        ? TestFrames.plain(to.mac(), from.mac(), bytes, number)
        : TestFrames.udp(to.mac(), from.mac(), bytes - UDP_HEADERS, number, flow);
  }

  /// The driver that a test is about.
  public NetDriver near() {
    return near;
  }

  /// The other one.
  public TrafficEndpoint far() {
    return far;
  }

  /// A frame of the near end's to the far end.
  public byte[] outward(int bytes) {
    return frame(far, near, bytes, ++seed);
  }

  /// A frame of the far end's to the near end.
  public byte[] inward(int bytes) {
    return frame(near, far, bytes, ++seed);
  }

  /// Another number for a frame.
  public int seed() {
    return ++seed;
  }

  /// Waits for the next packet from the far end.
  public Arrival arrives() {
    return near.await("a frame at the driver", () -> poll(near));
  }

  /// Waits for the next packet at the far end.
  public Packet leaves() {
    return near.await("the frame at the far end", () -> poll(far)).packet();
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

  /// Compares two frames.
  ///
  /// @throws RuleViolation when they differ
  public static void same(byte[] sent, byte[] came) {
    if (!Arrays.equals(sent, came)) {
      throw new RuleViolation("the frame changed: " + Hex.difference(sent, came));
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
    while (!Arrays.equals(came.frame(), marker.frame())) {
      RuleViolation.unless(!unwanted.test(came), "that this frame is kept out", came);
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
    if (!far.equals(near)) {
      far.close();
    }
  }
}
