package braid.daemon.frontend;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.guest.member.Device;
import braid.guest.member.Members;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.Bond;
import braid.ssi.bond.MemberConfig;
import java.util.HashMap;
import java.util.Map;

/// Puts a front-end's devices into a node's bond, each with a point for captures.
///
/// **Thread**: as [Members.Hooks] says.
abstract class BondUnitHooks implements Members.Hooks {
  private final Map<Integer, CapturePort> points = new HashMap<>();

  /// The node's bond; any thread.
  abstract BondUnit unit();

  /// Where the frames of a device can be captured. It stays when the device's name changes.
  final CapturePort capturePort(Device device) {
    return points.compute(
        device.number(),
        (_, point) ->
            point != null && point.inner().equals(device.port())
                ? point
                : new CapturePort(device.port()));
  }

  @Override
  public final Bond bond() {
    return unit().bond();
  }

  @Override
  public final void add(Device device, MemberConfig member) {
    unit().add(new DeviceMember(member, capturePort(device)));
  }

  @Override
  public final void remove(String member) {
    unit().remove(member);
  }
}
