package braid.daemon.bond;

import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.MemberConfig;

/// A device of a guest's front-end in a bond. The front-end adds and removes it, and owns its port.
///
/// @param config how it ranks
/// @param capturePort the device's port
public record DeviceMember(MemberConfig config, CapturePort capturePort) implements MemberUnit {
  @Override
  public String name() {
    return config.name();
  }

  @Override
  public Port plug() {
    return capturePort;
  }

  @Override
  public void unplug() {}
}
