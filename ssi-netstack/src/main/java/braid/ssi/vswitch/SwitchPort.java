package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.hold.DelayedReceiver;
import braid.port.hold.HoldLimit;
import braid.port.offload.WireLength;
import braid.port.wake.WakeSource;
import braid.ssi.station.PortStations;
import braid.ssi.station.StationPort;
import braid.ssi.wire.FrameRuns;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// One port of a [Switch]: a queue of frames for the other end of its cable, and its limits. The
/// switch forwards frames that are sent into it.
///
/// The same worker pumps both sides, so it wakes only the pump of its cable.
sealed class SwitchPort implements Port, StationPort, WakeSource permits SwitchUplink {
  /// How long borrowed buffers lie here before they are copied and released.
  private static final long LENT_NANOS = 1_000_000;

  /// How long a switch's only port may take nothing and still hold the uplink back. It covers a
  /// guest's queue that is paused while its memory changes.
  private static final long ONLY_PORT_NANOS = 1_000_000_000;

  /// Most that one frame may put on the wire under a rate limit: the longest frame, with segments
  /// that have as much payload as headers.
  private static final int WIRE_BYTES_MAX = 2 * Frame.BYTES_MAX;

  private final String name;
  private final Switch hub;
  private final PortCounters counters = new PortCounters();
  private final Counter dropFull = counters.counter("rx_drop_full");
  private final Counter dropStale = counters.counter("rx_drop_stale");
  private final Counter dropDetached = counters.counter("rx_drop_detached");
  final Counter dropDown = counters.counter("rx_drop_link_down");
  private final Counter recalled = counters.counter("recalled");
  private final Counter dropFlood = counters.counter("rx_drop_flood_limit");
  final Drops drops = new Drops(counters);
  final PortStations stations;
  private final WireLength wire = new WireLength();
  private final @Nullable Frame[] queue;

  /// Per place in the queue: the frame came from the uplink.
  private final boolean[] fromUplink;

  private final long[] since;
  private SwitchPortConfig config;
  private long[] macs;
  private long[] alsoStated = {};
  private long[] stated;
  private TokenBucket sending;
  private TokenBucket receiving;
  private @Nullable FloodLimit floodLimit;
  private int head;
  private int waiting;

  /// How many of them are copies of the switch's.
  private int copies;

  /// How many of the oldest are not borrowed buffers, or are too long to be copied.
  private int settled;

  private final HoldLimit hold;

  /// How many of the oldest have passed [HoldLimit#unshare].
  private int unshared;

  private long takenAt;

  /// A frame has expired here since the last one was taken.
  private boolean expiring;

  /// Frames of this port that wait for the uplink.
  final FairQueue.Sender inUplink;

  /// Null unless its cable leads to another node, see [PortHooks#feed].
  @Nullable BorrowerQueue borrower;

  private boolean attached = true;
  private Runnable onWork = () -> {};

  /// See [PortHooks#separateZones]; 0 at the uplink, which is in all.
  byte zone = PortHooks.FIRST_ZONE;

  /// See [PortHooks#allowDelay].
  DelayedReceiver receiver = () -> DelayedReceiver.NEVER;

  /// See [PortHooks#observeRefusals].
  BiConsumer<Frame, Counter> onRefusal = (_, _) -> {};

  /// Frames refused or lost at a port, by reason.
  static final class Drops {
    final Counter tooShort;
    final Counter source;
    final Counter spoofed;
    final Counter neighbour;
    final Counter tagged;
    final Counter vlan;
    final Counter reserved;
    final Counter sameEnd;
    final Counter unknown;
    final Counter notFlooded;
    final Counter header;
    final Counter detached;
    final Counter noCopy;
    final Counter tooLong;
    final Counter lost;
    final Counter noRoom;

