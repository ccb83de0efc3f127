package braid.guest.member;

import braid.guest.Offloads;
import braid.kernel.net.Tap;
import braid.port.Clock;
import braid.port.LinkState;
import java.time.Duration;

/// Makes a TAP show the carrier, the speed and the offloads of the bond behind it.
///
/// **Thread**: one at a time. **Errors**: [braid.kernel.LinuxException] if the TAP was deleted.
public final class TapLink {
  /// A takeover of the node, or a device's move to another NIC, leaves a guest's bond without a link
  /// for a moment. If the interface lost its carrier then, Linux would forget its neighbours, and
  /// the first ARP request could come before the carrier is back, which costs a second.
  public static final Duration GUEST_DELAY = Duration.ofSeconds(2);

  private LinkState link = LinkState.DOWN;
  private int shownSpeed = -1;
  private Offloads offloads = Offloads.ALL;

  /// Until when the carrier outlasts the link, on the system's clock.
  private long carrierUntil = Clock.SYSTEM.nanos();

  /// The link as last reported.
  public LinkState link() {
    return link;
  }

  /// Takes a report of the link.
  ///
  /// @param delay for how long the carrier outlasts the link
  /// @return whether that time begins now, so that [#show] is due after it
  public boolean link(LinkState state, Duration delay) {
    boolean begins = link.up() && !state.up() && delay.isPositive();
    if (begins) {
      carrierUntil = Clock.SYSTEM.nanos() + delay.toNanos();
    }
    link = state;
    return begins;
  }

  /// Sets the carrier and the speed.
  ///
  /// @param kept whether it has a carrier without a link
  /// @param allowed whether it may have one at all
  @SuppressWarnings("exports")
  public void show(Tap tap, boolean kept, boolean allowed) {
    boolean delayed = Clock.SYSTEM.nanos() - carrierUntil < 0;
    tap.carrier((link.up() || kept || delayed) && allowed);
    if (link.up() && link.speedMbps() != shownSpeed) {
      shownSpeed = link.speedMbps();
      tap.speed(shownSpeed);
    }
  }

  /// Sets what the kernel may leave undone in the frames that it sends.
  @SuppressWarnings("exports")
  public void offload(Tap tap, Offloads can) {
    if (!can.equals(offloads)) {
      tap.offload(can.checksum(), can.tso4(), can.tso6(), can.ecn(), can.uso());
      offloads = can;
    }
  }

  /// The TAP is a new one, which shows nothing yet.
  public void replaced() {
    offloads = Offloads.ALL;
    shownSpeed = -1;
  }
}
