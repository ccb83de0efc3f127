package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.flow.FlowHash;
import braid.port.flow.HashPolicy;
import braid.port.hold.HoldLimit;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The frames that wait for a switch's uplink or for a borrower. Each port gets an equal share of
/// the bytes, and divides it equally among its guests: those of a bond by [Frame#origin], others by
/// address. Guests are hashed into 128 queues a port. Under congestion a guest's share is divided
/// in turn among its flows, as by FQ-CoDel (RFC 8290). The frames of a flow keep their order.
///
/// **Thread**: the worker's. Entries and queues are made at their first use.
final class FairQueue {
  private static final int HASH_BITS = 7;
  private static final int GUESTS = 1 << HASH_BITS;
  private static final int FLOW_BITS = 7;

  /// So many guests can have their flows told apart at a time. Any further one has a single queue.
  private static final int FLOW_TABLES = 32;

  /// One search for the largest backlog drops at most so many frames, which spreads its cost.
  private static final int DROP_BATCH = 32;

  /// What one port has here.
  static final class Sender extends DeficitRoundRobin.Queue {
    private static final int INBOUND = -1;

    final int number;
    private final @Nullable Guest[] guests = new Guest[2 * GUESTS];
    private final DeficitRoundRobin<Guest> turns = new DeficitRoundRobin<>();

    /// @param number of the port; its frames' origin
    Sender(int number) {
      this.number = number;
    }

    /// For frames on their way to guests, which are told apart by the destination address.
    static Sender inbound() {
      return new Sender(INBOUND);
    }

    private static int hash(long mac) {
      return (int) ((mac * 0x9e37_79b9_7f4a_7c15L) >>> (Long.SIZE - HASH_BITS));
    }

    private Guest guestOf(Frame frame) {
      int index = GUESTS + (frame.origin() & (GUESTS - 1));
      if (number == INBOUND) {
        index = hash(frame.mac(Ethernet.DESTINATION));
      } else if (frame.origin() == 0) {
        index = hash(frame.mac(Ethernet.SOURCE));
        frame.origin(number);
      }
      Guest guest = guests[index];
      if (guest == null) {
        guest = new Guest(this);
        guests[index] = guest;
      }
      return guest;
    }
  }

  /// Frames that leave in their order.
  private static final class Flow extends DeficitRoundRobin.Queue {
    final CoDel delay = new CoDel();
    int first;
    int last;
  }

  private static final class FlowTable {
    final Flow[] flows = new Flow[1 << FLOW_BITS];
    final DeficitRoundRobin<Flow> turns = new DeficitRoundRobin<>();

    FlowTable() {
      Arrays.setAll(flows, _ -> new Flow());
    }
  }

  private static final class Guest extends DeficitRoundRobin.Queue {
    final Sender sender;

    /// Its newest frames. They are hashed only under congestion, which keeps the usual path short.
    final Flow unsorted = new Flow();

    /// Lent to it under congestion, until it has no frame.
    @Nullable FlowTable table;

    Guest(Sender sender) {
      this.sender = sender;
    }
  }

  /// A frame's place, linked by index with the next of its flow or the next free one, and in a
  /// ring by age.
  private static final class Entry {
    @Nullable Frame frame;
    @Nullable Guest guest;

    /// Null while it is unsorted.
    @Nullable Flow flow;

    long since;
    int next;
    int older;
    int newer;
  }

  private final DeficitRoundRobin<Sender> turns = new DeficitRoundRobin<>();
  private final ArrayDeque<FlowTable> spareTables = new ArrayDeque<>();
  private final FlowHash hash = new FlowHash();
  private int tables;

  /// Entry 0, which has no frame and closes the ring.
  private final Entry anchor = new Entry();

  private Entry[] entries = {anchor};
  private int free;
  private int size;

  /// The sum of its frames' [Frame#footprint]s.
  private long footprint;

  int size() {
    return size;
  }

  void add(Frame frame, Sender sender, long now) {
    footprint += frame.footprint();
    if (free == 0) {
      grow();
    }
    int at = free;
    Entry entry = entries[at];
    Guest guest = sender.guestOf(frame);
    free = entry.next;
    entry.frame = frame;
    entry.guest = guest;
    entry.since = now;
    entry.older = anchor.older;
    entry.newer = 0;
    entries[anchor.older].newer = at;
    anchor.older = at;
    append(guest.unsorted, at);
    guest.unsorted.size++;
    sender.turns.added(guest);
    turns.added(sender);
    size++;
  }

  private void append(Flow flow, int at) {
    if (flow.size == 0) {
      flow.delay.reset();
      flow.first = at;
    } else {
      entries[flow.last].next = at;
    }
    flow.last = at;
  }

  private void grow() {
    int before = entries.length;
    entries = Arrays.copyOf(entries, 2 * before);
    for (int i = before; i < entries.length; i++) {
      entries[i] = new Entry();
      entries[i].next = free;
      free = i;
    }
  }

