package braid.host.session;

import braid.host.MemoryFaultEvidence;
import java.util.List;
import java.util.function.Predicate;

/// Finds the guest whose memory the worker could not read or write, and ends only that guest's
/// session.
///
/// **Theory of operation.** A page of a mapped file that is gone (the file was made shorter, or
/// there are no huge pages left for it) raises SIGBUS, which Java throws at the worker as an
/// [InternalError] without the address. So the memory of all guests is examined, the surest sign
/// first:
///
/// | sign | what becomes of that guest |
/// |---|---|
/// | a file is shorter than the region mapped from it | its session ends, if it is not over yet |
/// | a frame of it that is out lies in pages that cannot be brought in | counted |
/// | a file of it was changed (and is long again), while the worker used it | counted |
/// | the worker was at work in its port | counted |
/// | its memory can be made shorter at all | counted |
///
/// The first sign that any guest shows decides, and only guests that show it are blamed. A session
/// ends when its count grows faster than it is forgiven.
///
/// **Thread**: the worker's, from its fault handler.
public final class MemoryFaults {
  private MemoryFaults() {}

  /// Handles a Throwable from a pump.
  ///
  /// @param servers of all guests of that worker
  /// @return true when it was a guest's doing and the worker may go on
  public static boolean handle(Throwable fault, List<VhostUserEndpoint> servers) {
    // The only Error that an access to mapped memory throws when its page is gone.
    if (!(fault instanceof InternalError)) {
      return false;
    }
    // All guests are examined for every sign, so that the state remembered for the next fault is of
    // the same time.
    List<VhostUserEndpoint> shorter = all(servers, MemoryFaultEvidence::shrunk);
    List<VhostUserEndpoint> changed = all(servers, each -> each.changed() && each.inUse());
    List<VhostUserEndpoint> inside = all(servers, MemoryFaultEvidence::leftInside);
    if (!shorter.isEmpty()) {
      String why = "session ended: the front-end made the guest's memory file shorter";
      all(shorter, MemoryFaultEvidence::present).forEach(each -> each.lost(why));
      return true;
    }
    List<VhostUserEndpoint> lost = all(servers, MemoryFaultEvidence::lostPieces);
    List<VhostUserEndpoint> able = all(servers, MemoryFaultEvidence::canShrink);
    for (List<VhostUserEndpoint> sign : List.of(lost, changed, inside, able)) {
      if (!sign.isEmpty()) {
        sign.forEach(VhostUserEndpoint::blame);
        return true;
      }
    }
    return false;
  }

  private static List<VhostUserEndpoint> all(
      List<VhostUserEndpoint> servers, Predicate<MemoryFaultEvidence> sign) {
    return servers.stream().filter(each -> sign.test(each.memory())).toList();
  }
}