    private Drops(PortCounters counters) {
      tooShort = counters.counter("tx_drop_short");
      source = counters.counter("tx_drop_source_invalid");
      spoofed = counters.counter("tx_drop_spoofed");
      neighbour = counters.counter("tx_drop_neighbour_spoofed");
      tagged = counters.counter("tx_drop_tagged");
      vlan = counters.counter("tx_drop_vlan_invalid");
      reserved = counters.counter("tx_drop_reserved_group");
      sameEnd = counters.counter("tx_drop_same_end");
      unknown = counters.counter("tx_drop_unknown");
      notFlooded = counters.counter("tx_drop_not_flooded");
      header = counters.counter("tx_drop_header_invalid");
      detached = counters.counter("tx_drop_detached");
      noCopy = counters.counter("rx_drop_no_copy");
      tooLong = counters.counter("rx_drop_copy_too_long");
      lost = counters.counter("rx_drop_memory_lost");
      noRoom = counters.counter("rx_drop_no_head_room");
    }

    /// That of a rule by which a frame goes nowhere.
    Counter of(ForwardingRule rule) {
      if (rule == ForwardingRule.SAME_PORT) {
        return sameEnd;
      }
      boolean link = rule == ForwardingRule.RESERVED || rule == ForwardingRule.RESERVED_REFUSED;
      return link ? reserved : unknown;
    }
  }

  SwitchPort(
      String name, int number, Switch hub, int queueFrames, SwitchPortConfig config, long now) {
    this.inUplink = new FairQueue.Sender(number);
    this.name = name;
    this.hub = hub;
    this.hold = HoldLimit.ofReceiver(hub.reserve());
    this.takenAt = now;
    this.queue = new Frame[queueFrames];
    this.fromUplink = new boolean[queueFrames];
    this.since = new long[queueFrames];
    this.config = config;
    this.macs = macs(config);
    this.stated = macs;
    this.sending = new TokenBucket(config.sending(), now);
    this.receiving = new TokenBucket(config.receiving(), now);
    this.stations = hub.stations().add(this);
  }

  private static long[] macs(SwitchPortConfig config) {
    return config.macs().stream().mapToLong(Long::longValue).toArray();
  }

  /// Changes the settings. Buckets keep their debt.
  void configure(SwitchPortConfig other, long now) {
    config = other;
    macs = macs(other);
    alsoStated(alsoStated);
    sending = new TokenBucket(other.sending(), now).owing(sending.paidUntil());
    receiving = new TokenBucket(other.receiving(), now).owing(receiving.paidUntil());
  }

  TokenBucket sending() {
    return sending;
  }

  SwitchPortConfig config() {
    return config;
  }

  void limitFlooding(FloodLimit limit) {
    floodLimit = limit;
  }

  /// Unknown unicast may be flooded to this port; otherwise counts a drop.
  boolean admitsUnknown(Frame frame, long now) {
    if (floodLimit == null
        || floodLimit.admits(frame.mac(Ethernet.DESTINATION), frame.length(), now)) {
      return true;
    }
    dropFlood.add(1);
    return false;
  }

  /// The addresses of a guarded port.
  long[] macs() {
    return macs;
  }

  /// The addresses that ARP and neighbour discovery from a guarded port may state.
  long[] stated() {
    return stated;
  }

  /// See [PortHooks#allowStated].
  void alsoStated(long[] others) {
    alsoStated = others;
    stated = LongStream.concat(LongStream.of(macs), LongStream.of(others)).toArray();
  }

  /// Frames of this VLAN may come out here.
  @Override
  public boolean carries(int vlan) {
    if (config.trunk()) {
      // Untagged frames of the uplink would look like those of this port's own VLAN.
      return vlan != 0 || config.vlan() == 0;
    }
    return vlan == config.vlan();
  }

  // Into the switch

  /// What decides where a frame goes that came in here.
  ///
  /// @param to the port that has its address, the uplink when none is known
  ForwardingRule rule(Frame frame, SwitchPort to) {
    boolean up = this == hub.top();
    long destination = frame.mac(Ethernet.DESTINATION);
    if (LinkProtocols.standard(destination)) {
      if (up) {
        return ForwardingRule.RESERVED;
      }
      boolean own = config.reserved() && LinkProtocols.ofBonds(destination);
      return own ? ForwardingRule.UPLINK : ForwardingRule.RESERVED_REFUSED;
    }
    if (!up
        && (LinkProtocols.ofVendor(frame, destination) || LinkProtocols.changedByChecksum(frame))) {
      return ForwardingRule.RESERVED_REFUSED;
    }
    if (Ethernet.group(destination)) {
      return ForwardingRule.GROUP;
    }
    if (to != hub.top()) {
      return to == this ? ForwardingRule.SAME_PORT : ForwardingRule.KNOWN;
    }
    if (!up) {
      return ForwardingRule.UPLINK;
    }
    return hub.floods() ? ForwardingRule.UNKNOWN : ForwardingRule.NOWHERE;
  }

