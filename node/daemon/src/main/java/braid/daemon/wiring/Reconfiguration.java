package braid.daemon.wiring;

import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.daemon.bond.MemberUnit;
import braid.daemon.config.Capacity;
import braid.daemon.config.ConfigDiff;
import braid.daemon.config.ConfigException;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.Preflight;
import braid.kernel.LinuxException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The configuration in force, and the change to another one.
///
/// **Thread**: the control thread; methods that only read, any.
public final class Reconfiguration {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final Wiring wiring;
  private final EventHub events;
  private final Runnable publish;
  private final Runnable settle;
  private volatile NodeConfig config;
  private volatile Instant appliedAt;
  private volatile List<String> problems = List.of();

  /// @param config    of a node without any wiring yet
  /// @param startedAt when the node was started
  /// @param publish   publishes this node's NICs
  /// @param settle    waits until what was done to interfaces has been reported
  public Reconfiguration(
      NodeConfig config,
      Instant startedAt,
      Wiring wiring,
      EventHub events,
      Runnable publish,
      Runnable settle) {
    this.config = config;
    this.appliedAt = startedAt;
    this.wiring = wiring;
    this.events = events;
    this.publish = publish;
    this.settle = settle;
  }

  /// The configuration in force.
  public NodeConfig config() {
    return config;
  }

  /// Since when it is.
  public Instant appliedAt() {
    return appliedAt;
  }

  /// The rest of a change that failed and could not be undone completely.
  public List<String> problems() {
    return problems;
  }

  /// Wires everything when the node starts.
  ///
  /// @return what failed
  public List<String> first(NodeConfig wanted, Runnable awaitWarmUp) {
    NodeConfig devices = devices(wanted);
    ConfigDiff all = ConfigDiff.between(config, devices);
    wiring.openFirst(all, devices);
    // After this the guests' sockets answer.
    awaitWarmUp.run();
    settle.run();
    List<String> wrong = wiring.apply(all, devices);
    config = wanted;
    return wrong;
  }

  /// Applies `wanted`, completely or not at all.
  ///
  /// @return what was changed, a line each
  /// @throws ConfigException when that is impossible; nothing has changed then
  /// @throws LinuxException  when the kernel refuses a new thing; nothing has changed then
  public List<String> apply(LocatedConfig wanted, String from) {
    NodeConfig next = devices(wanted.config());
    ConfigDiff diff = ConfigDiff.between(devices(config), next).requirePossible(from);
    if (diff.isEmpty()) {
      return List.of();
    }
    Capacity.checkChange(
        wanted.config(), config, Runtime.getRuntime().maxMemory(), wanted.places());
    Preflight.check(next, devices(config), wanted.places());
    wiring.openNew(diff, next);
    settle.run();
    List<String> wrong = wiring.apply(diff, next);
    if (!wrong.isEmpty()) {
      throw new ConfigException(from, wrong.getFirst(), backFrom(next));
    }
    problems = List.of();
    config = wanted.config();
    appliedAt = Instant.now();
    publish.run();
    List<String> changes = diff.lines();
    events.publish(new NodeEvent.ConfigApplied(from, changes));
    return changes;
  }

  /// What the wiring is made of: each device of a per-NIC guest is a guest there.
  private static NodeConfig devices(NodeConfig config) {
    return config.guests(
        config.guests().stream().flatMap(guest -> guest.devices(config.node()).stream()).toList());
  }

  /// The names of a bond's present members: this node's NICs first, and then by name.
  public List<String> members(String bond) {
    return Bonds.require(wiring, bond).members().stream()
        .map(MemberUnit::name)
        .sorted(
            Comparator.comparing((String name) -> name.contains("/")).thenComparing(name -> name))
        .toList();
  }

  /// Goes back from a half-applied `next` to the configuration before.
  ///
  /// @return the result for the operator
  private String backFrom(NodeConfig next) {
    NodeConfig before = config;
    ConfigDiff back = ConfigDiff.between(next, devices(before));
    List<String> left = new ArrayList<>();
    try {
      wiring.openNew(back, devices(before));
      left.addAll(wiring.apply(back, devices(before)));
    } catch (ConfigException | LinuxException e) {
      left.add(String.valueOf(e.getMessage()));
    }
    publish.run();
    if (left.isEmpty()) {
      return "Nothing was changed";
    }
    problems = List.copyOf(left);
    problems.forEach(problem -> LOG.error("{}", problem));
    config = running(before);
    return "It could not be undone completely: " + String.join("; ", left) + ". Restart the node";
  }

  /// Leaves out what could not be opened, so that the next attempt tries it again.
  private NodeConfig running(NodeConfig next) {
    List<String> names = wiring.guests().stream().map(guest -> guest.spec().name()).toList();
    return next.guests(
        next.guests().stream().filter(guest -> names.contains(guest.name())).toList());
  }
}
