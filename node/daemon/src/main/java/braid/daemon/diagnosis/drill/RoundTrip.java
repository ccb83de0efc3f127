package braid.daemon.diagnosis.drill;

import java.util.List;
import java.util.Set;

/// Sends test packets through one standby member to the bridge's own uplink, and back.
interface RoundTrip {
  /// Sends each packet once, in this order, and waits for them for a limited time.
  ///
  /// @return those that came back
  Set<TestPacket> exchange(List<TestPacket> packets);
}
