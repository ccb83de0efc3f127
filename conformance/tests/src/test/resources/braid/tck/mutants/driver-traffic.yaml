# Faults planted in our driver that show only under traffic, written as our-driver.yaml. Each must
# give exactly one finding. A comment names the project whose fixed bug a fault models.
module: guest-frontend
package: braid.guest
mutants:
  - {in: ReceiveQueue, change: [["ring != null && idleCount > 0", "false"]], breaks: [5.1.5-1]}
  # BlueOS: receive buffers were not recycled.
  - {in: ReceiveQueue, change: [["      held--;", "      held--; idleCount--;"]], breaks: [2.6-1]}
  # rcore-os/virtio-drivers: used_event was never updated.
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["SplitRing.usedEventOffset(size), lastUsed);", "SplitRing.usedEventOffset(size), 0);"]], breaks: [5.1.5-1]}
  - {in: ReceiveQueue, change: [["Frame frame = alone();", "Frame frame = alone(); if (frame != null && ++seen % 256 == 0) { frame.release(); continue; }"], ["private int held;", "private int held, seen;"]], breaks: [2.6-2]}
  # Solo5: a ring whose buffers were all used looked like one without news.
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["usedSeen = idx;", "if (size > 16 && (idx & mask) == (lastUsed & mask)) { return false; } usedSeen = idx;"]], breaks: [2.6-3]}
  - {in: TransmitQueue, change: [["int free = ring.free();", "stopped |= freeSlotCount == 0; int free = stopped ? 0 : ring.free();"], ["private int inFlight;", "private int inFlight; private boolean stopped;"]], breaks: [2.6-4]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["int chain = (int) id;", "int chain = (int) id; if (writable[chain] > 1 && (char) serial[chain] != (char) (position + done)) { broken(RingFault.USED_ID_NOT_OUTSTANDING); return 0; }"]], breaks: [2.6-5]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["int chain = (int) id;", "int chain = (int) id; if (writable[chain] == 0 && (char) serial[chain] != (char) (position + done)) { broken(RingFault.USED_ID_NOT_OUTSTANDING); return 0; }"]], breaks: [2.6-6]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedDriverQueue, packed: true, change: [["inOrder = Feature.IN_ORDER.in(features);", "inOrder = false;"]], breaks: [2.6-7]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["usedSeen = idx;", "if (idx < lastUsed) { return false; } usedSeen = idx;"]], breaks: [2.6-8]}
  # Solo5: the transmit indices were compared without regard to their wrap.
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["usedSeen = idx;", "if (writable[0] == 0 && published > 0 && published < idx) { broken(RingFault.USED_INDEX_JUMP); return false; } usedSeen = idx;"]], breaks: [2.6-8]}
  - {in: ReceiveQueue, change: [["Math.min(told, frame.length());", "told; if (headers > frame.length()) { return false; }"]], breaks: [5.1.6.4.2-3]}
  - {in: ReceiveQueue, change: [["frame.headLength(filled -", "frame.headLength(Math.min(filled, 1514) -"]], breaks: [5.1.6.4-1]}
  - {in: ReceiveQueue, change: [["if (buffers == 1) {", "if (buffers >= 1) {"]], breaks: [5.1.6.4-2]}
  - {in: ReceiveQueue, change: [["} else if (sound(frame)) {", "} else if (sound(frame) && (Memory.getByte(frame.base()) & 1) == 0) {"]], breaks: [5.1.6.4-3]}
  - {in: ReceiveQueue, change: [["frames[buffer].base(), filled);", "frames[buffer].base() + 12, Math.max(1, filled - 12));"]], breaks: [5.1.6.4-4]}
  # seL4's sDDF: the length came from the descriptor, and not from the used ring.
  - {in: ReceiveQueue, change: [["frame.headLength(filled -", "frame.headLength(BUFFER_BYTES -"]], breaks: [2.7.8.3-1]}
  # OSv: without MRG_RXBUF, one-page buffers were offered for large frames.
  - {in: Negotiation, change: [["          Feature.MRG_RXBUF,", ""]], breaks: [5.1.6.3.1-1]}
  - {in: DriverQueues, change: [["kick(receive[pair], transport, 2 * pair);", "if (kicks++ < 4) { kick(receive[pair], transport, 2 * pair); }"], ["  private static void kick(", "  private long kicks; private static void kick("]], breaks: [2.7.10.1-6]}
