package braid.daemon.runtime;

import braid.port.Clock;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.guard.LanStations;
import braid.ssi.pool.SharedLoad;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchPortConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The users of the switch before a bond or a NIC: their ports, and their listeners for its link.
/// The worker only.
public final class SwitchUsers {
  private record Plugged(String name, Consumer<LinkState> told) {}

  private final Switch hub;
  private final UnaryOperator<Port> wrapper;
  private final List<Plugged> plugged = new ArrayList<>();
  private final SharedLoad load = new SharedLoad();
  private LinkState link = LinkState.DOWN;
  private LinkState reported = LinkState.DOWN;
  private boolean withheld;
  private @Nullable LanStations lan;

  /// For all ports of `hub`.
  public SwitchUsers(Switch hub) {
    this(hub, port -> port);
  }

  /// @param wrapper is put around each new port, unless its user brings another
  public SwitchUsers(Switch hub, UnaryOperator<Port> wrapper) {
    this.hub = hub;
    this.wrapper = wrapper;
  }

  /// Makes a port.
  ///
  /// @param name unique in the node
  /// @param told gets the link: now, and whenever it changes
  public Port plug(String name, SwitchPortConfig end, Consumer<LinkState> told) {
    return plug(name, end, wrapper, told);
  }

  /// The same with another wrapper.
  public Port plug(
      String name, SwitchPortConfig end, UnaryOperator<Port> around, Consumer<LinkState> told) {
    Port port = around.apply(hub.attach(name, end));
    listen(name, told);
    return port;
  }

  /// Tells a user without a port of the link: now, and whenever it changes until [#unplug].
  public void listen(String name, Consumer<LinkState> told) {
    plugged.add(new Plugged(name, told));
    told.accept(link);
  }

  /// Removes a port.
  public void unplug(String name) {
    hub.detach(name);
    plugged.removeIf(one -> one.name.equals(name));
  }

  /// The link of the bond or NIC has changed.
  public void link(LinkState state) {
    reported = state;
    show(withheld ? LinkState.DOWN : state);
  }

  /// While this is on, the users see no link, whatever the bond or NIC reports.
  public void withhold(boolean on) {
    withheld = on;
    link(reported);
  }

  private void show(LinkState state) {
    if (!state.equals(link)) {
      link = state;
      hub.carrier(state);
      for (Plugged one : List.copyOf(plugged)) {
        one.told.accept(state);
      }
    }
  }

  /// The link of the bond or NIC.
  public LinkState link() {
    return link;
  }

  /// The stations beyond the switch's guests, watched from the first call on.
  public LanStations lan(Clock clock) {
    if (lan == null) {
      lan = new LanStations(hub, clock);
    }
    return lan;
  }

  /// The load of the one NIC behind the switch, for the devices of per-NIC guests.
  public SharedLoad load() {
    return load;
  }

  /// The switch.
  public Switch hub() {
    return hub;
  }
}
