# Faults planted in our device, each with the rules whose tests have to find it; written as
# reference-device.yaml.
module: host-backend
package: braid.host
mutants:
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["((long) bytes << 32)", "((long) (bytes + 4) << 32)"]], breaks: [2.7.8.2-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["(head & 0xffff_ffffL) |", "((head ^ 1) & 0xffff_ffffL) |"]], breaks: [2.7.8-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["usedIdx = (usedIdx + 1) & 0xffff;", "usedIdx = (usedIdx + 2) & 0xffff;"]], breaks: [2.7.8-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["return (SplitRing.u16Opaque(avail, FLAGS) & NO_NOTIFICATION) == 0;", "return true;"]], breaks: [2.7.7.2-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["return (SplitRing.u16Opaque(avail, FLAGS) & NO_NOTIFICATION) == 0;", "return false;"]], breaks: [2.7.7.2-3]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["return SplitRing.passed(event, idx, before);", "return SplitRing.passed(event + 1, idx, before);"]], breaks: [2.7.7.2-5]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["SplitRing.u16Release(used, FLAGS, 0);", "SplitRing.u16Release(used, FLAGS, 2);"]], breaks: [2.7.10.2-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitDeviceQueue, change: [["SplitRing.availEventOffset(size), position);", "SplitRing.availEventOffset(size), position + 1);"]], breaks: [2.7.10-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitWalk, change: [["indirect(address, rest & 0xffff_ffffL, left, into)", "left == size ? indirect(address, rest & 0xffff_ffffL, left, into) : broken(RingFault.INDIRECT_TOO_LONG)"]], breaks: [2.7.5.3.2-2]}
  - {module: virtio-spec, package: braid.virtio.ring, in: SplitWalk, change: [["return (flags & DESC_NEXT) != 0", "return (flags & (DESC_NEXT | DESC_WRITE)) != 0"]], breaks: [2.7.5.3.2-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedDeviceQueue, change: [["(word & PackedRing.ID) | PackedRing.WRITE | bytes", "(word & PackedRing.ID) | bytes"]], breaks: [2.8.4-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedRing, change: [["return position < size ? AVAIL | USED : 0;", "return AVAIL | USED;"]], breaks: [2.8.1-1, 2.8.22-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedRing, change: [["return flags != NEVER;", "return true;"]], breaks: [2.8.10-3]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedRing, change: [["AT_ENTRY << 16 : ALWAYS", "AT_ENTRY << 16 : NEVER << 16"]], breaks: [2.8.10-6]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedRing, change: [["return distance(before, event, size) <", "return distance(before, event, size) + 1 <"]], breaks: [2.8.10-4]}
  - {module: virtio-spec, package: braid.virtio.ring, in: PackedWalk, change: [["boolean mixed = n > 1 ||", "boolean mixed = (rest & PackedRing.WRITE) != 0 || n > 1 ||"]], breaks: [2.8.7-1]}
  - {module: virtio-spec, package: braid.virtio.ring, in: DescriptorWalk, change: [["if (bytes == 0) {", "if (bytes == 0 || bytes > 32) {"]], breaks: [2.7.5.3-1, 2.8.7-2]}
  - {in: GuestTransmitQueue, change: [["Memory.copy(data + before, frame.head(),", "Memory.copy(data + before + (Memory.getLong(data) & 8), frame.head(),"]], breaks: [5.1.6.2.2-1]}
  - {in: VirtioHeader, change: [["if (guestCsum) {", "if (guestCsum || flags != 0) {"]], breaks: [5.1.6.4.1-5, 5.1.6.4.1-6]}
  - {in: VirtioHeader, change: [["case GSO_TCPV4 -> guestTso4 && (!ecn || guestEcn);", "case GSO_TCPV4 -> true;"]], breaks: [5.1.6.4.1-7, 5.1.6.4.1-14]}
  - {in: VirtioHeader, change: [["case GSO_TCPV6 -> guestTso6 && (!ecn || guestEcn);", "case GSO_TCPV6 -> true;"]], breaks: [5.1.6.4.1-9]}
  - {in: VirtioHeader, change: [["case GSO_UDP_L4 -> guestUso && !ecn;", "case GSO_UDP_L4 -> true;"]], breaks: [5.1.6.4.1-10]}
  - {in: VirtioHeader, change: [["guestTso4 && (!ecn || guestEcn)", "guestTso4"]], breaks: [5.1.6.4.1-11]}
  - {in: GuestReceiveQueue, change: [["patch(NetHeader.NUM_BUFFERS, chains & 0xff);", "patch(NetHeader.NUM_BUFFERS, chains - 1 & 0xff);"]], breaks: [5.1.6.4.1-2, 5.1.6.4.1-3, 5.1.6.4.1-4]}
  - {in: PlainDelivery, change: [["int last = PLAIN_LAST;", "int last = 0;"]], breaks: [5.1.6.4.1-1]}
  - {in: ReceiveFilter, change: [["open = in(PROMISCUOUS);", "open = true;"]], breaks: [5.1.6.5.1.1-2, 5.1.6.5.2.1-4]}
  - {in: ReceiveFilter, change: [["return in(NO_BROADCAST) ? broadcast : null;", "return null;"]], breaks: [5.1.6.5.1.1-8]}
  - {in: ReceiveFilter, change: [["in(NO_MULTICAST) || !(all || has(to))", "!(all || has(to))"]], breaks: [5.1.6.5.1.1-6]}
  - {in: ReceiveFilter, change: [["id > 0 && (vlans", "id > 4095 && (vlans"]], breaks: [5.1.6.5.3.1-3]}
  - {in: ControlCommands, change: [["static final byte ERR = 1;", "static final byte ERR = 0;"]], breaks: [5.1.6.5-2]}
  - {in: EventFdNotifier, change: [["Fd to = fd;", "Fd to = Math.random() < 0.9 ? null : fd;"]], breaks: [2.7.7.2-3]}
  - {package: braid.host.memory, in: DirtyLog, change: [["1L << page);", "1L << page + 1);"]], breaks: [Migration-1]}
  - {package: braid.host.session, in: VhostUserSession, change: [["reply(header.id(), VhostUserReply.ack(true));", "reply(header.id(), VhostUserReply.ack(false));"]], breaks: [REPLY_ACK-2]}
  - {package: braid.host.session, in: VhostUserSession, change: [["Features.check(offered, ours);", ""]], breaks: [SET_FEATURES]}
  - {package: braid.host.session, in: VhostUserSession, change: [["rings.enable(ring, on);", "rings.enable(ring, true);"]], breaks: [Ring states-2, Ring states-3, SET_VRING_ENABLE-1]}
  - {package: braid.host.session, in: VhostUserSession, change: [["status = bits & ~DeviceStatus.NEEDS_RESET;", "status |= bits;"]], breaks: [2.4.1-1, GET_STATUS-1]}
  - {package: braid.host.session, in: VhostUserSession, change: [["case SetOwner(), ResetOwner() -> {}", "case SetOwner() -> {} case ResetOwner() -> rings.stopAll();"]], breaks: [RESET_OWNER-1]}
  - {package: braid.host.session, in: GuestRings, change: [["return format().toldBase(stop(ring));", "return stop(ring);"]], breaks: [GET_VRING_BASE-2]}
  - {package: braid.host.session, in: GuestRings, change: [["return ring.enabled() || !Feature.PROTOCOL_FEATURES.in(features);", "return ring.enabled();"]], breaks: [Ring states-7]}
  - {package: braid.host.session, in: ConfigSpace, change: [["bytes < NetConfig.MTU_MIN || bytes >", "bytes >"]], breaks: [NET_SET_MTU-2]}
  - {package: braid.host.session, in: GuestRings, change: [["device.each(part -> part.space().forgetTranslations());", ""]], breaks: [IOMMU support-2, IOMMU support-3]}
  - {package: braid.host.session, in: GuestRings, change: [["ring.running() && base >= 0 ? base : ring.base()", "Math.max(base, 0)"]], breaks: [GET_VRING_BASE-4]}
  - {in: ControlCommands, change: [["report.by(hash);", ""]], breaks: [5.1.6.4.3-1]}
