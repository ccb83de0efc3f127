package braid.daemon.bond;

import braid.daemon.runtime.NodeThreads;
import braid.port.Port;
import braid.port.time.GraceSource;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.MemberConfig;

/// A NIC as a member of a bond.
public sealed interface MemberUnit permits DeviceMember, LocalMember, RemoteMember, UplinkMember {
  /// Its name in the bond.
  String name();

  /// Its rank, as it was added.
  MemberConfig config();

  /// Makes the port for the bond; the worker.
  Port plug();

  /// Knows when the far end of that port is only late; the worker, after [#plug].
  default GraceSource grace() {
    return GraceSource.NONE;
  }

  /// Releases the port of [#plug], after the bond has removed it; the worker.
  void unplug();

  /// Where its frames can be captured, null if another unit provides that.
  @org.jspecify.annotations.Nullable
  CapturePort capturePort();

  /// The control thread, after [#unplug].
  default void retire(NodeThreads threads) {}
}
