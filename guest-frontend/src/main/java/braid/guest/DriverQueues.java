package braid.guest;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.IndirectTables;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFault;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The virtqueues of a network device: their memory, which stays, and the queues, which are made
/// again each time the device is initialised.
///
/// Pair `n` receives on queue `2n` and transmits on queue `2n + 1`. The control queue follows the
/// device's last pair (VIRTIO 1.3, 5.1.2).
///
/// **Unused pairs** get small rings that stay empty. QEMU starts its back-end with all queues of
/// the device, and behind an IOMMU it gives up for good when one of them has no address.
///
/// **Thread**: as [VirtioNetPort]. **Never** here: allocation after [#open].
final class DriverQueues {
  /// Descriptors of an indirect table: a merged 64 KiB frame in 17 pieces and its head, rounded up.
  private static final int INDIRECT_ENTRIES = 32;

  /// Descriptors that a frame takes without indirect tables: as above.
  static final int DIRECT_ENTRIES = 18;

  /// The most pairs that a device may have if more than one is to be used. vhost-user numbers
  /// queues with eight bits.
  static final int DEVICE_PAIRS_MAX = 127;

  /// Entries of the control queue and of unused queues.
  private static final int SMALL_SIZE = 4;

  /// Enough for either format.
  private static final long SMALL_BYTES = (RingFormat.SPLIT.bytes(SMALL_SIZE) + 63) & -64;

  private static final int PAGE = 4096;

  private final PortCounters counters;
  private final int sizeMax;
  private final MemorySegment[] ringMemory;
  private final MemorySegment[] tableMemory;
  private final MemorySegment smallRingMemory;
  private final long commandBuffer;
  private final ReceiveQueue[] receivers;
  private final TransmitQueue transmitter;

  // One of each for every pair that is in use.
  private DriverQueue[] receive = {};
  private DriverQueue[] transmit = {};

  /// Frames received by each pair; empty with one pair.
  private Counter[] received = {};

  /// The pair that [#receive] asks first, so that a busy pair cannot starve the others.
  private int firstPair;

  private @Nullable ControlRing control;
  private RingFault receiveFault = RingFault.NONE;
  private boolean receiveBroken;

  /// Lays out rings and buffers in `memory`.
  ///
  /// @param pairsMax the most pairs that will be used
  DriverQueues(
      VirtioNetPort.Options options, int pairsMax, DmaMemory memory, PortCounters counters) {
    this.counters = counters;
    sizeMax = options.queueSize();
    ringMemory = new MemorySegment[2 * pairsMax];
    Arrays.setAll(ringMemory, _ -> memory.take(RingFormat.SPLIT.bytes(sizeMax), PAGE));
    tableMemory = new MemorySegment[pairsMax];
    Arrays.setAll(tableMemory, _ -> memory.take(tableBytes(sizeMax), 64));
    receivers = new ReceiveQueue[pairsMax];
    Arrays.setAll(receivers, _ -> new ReceiveQueue(memory, sizeMax, counters));
    transmitter = new TransmitQueue(memory, options.framesInFlight(), counters);
    smallRingMemory = memory.take(smallRingBytes(pairsMax), 64);
    commandBuffer = memory.take(ControlRing.BUFFER_BYTES, 64).address();
  }

  /// The bytes that the constructor takes at most.
  static long memoryBytes(VirtioNetPort.Options options, int pairsMax) {
    int size = options.queueSize();
    long pair =
        2 * (RingFormat.SPLIT.bytes(size) + PAGE) + tableBytes(size) + ReceiveQueue.bytes(size);
    long once =
        TransmitQueue.bytes(options.framesInFlight())
            + smallRingBytes(pairsMax)
            + ControlRing.BUFFER_BYTES;
    // The pages are for alignment.
    return pairsMax * (pair + PAGE) + once + 2 * PAGE;
  }

  private static int tableEntries(int size) {
    return Math.clamp(size, 2, INDIRECT_ENTRIES);
  }

  private static long tableBytes(int size) {
    return IndirectTables.bytes(size, tableEntries(size));
  }

  private static long smallRingBytes(int pairsMax) {
    return SMALL_BYTES * (pairsMax == 1 ? 1 : 2 * DEVICE_PAIRS_MAX + 1);
  }

  /// Sets up all queues of a device that was reset, with receive buffers posted.
  ///
  /// @param features    what was negotiated
  /// @param devicePairs pairs that the device has with these features
  /// @throws TransportException when the device lacks a queue
  void open(VirtioTransport transport, long features, int devicePairs) {
    int pairs = Math.min(devicePairs, receivers.length);
    RingFormat format = RingFormat.of(features);
    boolean indirect = Feature.INDIRECT_DESC.in(features);
    long delta = transport.deviceAddress(0);
    DriverQueue[] rx = new DriverQueue[pairs];
    DriverQueue[] tx = new DriverQueue[pairs];
    for (int pair = 0; pair < pairs; pair++) {
      RingAreas rxRing = ring(transport, 2 * pair, format, sizeMax, ringMemory[2 * pair]);
      RingAreas txRing = ring(transport, 2 * pair + 1, format, sizeMax, ringMemory[2 * pair + 1]);
      rx[pair] = format.driver(rxRing, features, null);
      tx[pair] = format.driver(txRing, features, indirect ? tables(pair, txRing, delta) : null);
      receivers[pair].attach(rx[pair], delta, features);
      receivers[pair].post();
      rx[pair].publish();
      transport.queue(2 * pair, rxRing);
      transport.queue(2 * pair + 1, txRing);
    }
    receive = rx;
    transmit = tx;
    firstPair = 0;
    receiveBroken = false;
    received = pairCounters("rx", pairs);
    transmitter.attach(tx, pairCounters("tx", pairs), delta, indirect ? 1 : DIRECT_ENTRIES);
    for (int queue = 2 * pairs; queue < 2 * devicePairs; queue++) {
      openSmall(transport, features, queue, queue - 2 * pairs + 1);
    }
    int last = 2 * devicePairs;
    control =
        Feature.CTRL_VQ.in(features)
            ? new ControlRing(
                openSmall(transport, features, last, 0), transport, last, commandBuffer)
            : null;
  }

