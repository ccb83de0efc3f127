package braid.host;

import braid.host.memory.GuestAddresses;
import braid.kernel.uring.IoUring;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.PortCounters;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Commands of a guest's driver, which may be any bytes.
///
/// ```
/// input   0 u16 features that were negotiated, a bit for each of FEATURES
///         then commands, each u8 bytes of place for the result, u8 length, the command
/// ```
/// **What must hold**: no exception; a command that is refused changes nothing.
class ControlCommandFuzzTest {
  private static final Feature[] FEATURES = {
    Feature.CTRL_RX,
    Feature.CTRL_RX_EXTRA,
    Feature.CTRL_VLAN,
    Feature.CTRL_MAC_ADDR,
    Feature.MAC,
    Feature.GUEST_ANNOUNCE,
    Feature.MQ,
    Feature.CTRL_GUEST_OFFLOADS,
    Feature.GUEST_CSUM,
    Feature.GUEST_TSO4,
    Feature.NOTF_COAL,
    Feature.VQ_NOTF_COAL,
    Feature.RSS
  };
  private static final long OWN = 0x02_00_00_00_00_07L;
  private static final int PAIRS = 2;

  /// For notifications, of which there are none.
  private static final IoUring RING = IoUring.withFallback(16);

  /// Where the probes go: to the guest, to others, to a group, to all.
  private static final long[] TO = {
    OWN, 0x02_00_00_00_00_08L, 0, 0x01_00_5e_00_00_01L, Ethernet.BROADCAST
  };

  private final PortCounters counters = new PortCounters();
  private final ReceiveFilter filter = new ReceiveFilter(counters);
  private final QueuePair[] pairs = new QueuePair[PAIRS];
  private final ControlCommands commands;
  private final Frame[] probes = new Frame[2 * TO.length];

  /// The number of pairs, or what says which one gets a frame.
  private Object steering = 0;

  ControlCommandFuzzTest() {
    SimClock clock = new SimClock(0);
    VhostNetDevice device = new VhostNetDevice("fuzz", clock, RING);
    GuestAddresses addresses =
        new GuestAddresses(clock, counters, device.pool().preview(), (_, _) -> {});
    for (int i = 0; i < PAIRS; i++) {
      QueueState[] both = new QueueState[2];
      for (int k = 0; k < 2; k++) {
        both[k] = new QueueState(2 * i + k, RING, device.pool(), addresses);
        both[k].enabled = true;
        both[k].paused = true;
      }
      pairs[i] = new QueuePair("fuzz", clock, counters, device, both[0], both[1]);
    }
    commands =
        new ControlCommands(
            counters,
            filter,
            new HashReport(),
            List.of(pairs),
            new Steering(),
            () -> PortListener.NOBODY);
    FramePool pool =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(probes.length, 128), 64), 128, 0);
    for (int i = 0; i < probes.length; i++) {
      boolean tagged = i >= TO.length;
      probes[i] = pool.take();
      Ethernet.write(
          probes[i],
          60,
          TO[i % TO.length],
          0x02_00_00_00_00_99L,
          tagged ? Ethernet.TYPE_VLAN : 0x0800);
      if (tagged) {
        probes[i].put16(Ethernet.HEADER_BYTES, 7);
      }
    }
  }

  private final class Steering implements ReceiveSteering {
    @Override
    public void automatic(int count) {
      steering = count;
    }

    @Override
    public void scaled(ReceiveScaling scaling) {
      for (Frame probe : probes) {
        int pair = scaling.pair(probe);
        if (pair < 0 || pair >= PAIRS) {
          throw new AssertionError("pair " + pair);
        }
      }
      steering = scaling;
    }
  }

  @FuzzTest
  void aRefusedCommandChangesNothing(byte[] bytes) {
    ByteBuffer input = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (input.remaining() < 2) {
      return;
    }
    commands.reset(OWN);
    commands.features(features(input.getShort()));
    while (input.remaining() >= 2) {
      int place = input.get() & 0x0f;
      int length = Math.min(input.get() & 0xff, input.remaining());
      ByteBuffer command = input.slice(input.position(), length).order(ByteOrder.LITTLE_ENDIAN);
      input.position(input.position() + length);
      List<Object> before = state();
      ByteBuffer result = ByteBuffer.allocate(place).order(ByteOrder.LITTLE_ENDIAN);
      byte ack = commands.execute(command, result);
      if (ack != ControlCommands.OK && (result.position() > 0 || !state().equals(before))) {
        throw new AssertionError(before + " became " + state());
      }
    }
  }

  private static long features(int chosen) {
    long features = 0;
    for (int i = 0; i < FEATURES.length; i++) {
      features |= (chosen >> i & 1) != 0 ? FEATURES[i].mask() : 0;
    }
    return features;
  }

  /// Everything that a command can change, as far as it shows.
  private List<Object> state() {
    List<Object> state = new ArrayList<>();
    state.add(steering);
    for (QueuePair pair : pairs) {
      for (Coalescing each : new Coalescing[] {pair.received(), pair.transmitted()}) {
        state.add(each.frames());
        state.add(each.micros());
      }
    }
    Frame[] one = new Frame[1];
    for (Frame probe : probes) {
      one[0] = probe;
      state.add(filter.sift(one, 1));
    }
    return state;
  }
}