  @Override
  public void send(Frame[] frames, int count) {
    long now = hub.now();
    int kept = 0;
    long bytes = 0;
    int i = 0;
    while (i < count) {
      int end = sending.limits() ? i + 1 : FrameRuns.endOfDestination(frames, i, count);
      while (i < end) {
        Frame frame = frames[i++];
        int length = frame.length();
        long source = i < end ? frame.mac(Ethernet.SOURCE) : 0;
        if (send(frame, now)) {
          kept++;
          bytes += length;
          i = i < end ? sendFollowers(frames, i, end, source, now) : i;
        }
      }
    }
    counters.txFrames.add(kept);
    counters.txBytes.add(bytes);
  }

  /// Sends frames of a run the way of the one before them, as long as the switch has nothing to
  /// learn from their sources. It sends none if that frame was flooded.
  ///
  /// @param before the source of that frame
  /// @return the index behind them
  private int sendFollowers(Frame[] frames, int from, int end, long before, long now) {
    SwitchPort to = hub.lastHop();
    if (to == null) {
      return from;
    }
    long source = before;
    int counted = from;
    int i = from;
    for (; i < end; i++) {
      long next = frames[i].mac(Ethernet.SOURCE);
      if (next != source) {
        hub.stations().repeated(stations, i - counted, now);
        counted = i;
        if (!hub.familiar(this, next, now)) {
          break;
        }
        observe(frames[i]);
        source = next;
      }
    }
    hub.stations().repeated(stations, i - counted, now);
    if (i > from) {
      deliver(to, frames, from, i, now);
    }
    return i;
  }

  private void deliver(SwitchPort to, Frame[] frames, int from, int end, long now) {
    int kept = 0;
    long bytes = 0;
    if (to != hub.top() && hub.keepsForm(to) && to.free() >= end - from) {
      kept = end - from;
      bytes = to.put(frames, from, end, this, now);
    }
    for (int i = from + kept; i < end; i++) {
      int length = frames[i].length();
      if (hub.deliver(to, this, frames[i], now)) {
        kept++;
        bytes += length;
      }
    }
    counters.txFrames.add(kept);
    counters.txBytes.add(bytes);
  }

  /// @return false when the frame was dropped
  private boolean send(Frame frame, long now) {
    if (attached && (!sending.limits() || charge(frame, now))) {
      return forward(frame, now);
    }
    (attached ? drops.header : drops.detached).add(1);
    frame.release();
    return false;
  }

  /// Charges a frame to the rate.
  ///
  /// @return false when it is to be dropped, because it costs more than [#room] allows for
  private boolean charge(Frame frame, long now) {
    long bytes = wire.of(frame);
    sending.take(Math.min(bytes, WIRE_BYTES_MAX), now);
    return bytes <= WIRE_BYTES_MAX;
  }

  private void observe(Frame frame) {
    if (macs.length == 0) {
      hub.top().observer.accept(frame);
    }
  }

  private boolean forward(Frame frame, long now) {
    observe(frame);
    if (macs.length > 0 && config.neighbours() && SourceGuard.needsCopy(frame, stated)) {
      Frame copy = hub.copyOf(frame, this);
      frame.release();
      return copy != null && hub.forward(this, copy, now);
    }
    return hub.forward(this, frame, now);
  }

  /// Under a rate limit there is room only for frames that may all be of the largest size.
  @Override
  public int room() {
    if (!attached) {
      return 0;
    }
    int room = hub.roomFor(this);
    return room == 0 ? 0 : sending.frames(WIRE_BYTES_MAX, room, hub.now());
  }

  @Override
  public int recall(Frame[] into, int max) {
    int count = hub.recall(this, into, max);
    recalled.add(count);
    return count;
  }

  // The queue, out of the switch

  int free() {
    return queue.length - waiting;
  }

  /// The room that the uplink is told of. A port whose frames expire exerts no back-pressure,
  /// because a bond or NIC that is not read misses its own control frames too.
  int offeredRoom() {
    return expiring ? queue.length : free();
  }

