package braid.daemon.bond;

import braid.daemon.config.MacAddresses;
import braid.daemon.uplink.AbsentPort;
import braid.daemon.uplink.NicUnit;
import braid.port.CapturePort;
import braid.port.Clock;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.ThroughPort;
import braid.ssi.MemberConfig;
import braid.ssi.Standing;
import braid.ssi.beacon.MemberRanking;
import braid.ssi.beacon.Reach;
import org.jspecify.annotations.Nullable;

/// The uplink of a protected bridge in that bridge's bond. It takes part in the election with its
/// NIC's carrier and beacons, and carries no frame: while it is active, the kernel forwards.
///
/// **Thread**: the control thread; [#confirmed] any.
public final class UplinkMember implements MemberUnit {
  /// Longer than spanning tree blocks a port.
  private static final long DOUBT_NANOS = 60_000_000_000L;

  private final NicUnit nic;
  private final MemberConfig config;
  private volatile boolean confirmed;
  private long doubtedUntil = Long.MIN_VALUE;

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

  /// Beacons show that the uplink forwards.
  public boolean confirmed() {
    return confirmed;
  }

  /// Another process had given it up: it counts as silent until it is confirmed.
  public void doubt() {
    doubtedUntil = Clock.SYSTEM.nanos() + DOUBT_NANOS;
  }

  /// Its standing after a new verdict. It is never ranked last: what it carries is what the bridge
  /// has without Braid.
  Standing judge(MemberRanking.Verdict verdict) {
    confirmed = nic.link().up() && verdict.nic().report().reach() == Reach.CONFIRMED;
    if (confirmed) {
      doubtedUntil = Long.MIN_VALUE;
    }
    return verdict.standing() == Standing.SILENT || Clock.SYSTEM.nanos() < doubtedUntil
        ? Standing.SILENT
        : Standing.NORMAL;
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
        return nic.outlet().link();
      }
    };
  }

  @Override
  public void unplug() {}

  @Override
  public @Nullable CapturePort point() {
    return null;
  }
}
