package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.guest.GuestUnit;
import braid.kernel.filter.Redirect.End;
import braid.kernel.net.Link;
import braid.ssi.vswitch.Switch;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The interfaces between which the kernel may forward the frames of one guest. Immutable.
///
/// @param tap      the guest's interface
/// @param vlan     whose tag the guest's frames have only on the LAN; 0 if they pass unchanged
/// @param guarded  anti-spoofing or a VLAN restricts what the guest may send
/// @param bond     null when the guest uses one NIC
/// @param branches by the name of the bond's member; that of a single NIC has the name [#ONLY]
record Route(
    GuestUnit guest,
    Link tap,
    int vlan,
    boolean guarded,
    @Nullable BondUnit bond,
    Map<String, Branch> branches) {
  static final String ONLY = "";

  /// Whether the node has to check each frame that the guest sends through this uplink.
  ///
  /// A sender can ask for a checksum at any offset and choose its value. The kernel writes it after
  /// tc has classified the frame, and classic BPF cannot see the request. So no filter can vouch
  /// for an address or a tag. A front-end needs no guard against its own machine.
  boolean checksSending(Uplink uplink) {
    return guarded && uplink.nic() != null;
  }

  /// A switch, and the name of the port by which the guest's frames enter it.
  record Hop(Switch hub, String port) {}

  /// The way through one member.
  ///
  /// @param hops     the switches, beginning at the guest
  /// @param toGuest  where frames from the LAN are to go
  /// @param obstacle why it cannot be used; empty if it can
  record Branch(Uplink uplink, List<Hop> hops, End toGuest, String obstacle) {}
}