  /// Counts the frames that found no room here.
  Counter full() {
    return dropFull;
  }

  /// It may send nothing now, because it has used up its rate.
  boolean resting(long now) {
    return !sending.open(now);
  }

  /// There is room for one more; otherwise drops `frame`.
  boolean takes(Frame frame) {
    if (free() > 0) {
      return true;
    }
    dropFull.add(1);
    frame.release();
    return false;
  }

  /// There is room for one more; otherwise counts a drop.
  boolean takesOne() {
    if (free() > 0) {
      return true;
    }
    dropFull.add(1);
    return false;
  }

  /// Puts a frame at the end of the queue, which has room.
  void put(Frame frame, SwitchPort sender, long now) {
    int at = place(waiting);
    queue[at] = frame;
    fromUplink[at] = sender == hub.top();
    since[at] = now;
    if (waiting++ == 0) {
      onWork.run();
    }
    copies += hub.isCopy(frame) ? 1 : 0;
  }

  /// The same for the frames from `from` to before `end`. Returns their bytes.
  private long put(Frame[] frames, int from, int end, SwitchPort sender, long now) {
    for (int i = from; i < end; ) {
      int at = place(waiting + i - from);
      int some = Math.min(end - i, queue.length - at);
      System.arraycopy(frames, i, queue, at, some);
      Arrays.fill(fromUplink, at, at + some, sender == hub.top());
      Arrays.fill(since, at, at + some, now);
      i += some;
    }
    long bytes = 0;
    int own = 0;
    for (int i = from; i < end; i++) {
      bytes += frames[i].length();
      own += hub.isCopy(frames[i]) ? 1 : 0;
    }
    copies += own;
    waiting += end - from;
    if (waiting == end - from) {
      onWork.run();
    }
    return bytes;
  }

  /// Queues a copy, so that a guest that takes no frames holds none of the bond's.
  @Override
  public void deliver(Frame frame, long now) {
    Frame copy = takesOne() && mayCopy() ? hub.copyOf(frame, this) : null;
    frame.release();
    if (copy != null) {
      put(copy, hub.top(), now);
    }
  }

  private int place(int index) {
    int at = head + index;
    return at < queue.length ? at : at - queue.length;
  }

  private Frame pull() {
    Frame frame = Objects.requireNonNull(queue[head]);
    remove(1);
    return frame;
  }

  /// Takes the oldest frames out, which end before the end of the array. Returns their bytes.
  private long remove(int count) {
    long bytes = 0;
    int own = 0;
    for (int at = head; at < head + count; at++) {
      Frame frame = Objects.requireNonNull(queue[at]);
      queue[at] = null;
      bytes += frame.length();
      own += hub.isCopy(frame) ? 1 : 0;
    }
    head = place(count);
    waiting -= count;
    copies = Math.max(0, copies - own);
    settled = Math.max(0, settled - count);
    unshared = Math.max(0, unshared - count);
    return bytes;
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = hub.now();
    if (borrower == null) {
      return take(into, max, now);
    }
    int taken;
    do {
      taken = take(into, max, now);
      borrower.add(into, taken, now);
    } while (taken > 0 && waiting > 0);
    return borrower.take(into, max, now);
  }

  private int take(Frame[] into, int max, long now) {
    int count = 0;
    long bytes = 0;
    while (count < max && waiting > 0 && receiving.open(now)) {
      int some = Math.min(Math.min(max - count, waiting), queue.length - head);
      if (receiving.limits()) {
        some = 1;
        receiving.take(wire.of(Objects.requireNonNull(queue[head])), now);
      }
      System.arraycopy(queue, head, into, count, some);
      bytes += remove(some);
      count += some;
    }
    if (count > 0 || waiting > 0) {
      enforceLimits(count > 0, now);
    }
    counters.rxFrames.add(count);
    counters.rxBytes.add(bytes);
    return count;
  }

  private void enforceLimits(boolean progressed, long now) {
    if (progressed) {
      takenAt = now;
      expiring = false;
    }
    boolean lagging = hold.update(waiting, waiting == 0 ? 0 : now - since[head], progressed, now);
    while (waiting > 0 && now >= expiresAt(now)) {
      expiring = true;
      dropStale.add(1);
      pull().release();
    }
    if (lagging) {
      unshare();
    } else if (hub.hasSeveralPorts()) {
      giveBack(now);
    }
  }

