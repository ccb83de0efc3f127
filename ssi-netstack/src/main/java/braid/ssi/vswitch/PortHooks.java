package braid.ssi.vswitch;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.hold.DelayedReceiver;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// What the guards of guests need of a [Switch] besides its ports: to see the frames of other
/// stations, to probe them, and to carry a rate limit's debt from one port to another.
///
/// **Thread**: the switch's worker. Times are nanoseconds on its clock.
public final class PortHooks {
  /// The zone of a new port.
  public static final byte FIRST_ZONE = 1;

  private PortHooks() {}

  /// While this is on, ports of different zones reach each other only through the network behind
  /// the uplink, and a frame from the uplink goes only to the ports of its [Frame#zone].
  public static void separateZones(Switch hub, boolean on) {
    hub.separateZones(on);
  }

  /// Puts a port into a zone other than 0.
  public static void zone(Switch hub, String portName, byte zone) {
    port(hub, portName).zone = zone;
  }

  /// Queues a port's frames by guest and flow, and bounds their delay, while `next`, which takes
  /// them, has no [Port#byteRoom]. The frames that this drops are counted there. Call it once.
  public static void feed(Switch hub, String portName, Port next) {
    port(hub, portName).borrower = new BorrowerQueue(next, hub.reserve());
  }

  /// Takes up to `max` frames that wait for the uplink's carrier, which the caller then holds. It
  /// gives none while there is a carrier.
  ///
  /// @return how many were put into `into`
  public static int takeWithoutCarrier(Switch hub, Frame[] into, int max) {
    return hub.top().takeWithoutCarrier(into, max);
  }

  /// Whether [#takeWithoutCarrier] has a frame.
  public static boolean waitsForCarrier(Switch hub) {
    return hub.top().waitsForCarrier();
  }

  /// Lets a port's frames wait longer while `receiver`, which takes them, is delayed.
  @SuppressWarnings("exports")
  public static void allowDelay(Switch hub, String portName, DelayedReceiver receiver) {
    port(hub, portName).receiver = receiver;
  }

  /// The zone in which the switch knows a station; 0 if it does not know it.
  public static byte zoneOf(Switch hub, long mac, int vlan) {
    return hub.portOf(hub.stations().peek(vlan, mac, hub.now())).zone;
  }

  /// Shows `observer` each frame that enters by the uplink or an open port, before it is forwarded.
  /// Of consecutive IP packets between the same two stations it may see only the first. The
  /// observer may configure ports. It must not keep the frame, nor send any into the switch, which
  /// is in the middle of a run.
  public static void observe(Switch hub, Consumer<Frame> observer) {
    hub.top().observer = observer;
  }

  /// Shows the observer a frame of the LAN that was dropped before the uplink, because its source
  /// is an address of this switch.
  public static void observed(Switch hub, Frame frame) {
    hub.top().observer.accept(frame);
  }

  /// Shows `observer` each frame that may not enter by a port, with the counter of the reason. The
  /// frame may be shorter than its header, and the observer must not keep it.
  public static void observeRefusals(
      Switch hub, String portName, BiConsumer<Frame, Counter> observer) {
    port(hub, portName).onRefusal = observer;
  }

  /// Makes a way into the switch for the node's own frames, which it then owns. They are forwarded
  /// as from a trunk, but nothing is learned from them and nothing comes back.
  public static Consumer<Frame> injector(Switch hub) {
    SwitchPort from = new SwitchPort(hub.name(), 0, hub, 0, SwitchPortConfig.OPEN, hub.now());
    return frame -> hub.inject(from, frame);
  }

  /// The time up to which all that was sent into a switch's port is paid for at its rate.
  public static long paidUntil(Switch hub, String portName) {
    return port(hub, portName).sending().paidUntil();
  }

  /// Makes a switch's port owe what another one did, see [#paidUntil].
  public static void oweUntil(Switch hub, String portName, long time) {
    port(hub, portName).sending().owing(time);
  }

  /// Lets ARP and neighbour discovery from a guarded port state these addresses besides its own.
  /// They are its guest's, but are in use at another port.
  public static void allowStated(Switch hub, String portName, long... macs) {
    port(hub, portName).alsoStated(macs.clone());
  }

  /// By name, because its user may hold it only inside other ports.
  private static SwitchPort port(Switch hub, String name) {
    return Objects.requireNonNull(hub.find(name), name);
  }
}
