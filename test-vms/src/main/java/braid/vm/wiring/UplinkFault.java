package braid.vm.wiring;

import braid.vm.Lan;
import braid.vm.Namespace;

/// What can be wrong with the cable between a host's `eth0` and the LAN.
public enum UplinkFault {
  /// No carrier.
  CABLE,
  /// Carrier, and no frame either way.
  SILENT,
  /// The host's frames arrive, and it receives none.
  NO_RECEIVE,
  /// The host receives, and its frames are lost.
  NO_TRANSMIT;

  /// Begins or ends it.
  ///
  /// @param port of the LAN's switch
  public void set(Lan lan, String port, Namespace host, boolean on) {
    switch (this) {
      case CABLE -> {
        if (on) {
          lan.unplug(port);
        } else {
          lan.plug(port);
        }
      }
      case SILENT -> {
        if (on) {
          lan.silence(port);
        } else {
          lan.restore(port);
        }
      }
      case NO_RECEIVE -> discard(lan.namespace(), port, on);
      case NO_TRANSMIT -> discard(host, "eth0", on);
    }
  }

  /// Lets an interface lose all that it sends, or ends that.
  public static void discard(Namespace space, String sender, boolean on) {
    space.run(
        (on ? "tc qdisc add dev %s root pfifo limit 0" : "tc qdisc del dev %s root")
            .formatted(sender)
            .split(" ", -1));
  }
}
