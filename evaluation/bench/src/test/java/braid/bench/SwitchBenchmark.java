package braid.bench;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.lang.foreign.Arena;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// A batch of one flow through a switch, to a guest.
@State(Scope.Thread)
public class SwitchBenchmark {
  private static final int BATCH = 32;

  /// See [SwitchTraffic]; with `uplink` the frames only come from there.
  @Param({"ipv4", "ipv6", "vlan", "uplink"})
  public String traffic;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(BATCH, 192), 64), 192, 0);
  private final Frame[] batch = new Frame[BATCH];
  private Port sender;
  private Port receiver;

  /// The same frames pass again and again.
  @Setup
  public void open() {
    List<FrameLoad.Pattern> patterns =
        new FrameLoad(List.of(64), 1, SwitchTraffic.of(traffic)).patterns(0);
    for (int i = 0; i < BATCH; i++) {
      batch[i] = pool.take();
      batch[i].write(patterns.get(i).head());
    }
    Switch hub = new Switch("switch", SwitchConfig.DEFAULT, new SimClock(1_000_000_000));
    receiver =
        hub.attach("to", SwitchPortConfig.guest(batch[0].mac(Ethernet.DESTINATION)).trunk(true));
    sender =
        traffic.equals("uplink")
            ? hub.uplink()
            : hub.attach("from", SwitchPortConfig.guest(batch[0].mac(Ethernet.SOURCE)).trunk(true));
  }

  /// Into one port and out of the other.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void forward() {
    sender.send(batch, BATCH);
    if (receiver.receive(batch, BATCH) != BATCH) {
      throw new AssertionError("frames were dropped: " + sender.counters());
    }
  }
}
