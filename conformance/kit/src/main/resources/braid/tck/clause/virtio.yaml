# The rules of VIRTIO 1.3 (csd01) for a network device, its driver and their rings, in our own words.
#
# Each clause is [kind, text] or [kind, text, why it cannot be seen from the other side]. A kind is
# must, must not, should, should not, or is: a statement of how something works, which the
# specification does not mark as a requirement. A clause's number is its section's and its place
# there, so new ones go to the end.
#
# Some tests also run without the feature that one of their rules is about. `needs` names it, and
# the test's pass counts for that rule only if it was negotiated.
document: VIRTIO
revision: 1.3 (csd01)
needs:
  2.7.7.2-5: EVENT_IDX
  2.7.10-2: EVENT_IDX
  2.8.10-7: EVENT_IDX
  5.1.4.2-7: MTU
  5.1.4.2-13: CTRL_RX_EXTRA
reasons:
  - &machine the machine's own virtio device sees this; a vhost-user back-end does not
  - &frontEnd the front-end does this; the back-end is not asked
  - &inside nothing outside the other side's own program depends on it
  - &barrier a missing barrier shows only as a damaged frame, and seldom
  - &nobody no front-end passes this feature to a back-end
  - &legacy only legacy devices and drivers have it
  - &hidden a front-end may hide the feature from its driver, so no test can fail
