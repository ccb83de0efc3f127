package braid.daemon.wiring.start;

import braid.control.health.Level;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeChecks;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SourceLocations;
import braid.daemon.host.Preflight;
import braid.daemon.wiring.Reconfiguration;
import braid.kernel.LinuxException;
import braid.kernel.net.Tap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Guests whose folder, user or group is missing when the node starts. They are left out of the
/// configuration in force, so that the others have their network, and are added when they pass.
///
/// **Thread**: the control thread.
public final class WaitingGuests {
  private final Reconfiguration changes;
  private final WaitingParts parts;
  private final String source;
  private final Predicate<GuestSpec> open;
  private final List<GuestSpec> waiting = new ArrayList<>();

  /// @param source where the configuration is from, for messages
  /// @param open   whether this process has a guest's TAP open already
  public WaitingGuests(
      Reconfiguration changes, WaitingParts parts, String source, Predicate<GuestSpec> open) {
    this.open = open;
    this.changes = changes;
    this.parts = parts;
    this.source = source;
  }

  /// The configuration to start with.
  ///
  /// @param connected whether a guest has a session that is to be taken over
  /// @throws ConfigException when such a guest fails its check, since it must not be dropped
  public NodeConfig startable(LocatedConfig wanted, Predicate<GuestSpec> connected) {
    Consumer<GuestSpec> check = Preflight.guestCheck(wanted.config(), wanted.places());
    for (GuestSpec guest : wanted.config().guests()) {
      try {
        check.accept(guest);
        if (!guest.vhost() && !connected.test(guest) && !open.test(guest)) {
          Tap.open(guest.tap()).close(); // another process may hold it
        }
      } catch (ConfigException | LinuxException e) {
        if (connected.test(guest)) {
          throw e;
        }
        waiting.add(guest);
        parts.postpone(guest.toString(), Level.FAULT, e, () -> admit(guest, wanted.places()));
      }
    }
    return withoutWaiting(wanted.config());
  }

  /// Applies a file that was read again. A guest that waits and is unchanged in it goes on waiting.
  ///
  /// @return as [Reconfiguration#apply]
  public List<String> reload(LocatedConfig file) {
    List<String> changed =
        changes.apply(new LocatedConfig(withoutWaiting(file.config()), file.places()), source);
    retain(file.config(), changes.config());
    return changed;
  }

  /// Stops waiting for guests that `wanted` does not have, or `running` has.
  public void retain(NodeConfig wanted, NodeConfig running) {
    for (GuestSpec guest : List.copyOf(waiting)) {
      if (!wanted.guests().contains(guest) || running.guests().contains(guest)) {
        waiting.remove(guest);
        parts.cancel(guest.toString());
      }
    }
  }

  private NodeConfig withoutWaiting(NodeConfig config) {
    return config.guests(config.guests().stream().filter(one -> !waiting.contains(one)).toList());
  }

  private void admit(GuestSpec guest, SourceLocations places) {
    NodeConfig now = changes.config();
    Preflight.guestCheck(now, places).accept(guest);
    NodeConfig next = now.guests(Stream.concat(now.guests().stream(), Stream.of(guest)).toList());
    changes.apply(new LocatedConfig(NodeChecks.consistent(next, places), places), source);
    waiting.remove(guest);
  }
}
