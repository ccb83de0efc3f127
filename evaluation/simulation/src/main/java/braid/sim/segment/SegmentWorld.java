package braid.sim.segment;

import braid.port.FramePool;
import braid.port.time.SimClock;
import braid.ssi.beacon.BeaconMonitor;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Nodes, LANs and time. The nodes reach each other by a network of their own, which never fails.
final class SegmentWorld {
  static final long MS = 1_000_000;
  static final long SECOND = 1_000 * MS;
  private static final long DATA_NANOS = 20 * MS;
  private static final int FRAMES = 20;

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  final SimClock clock = new SimClock(0);
  final SwitchedLans lans;
  final Arena arena;
  final FramePool frames;
  final RandomGenerator random;
  final List<BeaconNode> nodes = new ArrayList<>();
  final List<BeaconNic> nics = new ArrayList<>();

  /// Those that the guests use.
  List<Integer> vlans = List.of();

  /// The guests of the nodes without a bridge send.
  boolean busy;

  /// How long the directory takes to tell the other nodes of a change.
  long directoryNanos = 2 * MS;

  /// Called when a node's traffic has moved to another NIC.
  Runnable observer = () -> {};

  private final Queue<Event> events = new PriorityQueue<>();
  private long scheduled;
  private long dataAt;

  SegmentWorld(RandomGenerator random) {
    this(random, Arena.ofAuto());
  }

  /// @param arena has the frames, and outlives the world
  SegmentWorld(RandomGenerator random, Arena arena) {
    this.random = random;
    this.arena = arena;
    this.lans = new SwitchedLans(clock, random);
    long bytes = FramePool.bytesFor(FRAMES, BeaconMonitor.FRAME_BYTES);
    this.frames = new FramePool(arena.allocate(bytes, 64), BeaconMonitor.FRAME_BYTES, 0);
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

  void after(long nanos, Runnable action) {
    events.add(new Event(clock.nanos() + nanos, scheduled++, action));
  }

  /// A port or a host has been changed from outside, which every node notices at once.
  void changed() {
    nodes.forEach(BeaconNode::follow);
  }

  /// Lets time pass, after a change from outside.
  void run(long nanos) {
    changed();
    pass(nanos);
  }

  /// Lets time pass.
  void pass(long nanos) {
    long end = clock.nanos() + nanos;
    while (clock.nanos() < end) {
      step();
      Event event = events.peek();
      long next = Math.min(Math.min(end, lans.next()), event == null ? end : event.at);
      next = busy ? Math.min(next, dataAt) : next;
      for (int i = 0; i < nodes.size(); i++) {
        next = Math.min(next, nodes.get(i).dueAt());
      }
      clock.advance(Math.max(next, clock.nanos() + 1_000) - clock.nanos());
    }
    require(frames.balanced(), () -> "a frame was not released");
  }

  private void step() {
    long now = clock.nanos();
    lans.deliver();
    while (!events.isEmpty() && events.element().at <= now) {
      events.remove().action.run();
    }
    if (busy && now >= dataAt) {
      dataAt = now + DATA_NANOS;
      nodes.forEach(BeaconNode::sendData);
    }
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).turn(now);
    }
  }
}
