# The rules of the vhost-user protocol (QEMU's docs/interop/vhost-user.rst) for a network device and
# its front-end, in our own words. The format is that of virtio.yaml; a section is a heading there,
# or a message without VHOST_USER_.
#
# The document has no version of its own. Where it has changed, a program that follows an earlier
# text fails no MUST.
document: vhost-user
revision: as of QEMU 11.2
needs:
  GET_QUEUE_NUM-1: protocol feature MQ
  IOTLB_MSG-1: protocol feature REPLY_ACK
  NET_SET_MTU-1: protocol feature REPLY_ACK
  NET_SET_MTU-2: protocol feature REPLY_ACK
  SET_BACKEND_REQ_FD-1: protocol feature REPLY_ACK
reasons:
  - &other only other kinds of device have it
  - &inside nothing outside the other side's own program depends on it
  - &qemu no front-end that the kit can drive sends it
  - &migration it needs a migration; the tests of migrating guests cover it
  - &choice it is a choice of the other side, and each is right
  - &unoffered the kit does not negotiate its protocol feature
sections:
  - section: Header
    side: back-end
    clauses:
      - [is, a reply carries its request's number and version 1]
      - [is, a reply has the reply flag]
      - [is, a reply has the size of its payload]
  - section: Front-end's header
    side: front-end
    clauses:
      - [is, a request carries version 1 and no reply flag]
      - [is, a request has the payload that its number asks for]
  - section: Payload
    side: back-end
    clauses:
      - [is, each request has a payload of its own kind]
  - section: Memory region description
    side: back-end
    clauses:
      - [is, "a region has a guest address, a size, a front-end address and an offset in its file"]
  - section: Overlapping regions
    side: front-end
    clauses:
      - [must not, give regions whose guest addresses or front-end addresses overlap, the text before QEMU 11.1 allows it]
  - section: Communication
    side: back-end
    clauses:
      - [is, a front-end can connect again after it was gone]
      - [is, a front-end may go at any moment without harm to the next]
  - section: Descriptors
    side: front-end
    clauses:
      - [is, "descriptors come with the messages that have some, and with no other"]
      - [should, send descriptors with the first byte of their message, the text before QEMU 10.2 does not ask for it]
  - section: Ring states
    side: back-end
    clauses:
      - [must not, touch a stopped ring]
      - [must, "take frames from a disabled ring that was started, and throw them away"]
      - [must not, give frames to a disabled ring]
      - [must, work on a ring that is started and enabled]
      - [must, "start a ring at SET_VRING_KICK, or at its first kick as the text before QEMU 11.1 says"]
      - [must, stop a ring at GET_VRING_BASE]
      - [must, enable all rings at SET_FEATURES without PROTOCOL_FEATURES]
      - [must, remember whether a stopped ring is enabled]
      - [must, take a new configuration of a ring that runs]
      - [should not, rely on a kick after SET_VRING_KICK]
      # No MUST: "Multiple queue support" says that vhost-user-net has historically enabled the first pair.
      - [should, "with PROTOCOL_FEATURES, begin each session with disabled rings"]
  - section: Ring start
    side: front-end
    clauses:
      - [should, "kick a ring after SET_VRING_KICK, so that a back-end of the text before QEMU 11.1 finds the buffers that wait in it"]
  - section: Suspended device state
    side: back-end
    clauses:
      - [must not, write to memory while all rings are stopped]
      - [must not, notify the guest then]
      - [must not, send messages then]
      - [must, answer messages then]
  - section: Multiple queue support
    side: back-end
    clauses:
      - [should, offer the protocol feature MQ]
      - [is, the first pair of queues works without others]
  - section: Queue limits
    side: front-end
    clauses:
      - [should, use no more queues than GET_QUEUE_NUM says]
  - section: Migration
    side: back-end
    clauses:
      - [should, mark each page of a buffer that it writes]
      - [should, mark the used ring's writes when its flag asks for it]
      - [should, start the log at the offset of its file]
      - [must, change a log only by atomic operations, *inside]
  - section: Migrating back-end state
    side: back-end
    clauses:
      - [must, load a state so that the driver goes on, "no front-end asks a network device for it"]
  - section: Memory access
    side: back-end
    clauses:
      - [is, ring addresses are the front-end's and buffers the guest's]
      - [is, "with GPA_ADDRESSES, ring addresses are the guest's too", *unoffered]
  - section: IOMMU support
    side: back-end
    clauses:
      - [is, "with ACCESS_PLATFORM, all addresses go through the IOTLB, and a missing one is asked for"]
      - [should, "discard translations when all rings are stopped; the document does not say so, but QEMU sends no invalidations then"]
      - [should, "discard translations at a reset, for the same reason"]
  - section: Back-end communication
    side: back-end
    clauses:
      - [is, the back-end's own requests come by the channel that it was given]
  - section: Inflight I/O tracking
    side: back-end
    clauses:
      - [is, "after a restart, buffers that were in use are used once"]
  - section: In-band notifications
    side: back-end
    clauses:
      - [should, close the connection when it is accepted without BACKEND_REQ and REPLY_ACK, "a network device gains nothing from it, and none offers it"]
  - section: Negotiation
    side: front-end
    clauses:
      - [must not, accept a protocol feature that is not offered]
      - [must not, send a message whose feature was not agreed on]
  - section: GET_FEATURES
    side: back-end
    clauses:
      - [is, it answers with what the device offers]
      - [is, the answer is the same each time as long as nothing was agreed on]
  - section: SET_FEATURES
    side: back-end
    clauses:
      - [is, it may come again while rings run]
  - section: GET_PROTOCOL_FEATURES
    side: back-end
    clauses:
      - [must, be answered before SET_FEATURES]
  - section: SET_PROTOCOL_FEATURES
    side: back-end
    clauses:
      - [must, be taken before SET_FEATURES]
  - section: SET_OWNER
    side: back-end
    clauses:
      - [is, it begins a session]
  - section: RESET_OWNER
    side: back-end
    clauses:
      - [should, disable the rings or do nothing]
  - section: SET_MEM_TABLE
    side: back-end
    clauses:
      - [is, each region comes with its file]
      - [is, it may replace the memory while rings run]
  - section: SET_LOG_BASE
    side: back-end
    clauses:
      - [is, "with LOG_SHMFD, the log comes as a file and is acknowledged"]
  - section: SET_LOG_FD
    side: back-end
    clauses:
      - [is, it gives an eventfd for writes to the log, "it is optional, and no front-end sends it"]
  - section: SET_VRING_NUM
    side: back-end
    clauses:
      - [is, it sets the size of a queue]
  - section: SET_VRING_ADDR
    side: back-end
    clauses:
      - [is, it sets the addresses of a queue's parts]
  - section: SET_VRING_BASE
    side: back-end
    clauses:
      - [is, a ring goes on from there]
  - section: GET_VRING_BASE
    side: back-end
    clauses:
      - [is, it answers with the next available entry]
      - [is, "for a packed ring, it answers with both positions and wrap counters"]
      - [is, a ring that is started again at its answer goes on without loss]
      - [is, a ring that is stopped already answers with the same position]
      - [must, complete the buffers in use before it stops the ring, "the text before QEMU 11.0 does not ask for it"]
  - section: GET_VRING_BASE_SKIP_DRAIN
    side: back-end
    clauses:
      - [must, stop the ring at once and note its buffers as in flight, *unoffered]
  - section: Reserved number
    side: front-end
    clauses:
      - [must, set num to 0 in GET_VRING_BASE]
  - section: Packed positions
    side: front-end
    clauses:
      - [is, "the base of a packed ring has both wrap counters, which begin with 1"]
  - section: SET_VRING_KICK
    side: back-end
    clauses:
      - [is, it may give another eventfd while the ring runs]
      - [is, "without a descriptor, the back-end looks at the ring by itself"]
  - section: SET_VRING_CALL
    side: back-end
    clauses:
      - [is, it may give another eventfd while the ring runs]
      - [is, "without a descriptor, nobody is notified"]
  - section: SET_VRING_ERR
    side: back-end
    clauses:
      - [is, it gives an eventfd for errors]
  - section: GET_QUEUE_NUM
    side: back-end
    clauses:
      - [is, it answers with the number of queues]
  - section: SET_VRING_ENABLE
    side: back-end
    clauses:
      - [is, it enables and disables a ring]
  - section: SEND_RARP
    side: back-end
    clauses:
      - [is, the device announces the address in a broadcast]
  - section: NET_SET_MTU
    side: back-end
    clauses:
      - [must, answer 0 for an MTU that is valid]
      - [must, answer another number for one that is not]
  - section: SET_BACKEND_REQ_FD
    side: back-end
    clauses:
      - [must, answer 0 when it has the channel]
  - section: IOTLB_MSG
    side: back-end
    clauses:
      - [must, be acknowledged with 0]
  - section: SET_VRING_ENDIAN
    side: back-end
    clauses:
      - [should, take both byte orders, "only legacy devices have it, and none offers it"]
  - section: GET_CONFIG
    side: back-end
    clauses:
      - [must, answer with as many bytes as were asked for]
  - section: SET_CONFIG
    side: back-end
    clauses:
      - [must not, change a field that is only to be read]
  - section: CREATE_CRYPTO_SESSION
    side: back-end
    clauses:
      - [must, answer with a session, *other]
  - section: CLOSE_CRYPTO_SESSION
    side: back-end
    clauses:
      - [is, it ends a session, *other]
  - section: POSTCOPY_ADVISE
    side: back-end
    clauses:
      - [must, open a userfaultfd, *migration]
  - section: POSTCOPY_LISTEN
    side: back-end
    clauses:
      - [must, register memory with it, *migration]
  - section: POSTCOPY_END
    side: back-end
    clauses:
      - [must, end its use, *migration]
  - section: GET_INFLIGHT_FD
    side: back-end
    clauses:
      - [is, it answers with a file that outlives the back-end]
  - section: SET_INFLIGHT_FD
    side: back-end
    clauses:
      - [is, it gives such a file back]
  - section: GPU_SET_SOCKET
    side: back-end
    clauses:
      - [is, it gives a socket for pictures, *other]
  - section: RESET_DEVICE
    side: back-end
    clauses:
      - [is, it disables all rings and forgets the device's state]
      - [is, the device can be set up again afterwards]
  - section: VRING_KICK
    side: back-end
    clauses:
      - [is, it notifies by message, "no network device offers in-band notifications"]
  - section: GET_MAX_MEM_SLOTS
    side: back-end
    clauses:
      - [should, answer with the number of regions that it can take]
  - section: ADD_MEM_REG
    side: back-end
    clauses:
      - [must, map the region]
  - section: REM_MEM_REG
    side: back-end
    clauses:
      - [must, unmap the region]
      - [must, close a descriptor that comes with it, "descriptors of the back-end's process are not seen through its socket"]
  - section: SET_STATUS
    side: back-end
    clauses:
      - [is, the back-end learns the device status]
  - section: GET_STATUS
    side: back-end
    clauses:
      - [is, it answers with the device status]
  - section: GET_SHARED_OBJECT
    side: back-end
    clauses:
      - [is, it answers with a shared buffer, *other]
  - section: SET_DEVICE_STATE_FD
    side: back-end
    clauses:
      - [must not, both fail and give a descriptor, "no front-end asks a network device for it"]
  - section: CHECK_DEVICE_STATE
    side: back-end
    clauses:
      - [is, it answers whether the state was taken, "no front-end asks a network device for it"]
  - section: GET_SHMEM_CONFIG
    side: back-end
    clauses:
      - [is, it answers with the sizes of its shared memory regions, *other]
  - section: BACKEND_IOTLB_MSG
    side: front-end
    clauses:
      - [must, "acknowledge a miss when asked to, and send the translation", "it needs a guest with an IOMMU; the tests of such guests cover it"]
  - section: BACKEND_CONFIG_CHANGE_MSG
    side: front-end
    clauses:
      - [must, acknowledge it when asked to]
      - [is, the front-end may read the configuration again, "it is a permission, so no test can fail"]
  - section: BACKEND_VRING_HOST_NOTIFIER_MSG
    side: front-end
    clauses:
      - [is, it maps a device's own notification register, "it needs a device in hardware"]
  - section: BACKEND_VRING_CALL
    side: front-end
    clauses:
      - [is, it notifies by message, "no network device offers in-band notifications"]
  - section: BACKEND_VRING_ERR
    side: front-end
    clauses:
      - [is, it tells of an error by message, "no network device offers in-band notifications"]
  - section: BACKEND_SHARED_OBJECT_ADD
    side: front-end
    clauses:
      - [must, acknowledge it when asked to, *other]
  - section: BACKEND_SHARED_OBJECT_REMOVE
    side: front-end
    clauses:
      - [must, acknowledge it when asked to, *other]
  - section: BACKEND_SHARED_OBJECT_LOOKUP
    side: front-end
    clauses:
      - [is, it answers with a shared buffer, *other]
  - section: BACKEND_SHMEM_MAP
    side: front-end
    clauses:
      - [must, acknowledge it when asked to, *other]
  - section: BACKEND_SHMEM_UNMAP
    side: front-end
    clauses:
      - [must, acknowledge it when asked to, *other]
  - section: REPLY_ACK
    side: back-end
    clauses:
      - [must, answer every request that asks for it]
      - [should, answer 0 for success]
      - [should, answer another number for failure]
      - [is, a request with a reply of its own gets no second one]
  - section: Backend program conventions
    side: back-end
    clauses:
      - [must, end at SIGTERM, "the kit sees a socket, not a process"]
      - [must not, become a daemon by itself, "the kit sees a socket, not a process"]