  /// Takes frames in turn, or in their order if all of them fit.
  ///
  /// @param room see [braid.port.Port#byteRoom]
  /// @param late counts the frames that [CoDel] drops; null to drop none
  int take(Frame[] into, int max, int room, @Nullable Counter late, long now) {
    boolean allFit = size <= max && footprint <= room;
    int count = 0;
    int left = room;
    while (count < max && left > 0 && size > 0) {
      Frame frame = allFit ? oldest() : next(late, now);
      left -= frame.footprint();
      into[count++] = frame;
    }
    return count;
  }

  private Frame next(@Nullable Counter late, long now) {
    Guest guest = turns.next().turns.next();
    if (late != null && guest.table == null && guest.size > 1) {
      guest.table = takeTable();
    }
    FlowTable table = guest.table;
    Flow flow = table == null ? guest.unsorted : nextFlow(guest.unsorted, table);
    while (flow.delay.drops(
        late == null || flow.size == 1 ? 0 : now - entries[flow.first].since, now)) {
      Objects.requireNonNull(late).add(1);
      remove(flow.first).release();
    }
    Frame frame = remove(flow.first);
    flow.deficit -= frame.length();
    guest.deficit -= frame.length();
    guest.sender.deficit -= frame.length();
    return frame;
  }

  private @Nullable FlowTable takeTable() {
    if (spareTables.isEmpty() && tables < FLOW_TABLES) {
      tables++;
      return new FlowTable();
    }
    return spareTables.pollLast();
  }

  /// Sorts a guest's new frames into its flows, and returns the flow whose turn it is.
  private Flow nextFlow(Flow unsorted, FlowTable table) {
    sort(unsorted, table);
    return table.turns.next();
  }

  private void sort(Flow unsorted, FlowTable table) {
    for (; unsorted.size > 0; unsorted.size--) {
      int at = unsorted.first;
      Entry entry = entries[at];
      int mixed = hash.of(HashPolicy.LAYER3_4, Objects.requireNonNull(entry.frame)) * 0x9e37_79b9;
      Flow flow = table.flows[mixed >>> (Integer.SIZE - FLOW_BITS)];
      unsorted.first = entry.next;
      entry.flow = flow;
      append(flow, at);
      table.turns.added(flow);
    }
  }

  /// Drops the oldest frames of the largest flow of a sender's largest guest, as in RFC 8290,
  /// section 4.1. The sender must have a frame here.
  ///
  /// @return how many frames were dropped: at least one, and otherwise at most half of that flow
  int dropFromLargest(Sender sender) {
    Guest guest = largest(sender.guests);
    if (guest.table == null) {
      guest.table = takeTable();
    }
    Flow flow = guest.unsorted;
    if (guest.table != null) {
      sort(guest.unsorted, guest.table);
      flow = largest(guest.table.flows);
    }
    int count = Math.clamp(flow.size / 2, 1, DROP_BATCH);
    for (int i = 0; i < count; i++) {
      remove(flow.first).release();
    }
    return count;
  }

  private static <Q extends DeficitRoundRobin.Queue> Q largest(@Nullable Q[] queues) {
    Q largest = null;
    for (Q queue : queues) {
      if (queue != null && (largest == null || queue.size > largest.size)) {
        largest = queue;
      }
    }
    return Objects.requireNonNull(largest);
  }

  /// When the oldest frame came, while there is one.
  long oldestSince() {
    return entries[anchor.newer].since;
  }

  /// Takes that frame.
  Frame oldest() {
    return remove(anchor.newer);
  }

  /// Releases all shared buffers, and drops the oldest frames if there are too few copies.
  void unshare(HoldLimit hold, Counter dropped) {
    int copies = 0;
    int at = anchor.newer;
    while (at != 0) {
      Entry entry = entries[at];
      Frame own = hold.unshare(Objects.requireNonNull(entry.frame), copies);
      if (own != null) {
        entry.frame = own;
        copies++;
        at = entry.newer;
        continue;
      }
      if (at == anchor.newer) {
        at = entry.newer;
      } else {
        copies--;
      }
      dropped.add(1);
      oldest().release();
    }
  }

  /// Takes frames of one sender, oldest first.
  int takeBack(Sender sender, Frame[] into, int max) {
    int count = 0;
    for (int at = anchor.newer; sender.size > 0 && count < max; at = entries[at].newer) {
      if (Objects.requireNonNull(entries[at].guest).sender == sender) {
        into[count++] = remove(at);
      }
    }
    return count;
  }

  /// @param at the first of its flow
  private Frame remove(int at) {
    Entry entry = entries[at];
    Frame frame = Objects.requireNonNull(entry.frame);
    Guest guest = Objects.requireNonNull(entry.guest);
    entries[entry.older].newer = entry.newer;
    entries[entry.newer].older = entry.older;
    Flow flow = entry.flow == null ? guest.unsorted : entry.flow;
    flow.first = entry.next;
    flow.size--;
    guest.size--;
    if (guest.size == 0 && guest.table != null) {
      guest.table.turns.clear();
      spareTables.addLast(guest.table);
      guest.table = null;
    }
    guest.sender.size--;
    size--;
    footprint -= frame.footprint();
    if (size == 0) {
      turns.clear();
    }
    entry.frame = null;
    entry.flow = null;
    entry.next = free;
    free = at;
    return frame;
  }
}
