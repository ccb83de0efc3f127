package braid.ssi.plan;

import braid.ssi.bond.BondConfig;
import braid.ssi.bond.Fitness;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.NsTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One bond's settings and present members.
///
/// @param bridge     null unless it is the bond of a protected bridge
/// @param candidates every NIC that its configuration allows
/// @param preferred  those of them that are its node's or that it names, the most preferred first
/// @param mtu        the largest of its guests, in bytes; 0 without any
/// @param vlans      that its guests use
/// @param active     the member in use, or any other text if there is none
public record BondFacts(
    String name,
    Use use,
    @Nullable Bridge bridge,
    List<NicFacts> candidates,
    List<NicFacts> preferred,
    int mtu,
    List<Integer> vlans,
    List<Member> members,
    String active) {
  /// How far a bond follows the beacons.
  public enum Use {
    /// It follows them in everything.
    ALL,
    /// An ARP or NS target shows whether a member reaches the LAN, and beacons what it carries.
    CAPABILITIES,
    /// The same with a target that is probed rarely. Beacons take a silent member out of use until
    /// that target has had its time.
    EARLY,
    /// The members are one aggregated link, whose ports do not hear each other.
    NONE;

    /// The use that follows from a bond's settings.
    public static Use of(BondConfig settings) {
      if (settings.aggregated()) {
        return NONE;
      }
      for (var monitor : settings.health().monitors()) {
        if (monitor instanceof ArpTarget target) {
          return target.limited() ? EARLY : CAPABILITIES;
        }
        if (monitor instanceof NsTarget target) {
          return target.limited() ? EARLY : CAPABILITIES;
        }
      }
      return ALL;
    }
  }

  /// What is special about the bond of a protected bridge.
  ///
  /// @param uplink     the member that stands for the bridge's own uplink
  /// @param failedOver the bridge forwards through its standby port
  /// @param inherited  this process took the bridge over during a failover
  public record Bridge(String uplink, boolean failedOver, boolean inherited) {}

  /// A present member.
  ///
  /// @param fitness     as the bond judges it
  /// @param independent the way to it does not lead through the bridge's uplink
  public record Member(String name, Fitness fitness, boolean independent, StandbyCheck check) {
    /// Whether frames get as far as its NIC.
    boolean connected() {
      return fitness.compareTo(Fitness.DRAINING_DOUBTFUL) <= 0;
    }

    /// Whether every check of the bond succeeds.
    boolean healthy() {
      return fitness.compareTo(Fitness.DRAINING) <= 0;
    }
  }

  /// Whether this member is the uplink of a bridge that uses another NIC.
  boolean borrowsInsteadOf(String member) {
    return bridge != null && bridge.failedOver && isUplink(member);
  }

  boolean isUplink(String member) {
    return bridge != null && bridge.uplink.equals(member);
  }
}