  /// When the oldest frame is dropped, while there is one.
  private long expiresAt(long now) {
    long at =
        expiring || hub.hasSeveralPorts()
            ? since[head] + hub.patience()
            : Math.max(since[head], takenAt) + Math.max(ONLY_PORT_NANOS, hub.patience());
    // The receiver may belong to another worker, so it is asked only when that matters.
    return now < at ? at : Math.max(at, receiver.ageCountsFrom(since[head]) + hub.patience());
  }

  /// Releases all shared buffers, and drops the oldest frames if there are too few copies. Flooded
  /// copies stay, because [#mayCopy] limits them.
  private void unshare() {
    while (unshared < waiting) {
      int at = place(unshared);
      Frame frame = Objects.requireNonNull(queue[at]);
      Frame own = hub.isCopy(frame) ? frame : hold.unshare(frame, unshared);
      if (own == null) {
        dropFull.add(1);
        pull().release();
      } else {
        queue[at] = own;
        unshared++;
      }
    }
    settled = waiting;
  }

  /// Copies frames that have waited here and releases their senders' buffers: a guest's ring
  /// returns buffers in order, so a single frame for a stalled port would stop all that the guest
  /// sends. When there are no more copies for this port its oldest frame is dropped.
  private void giveBack(long now) {
    while (settled < waiting && now - since[place(settled)] >= LENT_NANOS) {
      int at = place(settled);
      Frame frame = Objects.requireNonNull(queue[at]);
      if (fromUplink[at] || hub.isCopy(frame) || !hub.canCopy(frame)) {
        settled++;
      } else if (mayCopy()) {
        replace(at, frame);
      } else if (receiver.delayedUntil() == DelayedReceiver.STILL) {
        // It is not the guest's fault, so the whole queue may wait.
        unshare();
      } else {
        dropFull.add(1);
        pull().release();
      }
    }
  }

  private void replace(int at, Frame frame) {
    Frame copy = hub.copyOf(frame, this);
    if (copy == null) {
      // Its sender's memory is gone: it stays for the search for the cause, and expires.
      settled++;
      return;
    }
    queue[at] = copy;
    copies++;
    settled++;
    frame.release();
  }

  /// A port may have as many copies as it leaves for others.
  boolean mayCopy() {
    return copies < hub.copiesAvailable();
  }

  @Override
  public int pending() {
    return inUplink.size;
  }

  /// The port was removed: drops the waiting frames.
  void detach() {
    attached = false;
    dropDetached.add(waiting);
    while (waiting > 0) {
      pull().release();
    }
    if (borrower != null) {
      borrower.discard();
    }
  }

  @Override
  public void onWork(Runnable wake) {
    onWork = wake;
  }

  /// The uplink and a borrower have queues of their own, which wake nobody.
  @Override
  public boolean idle() {
    return waiting == 0 && this != hub.top() && borrower == null;
  }

  @Override
  public boolean arm() {
    boolean ready = waiting > 0 && receiving.open(hub.now());
    return borrower == null ? ready : ready || borrower.ready(hub.now());
  }

  @Override
  public long deadline() {
    long now = hub.now();
    long at = sending.open(now) ? Long.MAX_VALUE : sending.opensAt();
    if (waiting > 0) {
      at = receiving.open(now) ? at : Math.min(at, receiving.opensAt());
      at = Math.min(at, expiresAt(now));
      at = unshared < waiting ? Math.min(at, hold.deadline(since[head])) : at;
      boolean lent = hub.hasSeveralPorts() && settled < waiting;
      at = lent ? Math.min(at, since[place(settled)] + LENT_NANOS) : at;
    }
    return borrower == null ? at : Math.min(at, borrower.deadline());
  }

  @Override
  public void flush() {}

  /// The state of the uplink, which is the network for this port.
  @Override
  public LinkState link() {
    return attached ? hub.link() : LinkState.DOWN;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public String toString() {
    return "SwitchEnd[" + name + ", " + waiting + " waiting]";
  }
}
