package braid.daemon.nic.hostpath;

import braid.daemon.datapath.Pacer;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.vswitch.Switch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Wraps a NIC's port, and decides which users of the NIC's switch exchange frames with the host.
///
/// ```
///   bond, guest ── local ────┐
///                            Switch ── HostPath ── packet socket ── eth0
///   session ───── borrower ──┘            └─ injector ─► the host
/// ```
/// When local guests may reach the host, frames for it are taken here, behind the switch, which has
/// checked and tagged those of guests. Otherwise only [#borrower] takes them, and [#local] keeps
/// the host's frames away. The host's frames come in through the packet socket like the LAN's.
///
/// **Thread**: the worker.
public final class HostPath extends ThroughPort {
  /// How the host shares the NIC's interface.
  ///
  /// @param mac      the host's address there; 0 when it does not use the interface
  /// @param local    this node's own guests may reach it
  /// @param injector gives it a copy of a frame, and says whether that worked; null when none is
  ///                 needed, as on a bridge, or there is none
  record Sharing(long mac, boolean local, @Nullable Predicate<Frame> injector) {
    static final Sharing NONE = new Sharing(0, true, null);
  }

  private final Stations stations = new Stations();
  private final Switch hub;
  private final Runnable newStation;
  private Sharing sharing = Sharing.NONE;
  private Counter dropUnreached;
  private Counter dropLacp;

  /// [#newStation] was called, and [#stations] not yet.
  private boolean reported;

  /// @param newStation called when [#stations] has grown; not again until that was read
  HostPath(Switch hub, Port nic, Runnable newStation) {
    super(nic);
    this.hub = hub;
    this.newStation = newStation;
    attach(nic);
  }

  /// Goes on with another port of the NIC.
  public void attach(Port nic) {
    inner(nic);
    dropUnreached = nic.counters().counter("tx_drop_host_unreached");
    dropLacp = nic.counters().counter("tx_drop_host_lacp");
  }

  /// The NIC's switch.
  public Switch hub() {
    return hub;
  }

  /// Counts frames that reach the NIC's link by another port against its rate, if it has one.
  public void charge(Frame[] frames, int count) {
    if (inner() instanceof Pacer pacer) {
      pacer.charge(frames, count);
    }
  }

  void share(Sharing next) {
    sharing = next;
    if (next.injector == null) {
      stations().clear();
    }
  }

  /// The table of stations, after which a new one is reported again.
  Stations stations() {
    reported = false;
    return stations;
  }

  @Override
  public void send(Frame[] frames, int count) {
    if (sharing.mac == 0) {
      super.send(frames, count);
      return;
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (forWire(frame)) {
        frames[kept++] = frame;
      } else {
        frame.release();
      }
    }
    super.send(frames, kept);
  }

  private boolean forWire(Frame frame) {
    if (Ethernet.type(frame) == Ethernet.TYPE_SLOW) {
      // Once the switch aggregates this link, it sends the host's frames to the group's others.
      dropLacp.add(1);
      return false;
    }
    if (sharing.injector == null) {
      return true;
    }
    stations.sent(address(frame, Ethernet.SOURCE));
    if (sharing.local) {
      offer(frame);
    }
    return address(frame, Ethernet.DESTINATION) != sharing.mac;
  }

  /// Gives the host a copy of its unicast, and of multicast that is IP or ARP.
  private void offer(Frame frame) {
    Predicate<Frame> injector = sharing.injector;
    long destination = address(frame, Ethernet.DESTINATION);
    if (injector == null
        || (destination != sharing.mac && !(Ethernet.group(destination) && ip(frame)))) {
      return;
    }
    if (stations.add(frame.mac(Ethernet.SOURCE)) && !reported) {
      reported = true;
      newStation.run();
    }
    if (!injector.test(frame)) {
      dropUnreached.add(1);
    }
  }

  private static boolean ip(Frame frame) {
    int type = Ethernet.innerType(frame);
    return type == Ethernet.TYPE_IPV4 || type == Ethernet.TYPE_IPV6 || type == Ethernet.TYPE_ARP;
  }

  private static long address(Frame frame, int offset) {
    return frame.headLength() < Ethernet.HEADER_BYTES ? 0 : frame.mac(offset);
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    for (int i = 0; sharing.injector != null && i < got; i++) {
      // A guest that moves to another NIC announces itself by broadcast.
      if (address(into[i], Ethernet.DESTINATION) == Ethernet.BROADCAST) {
        stations.heardOnLan(into[i].mac(Ethernet.SOURCE));
      }
    }
    return got;
  }

  /// Wraps the switch's port for another node's session.
  public Port borrower(Port port) {
    return new ThroughPort(port) {
      @Override
      public void send(Frame[] frames, int count) {
        for (int i = 0; !sharing.local && i < count; i++) {
          offer(frames[i]);
        }
        // Also the host's unicast, so that the switch learns its source.
        super.send(frames, count);
      }
    };
  }

  /// Wraps the switch's port for a bond or guest of this node.
  public Port local(Port port) {
    return new ThroughPort(port) {
      @Override
      public void send(Frame[] frames, int count) {
        int kept = withoutHost(frames, count, Ethernet.DESTINATION);
        if (kept < count) {
          dropUnreached.add(count - kept);
        }
        super.send(frames, kept);
      }

      @Override
      public int receive(Frame[] into, int max) {
        return withoutHost(into, super.receive(into, max), Ethernet.SOURCE);
      }
    };
  }

  /// Releases the frames with the host's address at `offset` if local guests are kept from it.
  ///
  /// @return how many are left
  private int withoutHost(Frame[] frames, int count, int offset) {
    if (sharing.local) {
      return count;
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (address(frame, offset) == sharing.mac) {
        frame.release();
      } else {
        frames[kept++] = frame;
      }
    }
    return kept;
  }
}
