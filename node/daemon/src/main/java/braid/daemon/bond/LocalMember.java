package braid.daemon.bond;

import braid.daemon.nic.uplink.NicUnit;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.MemberConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import org.jspecify.annotations.Nullable;

/// A NIC of this node in a bond: a port of the NIC's switch.
///
/// @param bond   the bond's name
/// @param nic    the NIC
/// @param config how it ranks
public record LocalMember(String bond, NicUnit nic, MemberConfig config) implements MemberUnit {
  @Override
  public String name() {
    return config.name();
  }

  @Override
  public Port plug() {
    // Reserved groups too: a bond in mode 802.3ad speaks LACP.
    return nic.switchUsers().plug(endName(), SwitchPortConfig.OPEN.reserved(true), state -> {});
  }

  @Override
  public void unplug() {
    nic.switchUsers().unplug(endName());
  }

  /// Its port of the NIC's switch.
  public String endName() {
    return bond + "@" + nic.spec().name();
  }

  @Override
  public @Nullable CapturePort capturePort() {
    return null;
  }
}
