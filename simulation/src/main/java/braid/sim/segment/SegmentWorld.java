package braid.sim.segment;

import braid.port.FramePool;
import braid.port.SimClock;
import braid.ssi.beacon.BeaconMonitor;
import braid.ssi.beacon.BeaconPeer;
import braid.ssi.beacon.NicFacts;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Nodes, LANs and time. The directory tells every node of a change after 2 ms, and once a second.
final class SegmentWorld {
  static final long MS = 1_000_000;
  static final long SECOND = 1_000 * MS;

  private static final long DIRECTORY_NANOS = 2 * MS;
  private static final long DATA_NANOS = 20 * MS;
  private static final int FRAMES = 20;

  final SimClock clock = new SimClock(0);
  final SwitchedLans lans = new SwitchedLans(clock);
  final FramePool frames;
  final RandomGenerator random;
  final List<BeaconNode> nodes = new ArrayList<>();
  final List<BeaconNic> nics = new ArrayList<>();

  /// Those that the guests use.
  List<Integer> vlans = List.of();

  /// The guests send.
  boolean busy;

  /// Called after each step.
  Runnable observer = () -> {};

  private long directoryAt;
  private long dataAt;

  SegmentWorld(RandomGenerator random) {
    this.random = random;
    long bytes = FramePool.bytesFor(FRAMES, BeaconMonitor.FRAME_BYTES);
    this.frames = new FramePool(Arena.ofAuto().allocate(bytes, 64), BeaconMonitor.FRAME_BYTES, 0);
  }

  static void require(boolean rule, Supplier<String> broken) {
    if (!rule) {
      throw new AssertionError(broken.get());
    }
  }

  /// Adds a node without NICs; they are named a, b, c and so on.
  BeaconNode node() {
    BeaconNode node = new BeaconNode(this, Character.toString('a' + nodes.size()));
    nodes.add(node);
    return node;
  }

  /// Something that nodes publish has changed.
  void changed() {
    directoryAt = Math.min(directoryAt, clock.nanos() + DIRECTORY_NANOS);
  }

  /// Lets time pass, after a change from outside.
  void run(long nanos) {
    changed();
    long end = clock.nanos() + nanos;
    while (clock.nanos() < end) {
      step();
      long next = Math.min(Math.min(end, directoryAt), lans.next());
      next = busy ? Math.min(next, dataAt) : next;
      for (BeaconNode node : nodes) {
        next = Math.min(next, node.deadline());
      }
      clock.advance(Math.max(1_000, next - clock.nanos()));
    }
    require(frames.balanced(), () -> "a frame was not released");
  }

  private void step() {
    long now = clock.nanos();
    lans.deliver();
    if (now >= directoryAt) {
      directoryAt = now + SECOND;
      publish();
    }
    if (busy && now >= dataAt) {
      dataAt = now + DATA_NANOS;
      nodes.forEach(BeaconNode::sendData);
    }
    nodes.forEach(BeaconNode::pump);
    observer.run();
  }

  private void publish() {
    List<BeaconPeer> peers =
        nics.stream().filter(nic -> nic.beacons).map(BeaconNic::asPeer).toList();
    Map<BeaconNic, NicFacts> map = new LinkedHashMap<>();
    for (BeaconNic nic : nics) {
      nic.configure(peers);
      map.put(nic, nic.facts());
    }
    nodes.forEach(node -> node.follow(map));
  }
}