  private Counter[] pairCounters(String direction, int pairs) {
    Counter[] each = new Counter[pairs == 1 ? 0 : pairs];
    Arrays.setAll(each, pair -> counters.shared(direction + "_queue_" + pair + "_frames"));
    return each;
  }

  private IndirectTables tables(int pair, RingAreas ring, long delta) {
    MemorySegment memory = tableMemory[pair];
    int entries = Math.min(tableEntries(sizeMax), ring.size());
    return new IndirectTables(memory, memory.address() + delta, entries);
  }

  /// @param place which of the small rings
  private DriverQueue openSmall(VirtioTransport transport, long features, int queue, int place) {
    RingFormat format = RingFormat.of(features);
    MemorySegment memory = smallRingMemory.asSlice(place * SMALL_BYTES, SMALL_BYTES);
    RingAreas ring = ring(transport, queue, format, SMALL_SIZE, memory);
    DriverQueue opened = format.driver(ring, features, null);
    transport.queue(queue, ring);
    return opened;
  }

  private static RingAreas ring(
      VirtioTransport transport, int queue, RingFormat format, int wanted, MemorySegment memory) {
    int size = Integer.highestOneBit(Math.min(wanted, transport.queueSizeMax(queue)));
    if (size < 2) {
      throw new TransportException(transport.name() + " has no queue " + queue);
    }
    return format.ring(size, memory);
  }

  /// The device was reset or is gone, and accesses no queue any more.
  void detach() {
    transmitter.detach();
    for (ReceiveQueue receiver : receivers) {
      receiver.detach();
    }
    control = null;
  }

  /// The pairs that [#open] gave receive buffers.
  int pairs() {
    return receive.length;
  }

  TransmitQueue transmitter() {
    return transmitter;
  }

  /// The control queue; null when it was not negotiated or the device is not open.
  @Nullable ControlRing control() {
    return control;
  }

  /// Takes up to `max` frames from all pairs. It stops at a broken ring: see [#receiveBroken].
  int receive(Frame[] into, int max) {
    int pairs = receive.length;
    int pair = firstPair;
    firstPair = pair + 1 < pairs ? pair + 1 : 0;
    int count = 0;
    for (int left = pairs; left > 0; left--) {
      int taken = receivers[pair].receive(into, count, max - count);
      if (taken == ReceiveQueue.BROKEN) {
        receiveBroken = true;
        receiveFault = receive[pair].fault();
        return count + receivers[pair].taken();
      }
      count += taken;
      if (pairs > 1 && taken > 0) {
        received[pair].add(taken);
      }
      pair = pair + 1 < pairs ? pair + 1 : 0;
    }
    return count;
  }

  /// The device has broken the rules on a receive queue.
  boolean receiveBroken() {
    return receiveBroken;
  }

  /// The fault of that queue's ring.
  RingFault receiveFault() {
    return receiveFault;
  }

  /// Releases the frames that the device has transmitted.
  ///
  /// @return the fault of a broken transmit ring, otherwise [RingFault#NONE]
  RingFault complete() {
    for (DriverQueue queue : transmit) {
      transmitter.complete(queue);
      if (queue.fault() != RingFault.NONE) {
        return queue.fault();
      }
    }
    return RingFault.NONE;
  }

  /// Posts idle receive buffers and publishes all queues, with at most one notification for each.
  void flush(VirtioTransport transport) {
    for (int pair = 0; pair < receive.length; pair++) {
      // Frames first, and both rings before a fence, which waits for lines that the device has.
      transmit[pair].publish();
      receivers[pair].post();
      receive[pair].publish();
      kick(receive[pair], transport, 2 * pair);
      kick(transmit[pair], transport, 2 * pair + 1);
    }
  }

  private static void kick(DriverQueue queue, VirtioTransport transport, int index) {
    if (queue.kickNeeded()) {
      transport.notifyQueue(index);
    }
  }

  /// Asks for an interrupt at the next received frame.
  ///
  /// @param completions also at the next transmitted frame
  /// @return true when there is one already
  boolean arm(boolean completions) {
    boolean more = false;
    for (int pair = 0; pair < receive.length; pair++) {
      more |= receive[pair].arm();
      if (completions) {
        more |= transmit[pair].arm();
      }
    }
    return more;
  }

  /// Switches the interrupts of the pairs off.
  void disarm() {
    for (int pair = 0; pair < receive.length; pair++) {
      receive[pair].disarm();
      transmit[pair].disarm();
    }
  }

  void confine(Worker worker) {
    for (ReceiveQueue receiver : receivers) {
      receiver.confine(worker);
    }
  }

  /// Receive buffers in frames that are held.
  int held() {
    int held = 0;
    for (ReceiveQueue receiver : receivers) {
      held += receiver.held();
    }
    return held;
  }
}
