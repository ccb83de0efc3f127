package braid.ssi.beacon;

import braid.ssi.Standing;
import braid.ssi.beacon.HomeLan.Relation;
import java.util.List;

/// Turns what is known of the LANs behind a bond's members into their [Standing]. A member is
/// demoted only in favour of a better one, so missing evidence changes nothing. Pure.
///
/// | a member | is | if another with carrier |
/// |---|---|---|
/// | is silent | SILENT | is on the bond's LAN and not silent |
/// | is not known to be on the bond's LAN | LAST | is, or cannot be compared |
/// | lacks the MTU or VLANs that the guests use | LAST | lacks less |
public final class MemberRanking {
  /// More than any number of missing VLANs.
  private static final int OFF_LAN = 1 << 16;

  /// How far a bond follows the beacons.
  public enum Use {
    /// In everything.
    ALL,
    /// An ARP or NS target shows whether a member reaches the LAN; beacons only what it carries.
    CAPABILITIES,
    /// The members are one aggregated link, whose ports do not hear each other.
    NONE
  }

  /// The result for one member.
  ///
  /// @param relation     to the bond's LAN
  /// @param small        it carries less than the guests' MTU
  /// @param missingVlans of those that the guests use
  public record Verdict(
      NicFacts nic,
      Standing standing,
      Relation relation,
      boolean small,
      List<Integer> missingVlans) {}

  private final HomeLan home;
  private final Use use;
  private final int mtu;
  private final List<Integer> vlans;

  /// For one bond as it is now.
  ///
  /// @param mtu   the largest of its guests, 0 without any
  /// @param vlans that its guests use
  public MemberRanking(HomeLan home, Use use, int mtu, List<Integer> vlans) {
    this.home = home;
    this.use = use;
    this.mtu = mtu;
    this.vlans = vlans;
  }

  /// `nic` is on another LAN, so a pattern is not to match it.
  public boolean excludes(NicFacts nic) {
    return relation(nic) == Relation.OTHER;
  }

  private Relation relation(NicFacts nic) {
    return use == Use.ALL || home.named(nic) ? home.relation(nic) : Relation.UNKNOWN;
  }

  /// A verdict for each of `members`, in their order.
  public List<Verdict> rank(List<NicFacts> members) {
    boolean alternative = use == Use.ALL && members.stream().anyMatch(this::alternative);
    int least =
        members.stream()
            .filter(nic -> alternative ? !nic.failed() : nic.up())
            .mapToInt(this::faults)
            .min()
            .orElse(Integer.MAX_VALUE);
    return members.stream().map(nic -> verdict(nic, alternative, least)).toList();
  }

  /// A NIC whose only witness is the silent one is not confirmed, but the tie is broken.
  private boolean alternative(NicFacts nic) {
    boolean heard = nic.confirmed() || nic.segment() != 0;
    return heard && !nic.failed() && relation(nic) == Relation.SAME;
  }

  private Verdict verdict(NicFacts nic, boolean alternative, int least) {
    Standing standing = Standing.NORMAL;
    if (alternative && nic.report().reach() == Reach.SILENT) {
      standing = Standing.SILENT;
    } else if (use != Use.NONE && faults(nic) > least) {
      standing = Standing.LAST;
    }
    Relation relation = relation(nic);
    boolean guess = relation == Relation.UNCONFIRMED && !home.known();
    return new Verdict(
        nic, standing, guess ? Relation.UNKNOWN : relation, small(nic), missingVlans(nic));
  }

  private int faults(NicFacts nic) {
    int lan =
        switch (relation(nic)) {
          case SAME, UNKNOWN -> 0;
          case UNCONFIRMED -> OFF_LAN;
          case OTHER -> 2 * OFF_LAN;
        };
    return lan + (small(nic) ? 1 : 0) + missingVlans(nic).size();
  }

  private boolean small(NicFacts nic) {
    return nic.report().mtu() > 0 && nic.report().mtu() < mtu;
  }

  private List<Integer> missingVlans(NicFacts nic) {
    return use == Use.NONE
        ? List.of()
        : nic.report().missingVlans().stream().filter(vlans::contains).toList();
  }
}
