package braid.host;

import braid.port.Pump;

/// Gives the control queue its turns on a worker that may have none of the guest's pairs of queues,
/// which do that otherwise. **Thread**: that worker's.
///
/// @param device the part of a [SpreadDevice] that has the control queue
record ControlPump(VhostNetDevice device) implements Pump {
  @Override
  public int pump() {
    device.runDueWork();
    return 0;
  }

  @Override
  public boolean arm() {
    return device.pending();
  }

  @Override
  public long deadline() {
    return device.deadline();
  }
}
