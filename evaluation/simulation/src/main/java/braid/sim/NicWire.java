package braid.sim;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;

/// A NIC of a large cluster, as one of its users sees it: takes every frame at once and receives
/// none. Without carrier frames are lost.
final class NicWire implements Port {
  /// Type of the guests' frames, which are counted.
  static final int GUEST_TYPE = 0x88b6; // for local experiments, IEEE 802

  private static final int ROOM = 64;
  private static final int SPEED_MBPS = 10_000;
  private static final LinkState UP = new LinkState(true, SPEED_MBPS);

  private final String name;
  private final PortCounters counters = new PortCounters();
  private boolean carrier;
  private long sent;

  NicWire(String name, boolean carrier) {
    this.name = name;
    this.carrier = carrier;
  }

  void carrier(boolean up) {
    carrier = up;
  }

  /// Guests' frames that are on the wire.
  long sent() {
    return sent;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    return 0;
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      if (carrier && Ethernet.type(frames[i]) == GUEST_TYPE) {
        sent++;
      }
      frames[i].release();
    }
  }

  @Override
  public int room() {
    return ROOM;
  }

  @Override
  public void flush() {}

  @Override
  public LinkState link() {
    return carrier ? UP : LinkState.DOWN;
  }

  @Override
  public boolean arm() {
    return false;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }
}
