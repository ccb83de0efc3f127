package braid.guest.member;

import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// Gives a device's port its name in the bond, and the speed of the NICs behind it.
///
/// **Thread**: the worker's, except for the setters.
final class NamedPort extends ThroughPort {
  private volatile String name;
  private volatile LinkState up = LinkState.UP;

  NamedPort(Port inner) {
    super(inner);
    this.name = inner.name();
  }

  void name(String next) {
    name = next;
  }

  /// Sets the speed in Mbit/s, 0 for that of the device, and returns whether it has changed.
  boolean speed(int mbps) {
    boolean changed = mbps != up.speedMbps();
    if (changed) {
      up = new LinkState(true, mbps);
    }
    return changed;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public LinkState link() {
    LinkState own = super.link();
    LinkState told = up;
    return own.up() && told.speedMbps() > 0 ? told : own;
  }
}
