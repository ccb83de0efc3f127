package braid.ssi.bond;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.wire.Rarp;
import braid.port.wire.VlanTag;
import braid.ssi.monitor.ProbeFrames;

/// Corrects the bridge between a member and its uplink, after a flood has taught it that a host of
/// the bond is on the LAN.
///
/// **Theory of operation.** Where one MAC sends through several members, its broadcast on one can
/// cross its unicast on the cable of another. The LAN's switch then has seen the unicast last, and
/// sends to that member; the bridge there has seen the broadcast last, and drops what comes for the
/// host as being on the side that it came from. That would last until the host sends again.
///
/// The bond sees the broadcast come back, and answers through the same member with a frame of that
/// source to the nearest bridge (IEEE 802.1Q table 8-1). A Linux bridge learns from it, and none
/// forwards it. What arrives in between, one round trip to the member, is lost all the same
/// (docs/decisions/0018).
///
/// **Thread**: the bond's.
final class BridgeRepair {
  /// The group address that no bridge forwards.
  static final long NEAREST_BRIDGE = 0x0180_c200_000eL;

  /// A member that has sent nothing for so long had no frame under way to be crossed.
  static final long UNDER_WAY_NANOS = 1_000_000_000;

  /// Control frames that a round of announcements may need.
  static final int FOR_ANNOUNCEMENTS = 160;

  private final FramePool control;
  private final Counter repairs;
  private final Frame[] one = new Frame[1];

  BridgeRepair(FramePool control, Counter repairs) {
    this.control = control;
    this.repairs = repairs;
  }

  /// A frame of one of the bond's hosts came back through a member in use.
  ///
  /// @param echo stays the caller's
  void cameBack(Frame echo, Member member, long now) {
    if (now - member.out().lastSent() > UNDER_WAY_NANOS
        || echo.mac(Ethernet.DESTINATION) == NEAREST_BRIDGE
        || !affordable(member)) {
      return;
    }
    Frame frame = control.take();
    if (frame != null) {
      Rarp.announce(frame, echo.mac(Ethernet.SOURCE));
      frame.putMac(Ethernet.DESTINATION, NEAREST_BRIDGE);
      VlanTag.tag(frame, VlanTag.id(echo));
      one[0] = frame;
      member.port().send(one, 1);
      repairs.add(1);
    }
  }

  /// A host that broadcasts without end must leave frames for announcements, and room for probes.
  private boolean affordable(Member member) {
    return control.available() > FOR_ANNOUNCEMENTS
        && member.port().room() > ProbeFrames.CONTROL_ROOM;
  }
}
