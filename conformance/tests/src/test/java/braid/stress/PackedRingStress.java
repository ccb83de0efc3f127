package braid.stress;

import braid.virtio.ring.RingFormat;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressMeta;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/// Driver and device half of a packed ring on two threads: the tests of [SplitRingStress], written
/// out again because jcstress looks for actors only in the class itself.
public class PackedRingStress {
  /// A buffer goes to the device.
  @JCStressTest
  @JCStressMeta(BufferSeen.class)
  @State
  public static class Offered extends RingPair {
    /// Made by jcstress.
    public Offered() {
      super(RingFormat.PACKED, true, false);
    }

    @Actor
    public void driver() {
      offer();
    }

    @Actor
    public void device(III_Result seen) {
      take(seen);
    }
  }

  /// A buffer comes back.
  @JCStressTest
  @JCStressMeta(BufferSeen.class)
  @State
  public static class Used extends RingPair {
    /// Made by jcstress.
    public Used() {
      super(RingFormat.PACKED, true, true);
    }

    @Actor
    public void device() {
      giveBack();
    }

    @Actor
    public void driver(III_Result seen) {
      poll(seen);
    }
  }

  /// The device sleeps without EVENT_IDX.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class Kick extends RingPair {
    /// Made by jcstress.
    public Kick() {
      super(RingFormat.PACKED, false, false);
    }

    @Actor
    public void driver(ZZ_Result result) {
      offer();
      result.r1 = kicks();
    }

    @Actor
    public void device(ZZ_Result result) {
      result.r2 = deviceStays();
    }
  }

  /// The device sleeps with EVENT_IDX.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class KickAtEvent extends RingPair {
    /// Made by jcstress.
    public KickAtEvent() {
      super(RingFormat.PACKED, true, false);
    }

    @Actor
    public void driver(ZZ_Result result) {
      offer();
      result.r1 = kicks();
    }

    @Actor
    public void device(ZZ_Result result) {
      result.r2 = deviceStays();
    }
  }

  /// The driver sleeps without EVENT_IDX.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class Call extends RingPair {
    /// Made by jcstress.
    public Call() {
      super(RingFormat.PACKED, false, true);
    }

    @Actor
    public void device(ZZ_Result result) {
      giveBack();
      result.r1 = calls();
    }

    @Actor
    public void driver(ZZ_Result result) {
      result.r2 = driverStays();
    }
  }

  /// The driver sleeps with EVENT_IDX.
  @JCStressTest
  @JCStressMeta(WakeUp.class)
  @State
  public static class CallAtEvent extends RingPair {
    /// Made by jcstress.
    public CallAtEvent() {
      super(RingFormat.PACKED, true, true);
    }

    @Actor
    public void device(ZZ_Result result) {
      giveBack();
      result.r1 = calls();
    }

    @Actor
    public void driver(ZZ_Result result) {
      result.r2 = driverStays();
    }
  }
}
