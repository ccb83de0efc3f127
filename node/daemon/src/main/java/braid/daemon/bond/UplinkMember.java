package braid.daemon.bond;

import braid.daemon.config.MacAddresses;
import braid.daemon.nic.uplink.AbsentPort;
import braid.daemon.nic.uplink.NicUnit;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.port.wrap.ThroughPort;
import braid.ssi.bond.MemberConfig;
import org.jspecify.annotations.Nullable;

/// The uplink of a protected bridge in that bridge's bond. It takes part in the election with its
/// NIC's carrier and beacons, and carries no frame: while it is active, the kernel forwards.
///
/// **Thread**: the control thread.
public final class UplinkMember implements MemberUnit {
  private final NicUnit nic;
  private final MemberConfig config;

  /// For the NIC that watches the uplink.
  public UplinkMember(NicUnit nic) {
    this.nic = nic;
    String name = nic.spec().name();
    this.config = new MemberConfig(name, MacAddresses.of("uplink " + name), 0, 0, false);
  }

  /// The NIC that watches the uplink.
  public NicUnit nic() {
    return nic;
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public MemberConfig config() {
    return config;
  }

  @Override
  public Port plug() {
    return new ThroughPort(new AbsentPort(name())) {
      @Override
      public LinkState link() {
        return nic.switchUsers().link();
      }
    };
  }

  @Override
  public void unplug() {}

  @Override
  public @Nullable CapturePort capturePort() {
    return null;
  }
}
