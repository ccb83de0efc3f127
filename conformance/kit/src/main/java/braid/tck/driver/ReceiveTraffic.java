package braid.tck.driver;

import braid.tck.driver.FrameMix.Transfer;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Frames from the far end in a receive queue. Frames of others may take buffers at any time.
public final class ReceiveTraffic extends QueueTraffic {
  private static final int FLOWS = 32;

  /// A frame that comes later is still compared, but its header is not shown to the observer.
  private static final long TRANSLATION_NANOS = 100_000_000;

  private final Ends ends;
  private Consumer<Arrival> arrivalObserver = _ -> {};
  private final ArrayDeque<Transfer> expected = new ArrayDeque<>();
  private int missesBeforeSending;

  private ReceiveTraffic(Ends ends, int pair) {
    super(ends.near(), ends.near().rx(pair));
    this.ends = ends;
    layout = driver.setup.style().layouts().stream().findFirst().orElse(layout);
  }

  static ReceiveTraffic open(Subject subject, Setup setup, int pair) {
    Gateway gateway = Gateway.of(subject);
    if (gateway != null && setup.equals(Setup.SPLIT)) {
      // The gateway was first asked with this setup.
      gateway.requireNoFault();
    }
    Ends ends = join(subject, setup, far -> Ends.forReceiving(subject, setup, far));
    try {
      if (pair > 0) {
        chooseFlow(ends, pair);
      }
      return new ReceiveTraffic(ends, pair);
    } catch (RuntimeException e) {
      ends.close();
      throw e;
    }
  }

  /// A device steers a flow by its hash, or to the pair that has sent it.
  private static void chooseFlow(Ends ends, int pair) {
    ends.near().sendOn(pair);
    for (int flow = 0; flow < FLOWS; flow++) {
      ends.flow(flow);
      ends.open();
      if (ends.delivers(ends.inward(100)).pair() == pair) {
        return;
      }
    }
    throw new NotApplicable("the device steers none of " + FLOWS + " flows to this queue");
  }

  @Override
  public void offer() {
    send(nextFrame(ends, false));
  }

  /// Sends a frame of so many bytes to the driver.
  public void offer(int bytes) {
    send(Transfer.unchanged(ends.inward(bytes)));
  }

  private void send(Transfer frame) {
    expect(List.of(frame));
    ends.far().send(frame.packet());
  }

  private void expect(List<Transfer> frames) {
    expected.addAll(frames);
    missesBeforeSending = driver.channel().misses();
  }

  /// No rule makes a device keep a frame while it waits for a translation. A probe behind the frame
  /// shows whether it has, however slow the device is.
  @Override
  void discountUnannounced() {
    if (ring.index() > 0 && !queue().hasUsed() && driver.rx(0).queue().hasUsed()) {
      // The frame may be there, and then this queue owes no notification.
      reap();
    }
    if (expected.isEmpty()
        || driver.channel().misses() == missesBeforeSending
        || driver.waitedNanos() < TRANSLATION_NANOS
        || queue().hasUsed()) {
      return;
    }
    ends.flushInward().forEach(this::match);
    expected.clear();
  }

  private void match(Packet packet) {
    RuleViolation.unless(!expected.isEmpty(), "each frame once", packet);
    if (expected.getFirst().completes().test(packet)) {
      expected.remove();
    }
  }

  @Override
  public Ends ends() {
    return ends;
  }

  @Override
  public void burst(int count) {
    List<Transfer> frames = Stream.generate(() -> nextFrame(ends, false)).limit(count).toList();
    expect(frames);
    ends.far().sendTogether(frames.stream().map(Transfer::packet).toList());
    complete();
  }

  /// Shows each packet that arrives from now on to `check`.
  public void observeArrivals(Consumer<Arrival> check) {
    arrivalObserver = check;
  }

  @Override
  void submit() {
    // The buffers are there already.
  }

  @Override
  int pending() {
    return expected.size();
  }

  @Override
  boolean reap() {
    Arrival arrival = ends.poll(driver);
    if (arrival == null) {
      return false;
    }
    if (arrival.pair() != ring.index() / 2) {
      throw new NotApplicable("the device moved the flow to another queue");
    }
    Packet packet = arrival.packet();
    boolean unwritten =
        layout.fill() != 0
            && (packet.header()[0] == layout.fill() || packet.header()[1] == layout.fill());
    RuleViolation.unless(!unwritten, "a header whose flags and gso_type were written", packet);
    match(packet);
    arrivalObserver.accept(arrival);
    returned(arrival.parts().getFirst(), Packet.HEADER + packet.frame().length);
    return true;
  }

  /// Also uses up the buffers that have the old layout, except with an IOMMU, where frames for them
  /// may be dropped.
  @Override
  public void layout(BufferLayout next) {
    super.layout(BufferLayout.WHOLE);
    if (!driver.has(Bits.ACCESS_PLATFORM)) {
      exhaust();
    }
    super.layout(next);
    driver.receiveLayout(next);
    recover();
  }

  @Override
  public void fullRing() {
    exhaust();
    recover();
  }

  /// Has the device use all its buffers, and gives it no more until [#recover].
  public void exhaust() {
    driver.refills(false);
    while (queue().outstanding() > 0) {
      // A frame that needs several buffers would leave the last ones unused.
      offer(driver.has(Bits.MRG_RXBUF) ? 60 : frameBytes());
      driver.until(
          "a frame in one of the last " + queue().outstanding() + " buffers",
          () -> reap() || queue().outstanding() == 0);
    }
  }

  /// The device may have dropped the frames that are due, but those that it delivers must be whole.
  @Override
  public void recover() {
    long position = queue().base();
    driver.refills(true);
    driver.rings().stream()
        .filter(Ring::receives)
        .forEach(each -> driver.refill(each, NetDriver.RECEIVE_BUFFERS_MAX));
    for (Packet kept : ends.flushInward()) {
      RuleViolation.unless(
          expected.removeIf(frame -> Arrays.equals(frame.packet().frame(), kept.frame())),
          "a delayed frame once and unchanged, or not at all",
          kept);
    }
    expected.clear();
    if (ring.index() > 0 && queue().base() == position) {
      // A device may use the first queue until this one is ready, or has sent the flow again.
      driver.happensAfter(ends::open, () -> queue().base() != position);
    }
  }

  @Override
  public void close() {
    ends.close();
  }
}