sections:
  - section: "2.1.1"
    title: Device status, the driver's part
    side: driver
    clauses:
      - [must, set the status bits of the steps that it has taken]
      - [must not, clear a status bit]
      - [must, reset a device before it tries again after FAILED, *machine]
      - [should not, rely on the device finishing anything while DEVICE_NEEDS_RESET is set, *machine]
  - section: "2.1.2"
    title: Device status, the device's part
    side: device
    clauses:
      - [must not, use buffers or notify before DRIVER_OK, "vhost-user says that a ring starts with its first kick; see Ring states"]
      - [should, set DEVICE_NEEDS_RESET when only a reset helps, *frontEnd]
      - [must, notify of a configuration change when it has set DEVICE_NEEDS_RESET, *frontEnd]
  - section: "2.2.1"
    title: Feature bits, the driver's part
    side: driver
    clauses:
      - [must not, accept a feature that the device does not offer]
      - [must not, accept a feature without those that it requires]
      - [must, check the offered features, *inside]
      - [must not, accept a bit that is reserved or undefined]
      - [should, go on without a feature that the device lacks, "it would take a device with fewer features for each bit"]
      - [must not, fail because an unknown feature is offered]
  - section: "2.2.2"
    title: Feature bits, the device's part
    side: device
    clauses:
      - [must not, offer a feature without those that it requires]
      - [should, accept any valid subset of what it offers]
      - [must not, offer a bit that it would not support]
      - [should not, refuse after a reset what it accepted before]
  - section: "2.4.1"
    title: Device reset, the device's part
    side: device
    clauses:
      - [must, show a status of 0 after a reset]
      - [must not, notify or touch the queues after a reset until the driver starts it again]
  - section: "2.4.2"
    title: Device reset, the driver's part
    side: driver
    clauses:
      - [should, take a reset as done when the status reads 0, *machine]
  - section: "2.5.1"
    title: Configuration space, the driver's part
    side: driver
    clauses:
      - [must not, take a read of more than 32 bits as atomic, *machine]
      - [must, look for a field's feature before it reads the field, *machine]
      - [must not, ask for an exact size of configuration space, *machine]
      - [should, only check that it is large enough, *machine]
  - section: "2.5.2"
    title: Configuration space, the device's part
    side: device
    clauses:
      - [must, let every offered field be read before features are agreed on]
  - section: "2.6"
    title: Virtqueues of both layouts, the driver's part
    side: driver
    clauses:
      - [is, "the driver takes used buffers back and offers new ones, lap after lap"]
      - [is, "the driver processes each used buffer, without waiting for a later one"]
      - [is, the device may use all receive buffers at once]
      - [is, transmit buffers may stay with the device until the driver has no more]
      - [is, "without IN_ORDER, the device may use receive buffers in any order"]
      - [is, "without IN_ORDER, the device may use transmit buffers in any order"]
      - [is, "with IN_ORDER, one used entry may stand for a batch of buffers (2.7.9, 2.8.8)"]
      - [is, "a queue goes on after 65,536 buffers, when 16-bit indices wrap (2.7.13.3)"]
  - section: "2.6.1.1.1"
    title: Reset of one queue, the device's part
    side: device
    clauses:
      - [must not, work on a queue that was reset, "by vhost-user a queue is reset by stopping it; see GET_VRING_BASE"]
      - [must, forget the queue's positions, "by vhost-user a queue is reset by stopping it; see SET_VRING_BASE"]
  - section: "2.6.1.1.2"
    title: Reset of one queue, the driver's part
    side: driver
    clauses:
      - [must, check that the queue was reset, *machine]
  - section: "2.6.1.2.1"
    title: A queue after its reset, the device's part
    side: device
    clauses:
      - [must, take the queue's new size and addresses]
  - section: "2.6.1.2.2"
    title: A queue after its reset, the driver's part
    side: driver
    clauses:
      - [must, set the queue up as the first time, *machine]
  - section: "2.7.1"
    title: Layout of a split virtqueue
    side: driver
    clauses:
      - [must, "align descriptors to 16 bytes, the available ring to 2, the used ring to 4"]
  - section: "2.7.4.1"
    title: Message framing, the device's part
    side: device
    clauses:
      - [must not, expect a certain arrangement of descriptors]
  - section: "2.7.4.2"
    title: Message framing, the driver's part
    side: driver
    clauses:
      - [must, place what the device writes after what it reads]
      - [should not, use more descriptors than a buffer needs]
  - section: "2.7.5"
    title: Descriptors
    side: driver
    clauses:
      - [is, "addresses and lengths lie in the guest's memory, and next in the table"]
  - section: "2.7.5.1"
    title: Descriptors, the device's part
    side: device
    clauses:
      - [must not, write a buffer that it may only read]
      - [should not, read a buffer that it may only write, *inside]
      - [must not, write a descriptor]
  - section: "2.7.5.2"
    title: Descriptors, the driver's part
    side: driver
    clauses:
      - [must not, "make a chain of more than 2^32 bytes, so no loop either"]
      - [must, "with IN_ORDER, let next point to the descriptor that follows"]
  - section: "2.7.5.3"
    title: Indirect descriptors
    side: device
    clauses:
      - [is, with INDIRECT_DESC a buffer may lie in a table of descriptors]
  - section: "2.7.5.3.1"
    title: Indirect descriptors, the driver's part
    side: driver
    clauses:
      - [must not, use a table without the feature]
      - [must not, refer to a table from within a table]
      - [must not, make a chain longer than the queue]
      - [must not, set INDIRECT and NEXT in one descriptor]
      - [must, "with IN_ORDER, fill a table in order"]
  - section: "2.7.5.3.2"
    title: Indirect descriptors, the device's part
    side: device
    clauses:
      - [must, ignore the WRITE flag of the descriptor that refers to a table]
      - [must, take a chain of ordinary descriptors that ends with a table]
  - section: "2.7.6"
    title: Available ring
    side: device
    clauses:
      - [is, buffers are taken from the available ring one after the other]
  - section: "2.7.6.1"
    title: Available ring, the driver's part
    side: driver
    clauses:
      - [must not, take the available index back]
  - section: "2.7.7.1"
    title: Notifications of used buffers, the driver's part
    side: driver
    clauses:
      - [must, "without EVENT_IDX, set flags to 0 or 1"]
      - [must, "with EVENT_IDX, set flags to 0"]
      - [must, bear notifications without a reason]
  - section: "2.7.7.2"
    title: Notifications of used buffers, the device's part
    side: device
    clauses:
      - [must, "without EVENT_IDX, ignore used_event"]
      - [should not, "without EVENT_IDX, notify while flags is 1"]
      - [must, "without EVENT_IDX, notify while flags is 0"]
      - [must, "with EVENT_IDX, ignore flags"]
      - [must, "with EVENT_IDX, notify when the used index passes used_event"]
      - [should not, "with EVENT_IDX, notify otherwise"]
  - section: "2.7.8"
    title: Used ring
    side: device
    clauses:
      - [is, a used buffer is named by its first descriptor]
      - [is, every buffer comes back once]
  - section: "2.7.8.2"
    title: Used ring, the device's part
    side: device
    clauses:
      - [must, write len before the index, *barrier]
      - [must, have written at least len bytes before the index]
  - section: "2.7.8.3"
    title: Used ring, the driver's part
    side: driver
    clauses:
      - [must not, rely on a buffer beyond the first len bytes]
  - section: "2.7.9"
    title: Use in order
    side: device
    clauses:
      - [is, "with IN_ORDER, buffers of a split ring come back in their order"]
  - section: "2.7.10"
    title: Notifications of available buffers
    side: device
    clauses:
      - [is, a driver that notifies only while flags is 0 is served]
      - [is, "with EVENT_IDX, a driver that notifies only at avail_event is served"]
  - section: "2.7.10.1"
    title: Notifications of available buffers, the driver's part
    side: driver
    clauses:
      - [must, set the used ring's flags to 0 at first]
      - [must, "without EVENT_IDX, ignore avail_event"]
      - [should not, "without EVENT_IDX, notify while flags is 1"]
      - [must, "without EVENT_IDX, notify while flags is 0"]
      - [must, "with EVENT_IDX, ignore flags"]
      - [must, "with EVENT_IDX, notify when the available index passes avail_event"]
      - [should not, "with EVENT_IDX, notify otherwise"]
  - section: "2.7.10.2"
    title: Notifications of available buffers, the device's part
    side: device
    clauses:
      - [must, "without EVENT_IDX, set flags to 0 or 1"]
      - [must, "with EVENT_IDX, set flags to 0"]
      - [must, bear notifications without a reason]
  - section: "2.7.13"
    title: Supplying buffers
    side: driver
    clauses:
      - [is, "a buffer that the device has is not offered again, and there are never more than the queue holds"]
  - section: "2.7.13.3.1"
    title: The available index
    side: driver
    clauses:
      - [must, order its writes before it moves the index, *barrier]
  - section: "2.7.13.4.1"
    title: Notifying
    side: driver
    clauses:
      - [must, order the index before it reads whether to notify, *barrier]
  - section: "2.8.1"
    title: Wrap counters
    side: device
    clauses:
      - [is, "a used descriptor has both flags equal to the device's wrap counter, which changes at the end of the ring"]
  - section: "2.8.4"
    title: Length of a packed ring's buffer
    side: device
    clauses:
      - [is, the length of a used descriptor is what the device has written]
  - section: "2.8.5"
    title: Lists of descriptors
    side: device
    clauses:
      - [is, "a buffer may lie in any number of descriptors, whose last one has the id"]
  - section: "2.8.7"
    title: Indirect descriptors of a packed ring
    side: device
    clauses:
      - [is, the WRITE flag of the descriptor that refers to a table means nothing]
      - [is, with INDIRECT_DESC a buffer may lie in a table of descriptors]
  - section: "2.8.8"
    title: Use in order, packed ring
    side: device
    clauses:
      - [is, "with IN_ORDER, buffers come back in their order"]
  - section: "2.8.10"
    title: Event suppression
    side: device
    clauses:
      - [is, the device only reads the driver area]
      - [is, a driver that asks for notifications gets them]
      - [is, a driver that does not is left alone]
      - [is, "with EVENT_IDX, a notification comes at the descriptor that was asked for"]
      - [is, "with EVENT_IDX, none comes before"]
      - [is, a driver that notifies only when the device area asks for it is served]
      - [is, "with EVENT_IDX, the same holds at the device's descriptor"]
  - section: "2.8.11"
    title: Layout of a packed virtqueue
    side: driver
    clauses:
      - [must, align the ring to 16 bytes and both areas to 4]
  - section: "2.8.12"
    title: Order of a packed ring
    side: device
    clauses:
      - [must, begin with descriptors in the order of the ring]
      - [must, write used descriptors in the order in which they were done, "a device of one queue that copies frames has no other order than that of the ring"]
  - section: "2.8.14"
    title: Event suppression areas
    side: device
    clauses:
      - [is, "flags are 0 or 1, and 2 only with EVENT_IDX"]
  - section: "2.8.15"
    title: Descriptors of a packed ring, the device's part
    side: device
    clauses:
      - [must not, write a buffer that it may only read]
      - [should not, read a buffer that it may only write, *inside]
      - [must not, use a descriptor before it is available]
      - [must not, change a descriptor after it was marked as used]
  - section: "2.8.16"
    title: Descriptors of a packed ring, the driver's part
    side: driver
    clauses:
      - [must not, change a descriptor that is not used]
      - [must not, change a descriptor after it was made available]
      - [must, "tell its next position when it notifies, with NOTIFICATION_DATA", *nobody]
  - section: "2.8.17"
    title: Lists of descriptors, the driver's part
    side: driver
    clauses:
      - [must not, make a list longer than the device allows, "no back-end can tell a limit of its own"]
      - [must not, make a list longer than the queue]
      - [must, place what the device writes after what it reads]
      - [must, have room for a whole list before it begins, "a list that does not fit shows as a used descriptor that is overwritten: see 2.8.16"]
      - [must not, make the first descriptor available before the others]
  - section: "2.8.18"
    title: Lists of descriptors, the device's part
    side: device
    clauses:
      - [must, use a list's descriptors in their order]
  - section: "2.8.19"
    title: Indirect descriptors of a packed ring, the driver's part
    side: driver
    clauses:
      - [must not, use a table without the feature]
      - [must not, set any flag but WRITE in a table]
      - [must not, make a table longer than the device allows, "no back-end can tell a limit of its own"]
      - [must not, set INDIRECT in a list]
  - section: "2.8.21"
    title: Supplying buffers, packed ring
    side: device
    clauses:
      - [is, notifications without a reason do no harm]
  - section: "2.8.21.1.1"
    title: Making descriptors available
    side: driver
    clauses:
      - [must, order its writes before it sets the flags, *barrier]
  - section: "2.8.21.3.1"
    title: Notifying, packed ring
    side: driver
    clauses:
      - [must, order the flags before it reads the device area, *barrier]
      - [is, notify when the device area asks for it]
      - [is, and not otherwise]
  - section: "2.8.22"
    title: Receiving used buffers, packed ring
    side: device
    clauses:
      - [is, "a used descriptor stands where its buffer's first one was taken, and the next after all of them"]
  - section: "3.1.1"
    title: Initialization
    side: driver
    clauses:
      - [must, "take the steps in their order: ACKNOWLEDGE, DRIVER, features, FEATURES_OK, queues, DRIVER_OK"]
      - [must not, accept more features after FEATURES_OK]
      - [must, read the status again after FEATURES_OK, *machine]
      - [should, set FAILED when it gives up, "it would take a device that refuses every set of features"]
      - [must not, go on after it gave up, "it would take a device that refuses every set of features"]
      - [must not, notify before DRIVER_OK]
  - section: "3.3.1"
    title: Cleaning up
    side: driver
    clauses:
      - [must not, change a buffer's descriptors while the device has it]
      - [must, stop a queue before it takes buffers back, it shows only in the guest]
  - section: "4.1.2.2"
    title: PCI discovery
    side: driver
    clauses:
      - [must, "take vendor 0x1AF4 with device 0x1040 plus the virtio device's number", *machine]
      - [must, take the transitional device number, *machine]
      - [must, take every revision, *machine]
  - section: "4.1.3.1"
    title: PCI device layout
    side: driver
    clauses:
      - [must, access fields in their own width and alignment, *machine]
  - section: "4.1.4.1"
    title: PCI capabilities
    side: driver
    clauses:
      - [must, ignore capabilities of a reserved type, *machine]
      - [should, use the first of each type that it supports, *machine]
      - [must, take a capability that is longer than it knows, *machine]
      - [must, ignore capabilities with a reserved BAR, *machine]
      - [should, map only what it needs, *machine]
      - [must, take a structure that is longer than it needs, *machine]
      - [must not, write into a capability other than PCI_CFG, *machine]
  - section: "4.1.4.3.2"
    title: PCI common configuration
    side: driver
    clauses:
      - [must not, write fields that belong to the device, *machine]
      - [must not, write a queue size of 0 for a packed ring]
      - [must not, write a queue size that is not a power of 2 for a split ring]
      - [must, set a queue up before it enables it]
      - [must, wait for a status of 0 after a reset, *machine]
      - [must not, write 0 to queue_enable]
      - [must, wait for a queue's reset, *machine]
      - [must, use administration queues from their own range, *machine]
  - section: "4.1.4.5.2"
    title: PCI interrupt status
    side: driver
    clauses:
      - [should not, read the ISR status with MSI-X, *machine]
  - section: "4.1.4.8.2"
    title: PCI vendor data
    side: driver
    clauses:
      - [should not, use vendor data for more than reports, *machine]
      - [must, look at the vendor before it reads or writes its data, *machine]
  - section: "4.1.4.9.2"
    title: PCI configuration access
    side: driver
    clauses:
      - [must not, access it unaligned, *machine]
      - [must not, reach through it beyond the other structures, *machine]
  - section: "4.1.5.1.2.2"
    title: PCI interrupt vectors
    side: driver
    clauses:
      - [must, take a device with any number of vectors, *machine]
      - [must not, ask for a vector beyond the table, *machine]
      - [must, check that a vector was taken, *machine]
  - section: "4.1.5.2.1"
    title: PCI notifications of available buffers
    side: driver
    clauses:
      - [must, write 16 bits without NOTIFICATION_DATA, *machine]
      - [must, write 32 bits with it, *machine]
      - [must, write the queue's number or what the device gave for it, *machine]
  - section: "4.1.5.4.2"
    title: PCI notification of configuration changes
    side: driver
    clauses:
      - [must, take one interrupt for configuration and queues, *machine]
  - section: "5.1.2"
    title: Queues of a network device
    side: driver
    clauses:
      - [is, "receive queues have even numbers, transmit queues odd ones, the control queue comes last"]
  - section: "5.1.3.1"
    title: Features that need others
    side: device
    clauses:
      - [is, each offered feature comes with those that it needs]
  - section: "5.1.4.1"
    title: Configuration of a network device
    side: device
    clauses:
      - [must, set max_virtqueue_pairs to 1 to 0x8000]
      - [must, set mtu to 68 to 65535]
      - [should, set mtu to at least 1280]
      - [must not, change mtu]
      - [must not, pass on to the driver frames beyond the MTU]
      - [must, send frames up to the MTU in one piece]
      - [must, set rss_max_key_size to at least 40]
      - [must, set rss_max_indirection_table_length to at least 128]
      - [must, set speed to Mbit/s or unknown]
      - [must, set duplex to 0 or 1 or unknown]
      - [should not, change speed and duplex while the link is up]
      - [should not, offer HASH_REPORT without CTRL_VQ]
      - [should not, offer CTRL_RX_EXTRA without CTRL_VQ]
  - section: "5.1.4.2"
    title: Configuration of a network device, the driver's part
    side: driver
    clauses:
      - [must not, write configuration space]
      - [should, accept MAC, *hidden]
      - [must, use the address of the device]
      - [should, use a locally administered address when there is none, "the kit always gives one"]
      - [should, read the link from the bottom bit of status, "it shows only in the guest"]
      - [should, accept MTU, *hidden]
      - [must, give buffers for a frame of the MTU]
      - [must not, send frames beyond the MTU]
      - [should, accept STANDBY, *nobody]
      - [must, take other values of speed and duplex as unknown, "it shows only in the guest"]
      - [should, read speed and duplex again after a change]
      - [should not, accept HASH_REPORT without CTRL_VQ, the kit does not offer HASH_REPORT]
      - [should not, accept CTRL_RX_EXTRA without CTRL_VQ]
  - section: "5.1.5"
    title: Initialization of a network device
    side: driver
    clauses:
      - [is, "the driver sets its queues up and offers receive buffers, and then frames pass both ways"]
  - section: "5.1.6"
    title: Header of a packet
    side: driver
    clauses:
      - [is, each packet to send begins with a header of 12 bytes]
  - section: "5.1.6.2"
    title: Sending packets
    side: device
    clauses:
      - [is, a frame that the driver sends leaves unchanged]
      - [is, "a frame with NEEDS_CSUM leaves with its checksum complete, or marked so for the next one"]
      - [is, "a frame with a gso_type leaves in segments, or marked so for the next one"]
  - section: "5.1.6.2.1"
    title: Sending packets, the driver's part
    side: driver
    clauses:
      - [must, set num_buffers to 0]
      - [must, "without CSUM, set flags to 0"]
      - [should, "without CSUM, send complete checksums"]
      - [must not, ask for TCP segments over IPv4 without HOST_TSO4]
      - [must not, ask for TCP segments over IPv6 without HOST_TSO6]
      - [must not, ask for UDP fragments without HOST_UFO]
      - [must not, ask for UDP segments without HOST_USO]
      - [should not, "send TCP to be cut with a congestion bit, unless with HOST_ECN"]
      - [must, mark such a frame with GSO_ECN, "it would take a guest that meets congestion"]
      - [must, "with NEEDS_CSUM, leave the pseudo header's sum in the frame"]
      - [must, "with NEEDS_CSUM, point to the checksum's place"]
      - [must, set gso_type to NONE without any of these features]
      - [must, set NEEDS_CSUM and gso_size with a gso_type]
      - [must, "with GUEST_HDRLEN, set hdr_len to the exact length of the headers"]
      - [should, set hdr_len to no less than the headers]
      - [should, accept GUEST_HDRLEN, *hidden]
      - [must not, set DATA_VALID or RSC_INFO]
  - section: "5.1.6.2.2"
    title: Sending packets, the device's part
    side: device
    clauses:
      - [must, ignore flags that it does not know]
      - [must not, use csum_start and csum_offset without NEEDS_CSUM]
      - [must not, rely on hdr_len]
      - [must not, rely on the checksum without NEEDS_CSUM]
  - section: "5.1.6.3.1"
    title: Receive buffers, the driver's part
    side: driver
    clauses:
      - [should, "without MRG_RXBUF but with large frames, give buffers of 65,562 bytes"]
      - [should, "without both, give buffers of 1,526 bytes"]
      - [must, "with MRG_RXBUF, give buffers that hold the header"]
      - [should, fill each receive queue that it uses]
  - section: "5.1.6.3.2"
    title: Receive buffers, the device's part
    side: device
    clauses:
      - [must, set num_buffers to the number of buffers]
      - [must, use one buffer for a frame without MRG_RXBUF]
  - section: "5.1.6.4"
    title: Processing received packets
    side: driver
    clauses:
      - [is, "a frame of any size up to the MTU follows its header, and ends at the used length"]
      - [is, "with MRG_RXBUF, num_buffers buffers make one frame, and only the first has a header"]
      - [is, "with GUEST_CSUM, a frame may come with NEEDS_CSUM or DATA_VALID"]
      - [is, "with a segmentation offload for the guest, a frame may have up to 65,550 bytes"]
  - section: "5.1.6.4.1"
    title: Receiving packets, the device's part
    side: device
    clauses:
      - [must, "without MRG_RXBUF, set num_buffers to 1"]
      - [must, "with MRG_RXBUF, set num_buffers to the number of buffers"]
      - [must, fill all buffers but the last]
      - [must, return the buffers of a frame together]
      - [must, "without GUEST_CSUM, set flags to 0"]
      - [should, "without GUEST_CSUM, give complete checksums"]
      - [must not, give TCP segments over IPv4 to be cut without GUEST_TSO4]
      - [must not, give UDP fragments to be cut without GUEST_UFO]
      - [must not, give TCP segments over IPv6 to be cut without GUEST_TSO6]
      - [must not, give UDP segments to be cut without GUEST_USO4 or GUEST_USO6]
      - [should not, "give TCP to be cut with a congestion bit, unless with GUEST_ECN"]
      - [must, "with NEEDS_CSUM, leave the pseudo header's sum in the frame"]
      - [must, "with NEEDS_CSUM, point to the checksum's place"]
      - [must, set gso_type to NONE without any of these features]
      - [must, set NEEDS_CSUM and gso_size with a gso_type]
      - [must, "with RSC_EXT, tell of coalesced segments", *nobody]
      - [must not, set RSC_INFO without RSC_EXT]
      - [should, set hdr_len to no less than the headers]
      - [must, have checked the checksum when it sets DATA_VALID]
  - section: "5.1.6.4.2"
    title: Receiving packets, the driver's part
    side: driver
    clauses:
      - [must, ignore flags that it does not know]
      - [must not, use csum_start and csum_offset without NEEDS_CSUM]
      - [must not, rely on hdr_len]
      - [must not, rely on the checksum without NEEDS_CSUM and DATA_VALID, it shows only in the guest]
  - section: "5.1.6.4.3"
    title: Hash of received frames
    side: device
    clauses:
      - [is, "with HASH_REPORT, a frame's header has its hash and the type of that hash"]
  - section: "5.1.6.4.4.4"
    title: Hash of the inner header, the device's part
    side: device
    clauses:
      - [must, take the outer header for other tunnels, *nobody]
      - [should, refuse tunnels that it does not support, *nobody]
      - [must, switch it off for an empty set, *nobody]
  - section: "5.1.6.4.4.5"
    title: Hash of the inner header, the driver's part
    side: driver
    clauses:
      - [must, have agreed on HASH_TUNNEL before it orders it, *nobody]
      - [must not, order tunnels that are not supported, *nobody]
      - [must, ignore tunnels that it does not know, *nobody]
  - section: "5.1.6.5"
    title: Control queue
    side: device
    clauses:
      - [is, "each order is answered in the buffer's last byte, with 0 for done"]
      - [is, an unknown order is answered with 1]
  - section: "5.1.6.5.1"
    title: Receive modes, the form of a command
    side: driver
    clauses:
      - [is, "a mode is switched by one byte, 0 or 1"]
  - section: "5.1.6.5.1.1"
    title: Receive modes, the device's part
    side: device
    clauses:
      - [must, "with CTRL_RX, take PROMISC and ALLMULTI"]
      - [should, give every frame to a driver in promiscuous mode]
      - [should, give all multicast frames to a driver that wants them]
      - [must, "with CTRL_RX_EXTRA, take ALLUNI, NOMULTI, NOUNI and NOBCAST"]
      - [should, give all unicast frames to a driver that wants them]
      - [should not, give multicast frames to a driver that wants none]
      - [should not, give unicast frames to a driver that wants none]
      - [should not, give broadcast frames to a driver that wants none]
  - section: "5.1.6.5.1.2"
    title: Receive modes, the driver's part
    side: driver
    clauses:
      - [must not, order PROMISC or ALLMULTI without CTRL_RX]
      - [must not, order the other modes without CTRL_RX_EXTRA]
  - section: "5.1.6.5.2.1"
    title: Address filter, the device's part
    side: device
    clauses:
      - [must, begin with an empty table]
      - [must, have the new table when it answers the order]
      - [must, show the new address when it answers MAC_ADDR_SET]
      - [should, drop frames to other addresses]
  - section: "5.1.6.5.2.2"
    title: Address filter, the driver's part
    side: driver
    clauses:
      - [must not, order the table without CTRL_RX]
      - [should, tell an address that differs from the device's, "it would take a guest whose address is changed"]
      - [must, give both parts of the table with their lengths]
  - section: "5.1.6.5.3"
    title: VLAN filter, the driver's part
    side: driver
    clauses:
      - [is, only a driver that has accepted CTRL_VLAN changes the table]
      - [is, a command names one VLAN in 16 little-endian bits]
  - section: "5.1.6.5.3.1"
    title: VLAN filter
    side: device
    clauses:
      - [must, "without CTRL_VLAN, pass all tagged frames"]
      - [must, "with CTRL_VLAN, pass those in the table"]
      - [should, drop the others]
  - section: "5.1.6.5.4.1"
    title: Announcement, the driver's part
    side: driver
    clauses:
      - [should, announce its addresses when the device asks for it]
      - [must, acknowledge with ANNOUNCE_ACK]
  - section: "5.1.6.5.4.2"
    title: Announcement, the device's part
    side: device
    clauses:
      - [must, clear ANNOUNCE in status before it answers ANNOUNCE_ACK, "the kit cannot make a device ask for an announcement"]
  - section: "5.1.6.5.6.1"
    title: Several pairs of queues, the driver's part
    side: driver
    clauses:
      - [must, set queues up before it orders them]
      - [must not, order 0 pairs or more than there are]
      - [must not, send by other queues than the first before its order]
      - [must not, send by queues beyond its order]
  - section: "5.1.6.5.6.2"
    title: Several pairs of queues, the device's part
    side: device
    clauses:
      - [must, use only the first receive queue at the beginning]
      - [must not, use receive queues beyond the driver's order]
      - [should, avoid a queue that is being reset, *nobody]
  - section: "5.1.6.5.7.1"
    title: Receive-side scaling, the form of a command
    side: driver
    clauses:
      - [is, "the table is followed by the number of transmit queues and by a key, within the device's limits"]
  - section: "5.1.6.5.7.2"
    title: Receive-side scaling, the driver's part
    side: driver
    clauses:
      - [must not, order it without RSS]
      - [must, name only queues that it has enabled]
      - [must, give a table whose length is a power of 2]
      - [must, keep to the device's longest table]
      - [must not, order hash types that the device lacks]
  - section: "5.1.6.5.7.3"
    title: Receive-side scaling, the device's part
    side: device
    clauses:
      - [must, take the queue that the hash and the table give]
      - [must, take unclassified_queue for frames without a hash]
      - [must, drop frames for a queue that is being reset, *nobody]
  - section: "5.1.6.5.8"
    title: Offloads
    side: device
    clauses:
      - [is, "with CTRL_GUEST_OFFLOADS, the device uses only the receive offloads that are switched on"]
  - section: "5.1.6.5.8.2"
    title: Offloads, the driver's part
    side: driver
    clauses:
      - [must not, switch on what was not agreed on]
  - section: "5.1.6.5.9.5"
    title: Coalescing, the driver's part
    side: driver
    clauses:
      - [must, name a queue that is in use]
      - [must, have agreed on NOTF_COAL]
      - [must, have agreed on VQ_NOTF_COAL]
      - [must, ignore an answer that is an error, *inside]
  - section: "5.1.6.5.9.6"
    title: Coalescing, the device's part
    side: device
    clauses:
      - [must, ignore reserved]
      - [should, answer with an error when it cannot do it, "a device that can has none to give"]
      - [must, answer VQ_SET with an error when it cannot do it, "a device that can has none to give"]
      - [must, answer with an error for a queue that is not in use]
      - [must, give a queue that starts again the values for all queues, "by vhost-user a queue that was stopped goes on as it was"]
      - [should not, notify a driver that does not want it]
      - [must, begin with 0]
  - section: "6.1"
    title: Reserved features, the driver's part
    side: driver
    clauses:
      - [must, accept VERSION_1]
      - [should, accept ACCESS_PLATFORM, "it needs a guest with an IOMMU; the tests of such guests cover it"]
      - [must, give only physical addresses without ACCESS_PLATFORM]
      - [should, accept RING_PACKED, *hidden]
      - [should, accept ORDER_PLATFORM, *nobody]
      - [must, use barriers for hardware with ORDER_PLATFORM, *nobody]
      - [must not, accept SR_IOV without that capability, *machine]
      - [should, accept NOTIF_CONFIG_DATA, *nobody]
  - section: "6.2"
    title: Reserved features, the device's part
    side: device
    clauses:
      - [must, offer VERSION_1]
      - [should, "offer ACCESS_PLATFORM when its addresses are translated", "whether they are is the front-end's choice"]
      - [must not, offer SR_IOV without that capability]
      - [must, "with IN_ORDER, use buffers in their order"]
