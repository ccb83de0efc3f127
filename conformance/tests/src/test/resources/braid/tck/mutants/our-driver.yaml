# Faults planted in our driver and its front-end, each with the rules that show it; written as
# reference-device.yaml. "packed" is the kind of ring that the kit offers.
module: guest-frontend
package: braid.guest
mutants:
  - {in: TransmitQueue, change: [["Memory.putInt(header + NetHeader.CSUM_OFFSET, 0);", "Memory.putInt(header + NetHeader.CSUM_OFFSET, 1 << 16);"]], breaks: [5.1.6.2.1-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["return SplitRing.passed(event, idx, before);", "return idx % 4 != 0 && SplitRing.passed(event, idx, before);"]], breaks: [2.7.10.1-6]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["return SplitRing.passed(event, idx, before);", "return true;"]], breaks: [2.7.10.1-7]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["SplitRing.u16Release(avail, SplitRing.usedEventOffset(size), lastUsed);", "SplitRing.u16Release(avail, SplitRing.usedEventOffset(size), lastUsed); SplitRing.u16Release(avail, FLAGS, 1);"]], breaks: [2.7.7.1-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["SplitRing.u16Release(avail, IDX, idx);", "SplitRing.u16Release(avail, IDX, idx % 8 == 7 ? idx - 300 : idx);"]], breaks: [2.7.6.1-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["long flags = write ? (long) DESC_WRITE << 32 : 0;", "long flags = 0;"]], breaks: [5.1.2-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["published = idx;", "published = idx; for (int i = 0; size > 4 && i < size; i++) { desc.set(SplitRing.U16, 16L * i + 14, (short) idx); }"]], breaks: [3.3.1-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDriverQueue, change: [["avail.set(SplitRing.U16, RING + 2L * (idx & mask), (short) head);", "avail.set(SplitRing.U16, RING + 2L * (idx & mask), (short) (head & ~1));"]], breaks: [2.7.13-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedDriverQueue, packed: true, change: [["return PackedRing.wanted(device, eventIdx, before, now, size);", "return true;"]], breaks: [2.8.21.3.1-3]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedDriverQueue, packed: true, change: [["return PackedRing.wanted(device, eventIdx, before, now, size);", "return now % 4 != 0 && PackedRing.wanted(device, eventIdx, before, now, size);"]], breaks: [2.8.21.3.1-2]}
  - {in: VhostUserChannel, change: [["long bits = taken & features;", "long bits = taken | 1L << 45;"]], breaks: [2.2.1-4]}
  - {in: VhostUserChannel, change: [["new FrontendMessage.SetVringNum(queue, ring.size())", "new FrontendMessage.SetVringNum(queue, ring.size() - 1)"]], breaks: [4.1.4.3.2-3]}
  - {in: VhostUserChannel, change: [["new FrontendMessage.SetStatus(DeviceStatus.FEATURES_OK.bits())", "new FrontendMessage.SetStatus(8)"]], breaks: [2.1.1-1, 3.1.1-1]}
  - {in: VhostUserChannel, packed: true, change: [["ring.format().toldBase(ring.format().firstBase)", "ring.format().firstBase"]], breaks: [Packed positions-1]}
  # The control queue and the link. With packed rings the kit offers no RSS, so pairs are set by count.
  - {in: Negotiation, change: [["          Feature.CTRL_VQ,", ""], ["return Features.reduce(", "return ("]], breaks: [2.2.1-2]}
  - {in: VhostUserChannel, change: [["long bits = taken & features;", "long bits = taken & features & ~Feature.CTRL_RX.mask();"]], breaks: [5.1.6.5.1.2-1, 5.1.6.5.2.2-1]}
  - {in: VhostUserChannel, change: [["long bits = taken & features;", "long bits = taken & features & ~Feature.CTRL_VLAN.mask();"]], breaks: [5.1.6.5.3-1]}
  - {in: VhostUserChannel, change: [["long bits = taken & features;", "long bits = taken & features & ~Feature.RSS.mask();"]], breaks: [5.1.6.5.7.2-1]}
  - {in: ControlCommand, change: [["(on ? 1 : 0)", "(on ? -1 : 0)"]], breaks: [5.1.6.5.1-1]}
  - {in: ControlCommand, change: [["mac -> !Ethernet.group(mac)", "mac -> true"], ["filter(Ethernet::group)", "filter(mac -> false)"]], breaks: [5.1.6.5.2.2-3]}
  - {in: ControlCommand, change: [["putShort((short) id)", "putShort(Short.reverseBytes((short) id))"]], breaks: [5.1.6.5.3-2]}
  - {in: ControlCommand, packed: true, change: [["putShort((short) count)", "putShort((short) (2 * count))"]], breaks: [5.1.6.5.6.1-1, 5.1.6.5.6.1-2]}
  - {in: DriverQueues, change: [["transmitter.attach(tx, ", "transmitter.attach(new DriverQueue[] {tx[1], tx[0]}, "], ["return receive.length;", "return 1;"]], breaks: [5.1.6.5.6.1-3]}
  - {in: ControlCommand, change: [["(i % pairs)", "(2 * (i % pairs))"]], breaks: [5.1.6.5.7.2-2]}
  - {in: ControlCommand, change: [["Math.min(RSS_ENTRIES, limits.entries()));", "Math.min(RSS_ENTRIES, limits.entries())) - 1;"]], breaks: [5.1.6.5.7.2-3]}
  - {in: ControlCommand, change: [["data.putInt(limits.types() & ToeplitzHash.TYPES);", "data.putInt(0x1ff);"]], breaks: [5.1.6.5.7.2-5]}
  - {in: ControlCommand, change: [["data.putShort((short) pairs);", "data.putShort((short) 0);"]], breaks: [5.1.6.5.7.1-1]}
  - {in: DriverQueues, change: [["      receivers[pair].attach(rx[pair], delta, features);", "      receivers[0].attach(rx[0], delta, features);"]], breaks: [5.1.6.3.1-4]}
  - {in: ControlRing, change: [["if (queue.kickNeeded()) {", "if (true) {"]], breaks: [2.7.10.1-7]}
  - {in: VirtioNetPort, change: [["announce.run();\n        submitCommand();", "submitCommand();"]], breaks: [5.1.6.5.4.1-1]}
  - {in: DeviceSettings, change: [["acknowledgementDue = true;", ""]], breaks: [5.1.6.5.4.1-2]}
  - {in: VhostUserTransport, change: [["present.config(deviceFeatures());", "present.config(deviceFeatures() & ~Features.of(Feature.RSS, Feature.SPEED_DUPLEX));"]], breaks: [5.1.4.2-11]}
