package braid.host;

import braid.host.memory.RingPlace;
import braid.kernel.Fd;
import org.jspecify.annotations.Nullable;

/// What a queue is started with.
///
/// @param features what was negotiated
/// @param base     where to go on, see [braid.virtio.ring.RingFormat#validBase]
/// @param kick     eventfd of the guest's notifications; null to look at the ring by time
/// @param call     eventfd for our notifications; null for none
@SuppressWarnings("exports") // only the node uses the members with internal types
public record QueueSetup(
    RingPlace place, long features, int base, @Nullable Fd kick, @Nullable Fd call) {}
