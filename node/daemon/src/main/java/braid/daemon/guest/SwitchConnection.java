package braid.daemon.guest;

import braid.daemon.runtime.SwitchUsers;
import braid.kernel.net.LoopProbe;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.hold.DelayedReceiver;
import braid.ssi.guard.GuardPort;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.view.RefusalCause;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.RateLimit;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchPortConfig;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The switch port of a guest's device, with its guard. The debt of the rate limit outlasts the
/// port. Methods that act on the port do nothing while there is none.
///
/// **Thread**: the worker's.
final class SwitchConnection {
  /// More than all frames that can be between a guest's queues and its switch port.
  private static final long LIFTED_BURST_BYTES = 1 << 28;

  private record Plugged(SwitchUsers users, String name, GuardPort guard) {
    Switch hub() {
      return users.hub();
    }
  }

  private final SourceAddresses addresses;
  private final Clock clock;
  private final Consumer<LinkState> linkListener;
  private volatile @Nullable Plugged port;

  /// What the port had refused when its present driver came.
  private volatile Map<RefusalCause, Long> refusedBefore = Map.of();

  /// The debt of the rate limit when the last port was removed, see [PortHooks].
  private long paidUntil = Long.MIN_VALUE;

  SwitchConnection(SourceAddresses addresses, Clock clock, Consumer<LinkState> linkListener) {
    this.addresses = addresses;
    this.clock = clock;
    this.linkListener = linkListener;
  }

  /// Makes the port, and returns its guard.
  ///
  /// @param occupied the guest's driver is ready
  /// @param wrapper goes between the guard and the port
  /// @throws IllegalArgumentException when the name or an address is taken
  Port plug(SwitchUsers users, String name, boolean occupied, UnaryOperator<Port> wrapper) {
    Port end = users.plug(name, addresses.settings(), linkListener);
    users.hub().occupied(name, occupied);
    PortHooks.oweUntil(users.hub(), name, paidUntil);
    GuardPort guard =
        new GuardPort(wrapper.apply(end), users.lan(clock), addresses, LoopProbe.GROUP, clock);
    refusedBefore = Map.of();
    port = new Plugged(users, name, guard);
    return guard;
  }

  /// Follows the switch's link without a port, until [SwitchUsers#unplug].
  void listen(SwitchUsers users, String name) {
    users.listen(name, linkListener);
  }

  void unplug() {
    if (port != null) {
      port.guard.close();
      paidUntil = PortHooks.paidUntil(port.hub(), port.name);
      port.users.unplug(port.name);
      port = null;
    }
  }

  /// Lets the port's frames wait while `receiver` is delayed.
  void allowDelay(DelayedReceiver receiver) {
    if (port != null) {
      PortHooks.allowDelay(port.hub(), port.name, receiver);
    }
  }

  void occupied(boolean occupied) {
    if (port != null) {
      port.hub().occupied(port.name, occupied);
      refusedBefore = refusedSince(Map.of());
    }
  }

  /// How many frames of the present driver the port has dropped, where there are any; any thread.
  Map<RefusalCause, Long> refused() {
    return refusedSince(refusedBefore);
  }

  private Map<RefusalCause, Long> refusedSince(Map<RefusalCause, Long> before) {
    Plugged now = port;
    List<Counter> counters = now == null ? List.of() : now.guard.counters().all();
    Map<RefusalCause, Long> all = new EnumMap<>(RefusalCause.class);
    for (RefusalCause why : RefusalCause.values()) {
      long frames =
          counters.stream()
              .filter(counter -> why.counters().contains(counter.name()))
              .mapToLong(Counter::get)
              .sum();
      all.put(why, frames - before.getOrDefault(why, 0L));
    }
    all.values().removeIf(frames -> frames <= 0);
    return all;
  }

  Optional<byte[]> saveStations() {
    return Optional.ofNullable(port).map(own -> own.hub().saveStations(own.name));
  }

  void restoreStations(byte[] saved) {
    if (port != null) {
      port.hub().restoreStations(port.name, saved);
    }
  }

  /// Lets frames pass without waiting for the rate limit, which the guest must have.
  void liftRateLimit() {
    if (port != null) {
      SwitchPortConfig end = addresses.settings();
      RateLimit any = new RateLimit(end.sending().bitsPerSecond(), LIFTED_BURST_BYTES);
      port.hub().configure(port.name, end.limits(any, end.receiving()));
    }
  }

  /// Whether no frame from or for the guest waits in the switch.
  boolean quiet() {
    return port == null || (port.guard.pending() == 0 && !port.guard.arm());
  }

  /// For how long the rate limit still pays for frames that were sent.
  long debtNanos() {
    long now = clock.nanos();
    long until = port == null ? paidUntil : PortHooks.paidUntil(port.hub(), port.name);
    return Math.max(now, until) - now;
  }

  void restoreDebt(long nanos) {
    if (port != null) {
      PortHooks.oweUntil(port.hub(), port.name, clock.nanos() + nanos);
    }
  }
}
