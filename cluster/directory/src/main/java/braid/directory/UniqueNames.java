package braid.directory;

import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.raft.NO_DUPES;

/// jgroups-raft's refusal of a second node of one name, with a fault of version 1.1.6 mended.
///
/// A node that was let in, and did not get the answer in time, asks again. By then its name is in
/// the view, and it was turned away as its own twin. The address tells them apart: no two processes
/// have the same.
final class UniqueNames extends NO_DUPES {
  /// Uses the number of the protocol that it replaces.
  UniqueNames() {
    setId(ClassConfigurator.getProtocolId(NO_DUPES.class));
  }

  @Override
  protected boolean handleGmsHeader(GMS.GmsHeader header, Address sender) {
    View now = view;
    return (now != null && now.containsMember(sender)) || super.handleGmsHeader(header, sender);
  }
}
