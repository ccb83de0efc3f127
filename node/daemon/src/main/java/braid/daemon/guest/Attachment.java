package braid.daemon.guest;

import braid.daemon.config.GuestSpec;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Port;
import java.util.List;

/// How a guest's frames reach this node. [GuestUnit] does the rest: addresses, VLAN, refusal, and
/// the cable to the switch.
///
/// **Thread**: the control thread, except where a method names another.
sealed interface Attachment permits VhostAttachment, KernelAttachment {
  /// The guest as a port of the first worker. Its link is up while the guest's driver is ready.
  Port port();

  /// Lets the guest connect.
  void start();

  /// Shows the guest this link.
  void link(LinkState state);

  /// Applies the settings that may change while the guest runs ([GuestSpec#sameDevice]).
  void reconfigure(GuestSpec next);

  /// Identifies the present connection: each has another number, and 0 stands for none.
  long connection();

  /// Identifies the virtual machine, whose other devices have the same number; 0 when that is not
  /// known. Any thread.
  int machine();

  /// Drops frames that the guest has sent and [#port] has not returned yet.
  void discard();

  /// Counters besides those of [#port]; any thread.
  List<Counter> counters();

  /// Where the guest connects, for the log; any thread.
  String location();

  /// Disconnects the guest and frees everything. [#port] must have no cable.
  void close();
}
