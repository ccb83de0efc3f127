package braid.guest.member;

import braid.guest.Offloads;
import braid.kernel.net.Link;
import braid.port.Port;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// What moves the frames of one [Device].
///
/// **Thread**: the control thread. **Errors**: [braid.kernel.LinuxException].
public interface DeviceDriver {
  /// The device as a port of the bond's worker.
  Port port();

  /// The device's own address, 48 bits.
  long mac();

  /// The work on frames that it can do.
  Offloads offloads();

  /// Whether the device is still ours: it has not been unplugged.
  ///
  /// @param links the machine's present interfaces
  boolean present(List<Link> links);

  /// Adapts the device to the interface above it.
  ///
  /// @param mtu    of the interface, bytes
  /// @param frames the memory in which the interface's frames lie
  void follow(int mtu, List<MemorySegment> frames);

  /// Stops it, and gives the device back to the kernel if it is still there. [#port] must have left
  /// its bond.
  void close();
}
