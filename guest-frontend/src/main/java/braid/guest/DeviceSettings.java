package braid.guest;

import braid.virtio.Feature;
import braid.virtio.net.NetConfig;
import java.util.BitSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings that a device gets through its control queue: what the driver wants, and what the
/// device was told since its last reset. [#next] gives the command that removes one difference.
///
/// There is no list of waiting commands, so a device that does not answer costs no memory, and the
/// settings are restored after a reset in the same way as they were made. A command that the device
/// refuses is not repeated.
///
/// **Thread**: as [VirtioNetPort].
final class DeviceSettings {
  private RxFilter filter = RxFilter.PROMISCUOUS;
  private final BitSet vlans = new BitSet();

  private long features;
  private int pairs = 1;
  private NetConfig.Scaling rssLimits = NetConfig.Scaling.NONE;
  private boolean rssDue;
  private boolean pairsDue;
  private boolean acknowledgementDue;

  // The specification gives the modes no state after a reset, so they are unknown until told.
  private @Nullable Boolean toldPromiscuous;
  private @Nullable Boolean toldAllMulticast;
  private Set<Long> toldAddresses = Set.of();
  private final BitSet toldVlans = new BitSet();

  /// The device was reset and has forgotten everything.
  ///
  /// @param negotiated feature bits in use
  /// @param pairsSetUp queue pairs that have receive buffers
  void reset(long negotiated, int pairsSetUp, NetConfig.Scaling limits) {
    features = negotiated;
    pairs = pairsSetUp;
    rssLimits = limits;
    rssDue = pairs > 1 && Feature.RSS.in(features) && ControlCommand.rssFits(pairs, limits);
    pairsDue = pairs > 1 && Feature.MQ.in(features) && !rssDue;
    acknowledgementDue = false;
    toldPromiscuous = null;
    toldAllMulticast = null;
    toldAddresses = Set.of();
    toldVlans.clear();
  }

  RxFilter filter() {
    return filter;
  }

  void filter(RxFilter wanted) {
    filter = wanted;
    vlans.clear();
    wanted.vlans().forEach(vlans::set);
    // VLAN 0 only carries a priority, but some devices filter it like any other.
    vlans.set(0);
  }

  /// Notes that the device asks for announcements.
  ///
  /// @return false when that was known and is not acknowledged yet
  boolean announcementRequested() {
    boolean first = !acknowledgementDue;
    acknowledgementDue = true;
    return first;
  }

  /// The device has refused a command.
  void refused(ControlCommand command) {
    pairsDue |= command.type() == ControlCommand.Type.MQ_RSS_CONFIG && Feature.MQ.in(features);
  }

  /// The next command, which counts as told from now on; null when there is no difference.
  @Nullable ControlCommand next() {
    if (acknowledgementDue) {
      acknowledgementDue = false;
      return ControlCommand.announced();
    }
    // Modes are switched on first and off last, so that frames which both the old and the new
    // filter pass are not dropped in between.
    ControlCommand command = nextMode(true);
    command = command != null ? command : nextSteering();
    command = command != null ? command : nextAddresses();
    command = command != null ? command : nextVlan();
    return command != null ? command : nextMode(false);
  }

  private @Nullable ControlCommand nextMode(boolean on) {
    if (!Feature.CTRL_RX.in(features)) {
      return null;
    }
    if (filter.promiscuous() == on && (toldPromiscuous == null || toldPromiscuous != on)) {
      toldPromiscuous = on;
      return ControlCommand.mode(ControlCommand.Type.RX_PROMISC, on);
    }
    if (filter.allMulticast() == on && (toldAllMulticast == null || toldAllMulticast != on)) {
      toldAllMulticast = on;
      return ControlCommand.mode(ControlCommand.Type.RX_ALLMULTI, on);
    }
    return null;
  }

  private @Nullable ControlCommand nextSteering() {
    if (rssDue) {
      rssDue = false;
      return ControlCommand.rss(pairs, rssLimits);
    }
    if (pairsDue) {
      pairsDue = false;
      return ControlCommand.pairs(pairs);
    }
    return null;
  }

  private @Nullable ControlCommand nextAddresses() {
    if (!Feature.CTRL_RX.in(features) || filter.addresses().equals(toldAddresses)) {
      return null;
    }
    toldAddresses = filter.addresses();
    return ControlCommand.addresses(toldAddresses);
  }

  private @Nullable ControlCommand nextVlan() {
    if (!Feature.CTRL_VLAN.in(features)) {
      return null;
    }
    BitSet different = (BitSet) vlans.clone();
    different.xor(toldVlans);
    int id = different.nextSetBit(0);
    if (id < 0) {
      return null;
    }
    toldVlans.flip(id);
    return ControlCommand.vlan(id, vlans.get(id));
  }
}
