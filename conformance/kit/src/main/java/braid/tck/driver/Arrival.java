package braid.tck.driver;

import braid.tck.wire.Packet;
import java.util.List;

/// A packet that a driver received.
///
/// @param packet header and frame
/// @param pair   of queues it came by
/// @param parts  the buffers it lay in
/// @param hash   with HASH_REPORT, hash_value in the low 32 bits and hash_report above; otherwise 0
public record Arrival(Packet packet, int pair, List<Virtqueue.Used> parts, long hash) {}
