package braid.host.session;

import braid.kernel.socket.UnixSocket;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A session that another process began, and in which this one is to go on; see [OutgoingSession] for the
/// other end.
///
/// @param told       the old process tells here what the front-end had said, and closes it
/// @param connection the front-end's
/// @param orders     of the guest's driver that hold; waits until the old process has said them
/// @param ours       whether this process has the session now; waits until that is decided
@SuppressWarnings("exports") // only the node uses the members with internal types
public record IncomingSession(
    UnixSocket told, UnixSocket connection, Supplier<List<byte[]>> orders, BooleanSupplier ours) {}
