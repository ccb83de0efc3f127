package braid.tck.driver;

import braid.tck.driver.FrameMix.Transfer;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes a device use the buffers of one queue, so that one test serves every kind of queue.
///
/// Every frame that can be seen is compared whole. The subject's patience applies to each buffer,
/// so a slow device passes. Methods throw `RuleViolation` when the device fails. One thread.
public abstract sealed class QueueTraffic implements AutoCloseable
    permits TransmitTraffic, ReceiveTraffic, ControlTraffic {
  /// The longest burst of which a device must lose no frame while the receiver has room.
  public static final int BURST = 64;

  /// The far end, with room for a burst and for frames of others.
  private static final Setup FAR = Setup.SPLIT.size(2 * BURST);

  /// Gives a far socket as many pairs as the driver has, if it can have them. Some devices forward
  /// each queue only to the queue of the same number.
  static Ends join(Subject subject, Setup setup, Function<Setup, Ends> withFarSetup) {
    Setup far = FAR.may(setup.style().farMay());
    if (subject.far() != null && setup.pairs() > 1) {
      try {
        return withFarSetup.apply(far.pairs(setup.pairs()));
      } catch (NotApplicable _) {
        // If it is the near socket that lacks something, the next attempt says so.
      }
    }
    return withFarSetup.apply(far);
  }

  /// A buffer that came back.
  ///
  /// @param used what the device said of it
  /// @param offered its readable part when it was offered
  /// @param returned its readable part now
  /// @param writtenBytes what the device had to write
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Returned(Used used, byte[] offered, byte[] returned, int writtenBytes) {}

  final NetDriver driver;

  /// The readable parts of the buffers that the device has, by id.
  final Map<Integer, byte[]> offered = new HashMap<>();

  Ring ring;
  BufferLayout layout = BufferLayout.WHOLE;
  private Consumer<Returned> observer = _ -> {};
  private long completed;
  private int frames;
  private int buffers;
  private @Nullable FrameMix mix;

  QueueTraffic(NetDriver driver, Ring ring) {
    this.driver = driver;
    this.ring = ring;
  }

  /// Prepares work for one buffer. A buffer of the driver's is not published yet.
  public abstract void offer();

  /// Takes and checks the next used buffer, and returns whether there was one.
  abstract boolean reap();

  /// Buffers that the device has yet to use.
  int pending() {
    return offered.size();
  }

  /// Checks the frames that have reached the far end, and returns how many are still due.
  int inTransit() {
    return 0;
  }

  /// Stops waiting for work for which this queue owes no notification: the device has legally
  /// dropped it, or has used another queue.
  void discountUnannounced() {}

  /// Descriptors that a buffer takes in the ring.
  int entries() {
    return Math.max(layout.entries(0), driver.setup.style().entries(0));
  }

  /// By how much a buffer advances the position of the ring.
  public final int positionsPerBuffer() {
    return queue() instanceof PackedVirtqueue ? entries() : 1;
  }

  /// Waits until traffic flows again, after a time in which the device could drop frames.
  public void recover() {
    complete();
  }

  /// Spreads the buffers over descriptors in this way from now on.
  public void layout(BufferLayout next) {
    layout = next;
  }

  /// Has the device use every descriptor of the ring before the driver offers another.
  public void fullRing() {
    run(ring.queue().free() / entries());
  }

  /// Ends a test that has found no fault. The session must still be alive.
  ///
  /// @throws NotApplicable when the test has seen too little to pass
  public void conclude() {
    driver.answers();
  }

  /// Publishes what was offered, and notifies the device.
  void submit() {
    ring.queue().publish();
    driver.kick(ring);
  }

  /// A length for the next frame. Frames in several descriptors are long enough to reach them all.
  final int frameBytes() {
    frames++;
    return (layout.cuts().isEmpty() ? 60 : 1315) + frames * 37 % 200;
  }

  /// Sends these frames from now on, or with null plain ones again.
  public final void mix(@Nullable FrameMix next) {
    mix = next;
  }

  /// Makes the next frame, which leaves the driver or comes to it.
  final Transfer nextFrame(Ends ends, boolean outward) {
    if (mix != null) {
      return mix.frame(ends, outward, frames++);
    }
    return Transfer.unchanged(outward ? ends.outward(frameBytes()) : ends.inward(frameBytes()));
  }

  /// Returns both ends of the traffic, or null if its frames cannot be seen.
  public @Nullable Ends ends() {
    return null;
  }

  final void returned(Used used, int writtenBytes) {
    byte[] before = offered.remove(used.id());
    completed++;
    observer.accept(
        new Returned(
            used,
            before == null ? new byte[0] : before,
            driver.content(used, false),
            writtenBytes));
  }

  /// Shows each buffer that comes back from now on to `check`.
  public final void observe(Consumer<Returned> check) {
    observer = check;
  }

  /// Gives the device work for `count` buffers at once.
  public final void start(int count) {
    List<BufferLayout> layouts = driver.setup.style().layouts();
    for (int i = 0; i < count; i++) {
      layout = layouts.isEmpty() ? layout : layouts.get(buffers++ % layouts.size());
      offer();
    }
    submit();
  }

  /// Waits until all work is done.
  public final void complete() {
    awaitAll("a used buffer", this::reapAll);
  }

  /// Has the device use `count` buffers.
  public final void run(int count) {
    start(count);
    complete();
  }

  /// As [#run], but the device finds all frames at once, as its fast path for batches needs.
  public void burst(int count) {
    run(count);
  }

  /// Shows that the queue works, and how long the device takes, which [Session#settle] needs. The
  /// second buffer comes just after the device has looked, and so waits longest.
  public final void measure() {
    run(1);
    run(1);
  }

  /// As [#run], but looks at the ring only after a notification, as an interrupt handler does.
  public final void runNotified(int count) {
    ring.call().drain();
    rearm();
    start(count);
    awaitAll(
        "a notification of a used buffer",
        () -> {
          if (ring.call().drain() > 0) {
            rearm();
          }
        });
  }

  private void rearm() {
    long position;
    do {
      position = ring.queue().base();
      ring.queue().calls(true);
      reapAll();
    } while (ring.queue().base() != position);
  }

  /// Takes the buffers that are used by now.
  public final void reapAll() {
    while (reap()) {
      // Each is checked there.
    }
  }

  private void awaitAll(String what, Runnable look) {
    for (int left = pending() + inTransit(); left > 0; left = pending() + inTransit()) {
      int before = left;
      driver.until(
          pending() > 0 ? what : "a frame at the far end",
          () -> {
            look.run();
            discountUnannounced();
            return pending() + inTransit() < before;
          });
    }
  }

  /// With EVENT_IDX, asks for a notification when `count` more buffers are used.
  public final void callAfter(int count) {
    reapAll();
    ring.queue().callAfter(count, entries());
  }

  /// Stops the ring, and returns the position that the device reports.
  public final long stop() {
    long base = driver.stop(ring);
    driver.takeUsed();
    return base;
  }

  /// Starts the stopped ring again, and waits until traffic flows.
  public final void resume() {
    driver.resume(ring);
    recover();
  }

  /// As [#resume], but the device gets its kick only after it has used a buffer that was waiting, or
  /// has had the time to.
  ///
  /// @return whether it did not need the kick
  public final boolean resumeWithoutKick() {
    if (!ring.receives()) {
      offer();
      queue().publish();
    }
    ring.kick().drain();
    driver.tell(ring);
    driver.enableIfNeeded(ring);
    boolean used = driver.happensAfter(ring.receives() ? this::offer : () -> {}, queue()::hasUsed);
    ring.signal();
    recover();
    return used;
  }

  /// Replaces the stopped ring by one of `size` entries at another address.
  public final void remake(int size) {
    ring = driver.remake(ring, size);
  }

  /// Replaces the stopped ring by one at another address, whose position is `distance` buffers on.
  public final void remakeAt(int distance) {
    int position = queue().passed() + distance;
    remake(queue().size);
    queue().startAt(position);
  }

  /// Resets the device as a new driver in the guest does, and waits until traffic flows again.
  public final void reset() {
    int index = driver.rings().indexOf(ring);
    driver.rings().forEach(driver::stop);
    driver.status(0);
    driver.again();
    ring = driver.rings().get(index);
    awaitLink();
  }

  /// Waits until a device that was set up anew no longer drops frames.
  void awaitLink() {
    recover();
  }

  /// The session.
  public final NetDriver driver() {
    return driver;
  }

  /// The queue under test, with its eventfds.
  public final Ring ring() {
    return ring;
  }

  /// The queue under test.
  public final Virtqueue queue() {
    return ring.queue();
  }

  /// How far the traffic has come, as evidence.
  public final String position() {
    return "queue %d of size %d, at position 0x%x after %d buffers"
        .formatted(ring.index(), queue().size, queue().base(), completed);
  }

  @Override
  public void close() {
    driver.close();
  }
}
