package braid.vm.demo;

import braid.control.Json;
import braid.vm.Deadline;
import braid.vm.Lan;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A way to take the path in use away.
public enum FaultKind {
  /// The NIC in use loses its carrier.
  CARRIER("carrier off", "carrier back"),
  /// SIGKILL to the process behind the NIC in use.
  KILL("kill -9", "node joins again"),
  /// The switch forwards nothing for the NIC in use any more; carrier stays.
  SILENT("silent blackhole", "silence ends"),
  /// The network between the nodes loses everything. This and the next two need a cluster.
  CUT("fabric cut", "fabric mended"),
  /// An operator drains the NIC in use.
  DRAIN("drain", "drain undone"),
  /// An operator removes the NIC in use.
  REMOVAL("removal", "NIC added again"),
  /// The NIC in use falls silent, and loses its carrier [#CARRIER_DELAY] later. [#set] waits for
  /// that.
  LATE_CARRIER("carrier off after 750 ms", "late carrier back");

  /// The time for which a gigabit copper port may keep its carrier after the cable is pulled.
  public static final Duration CARRIER_DELAY = Duration.ofMillis(750);

  private static final Pattern ADDRESS = Pattern.compile("inet (10\\.[0-9.]+)/");

  private final String text;
  private final String back;

  FaultKind(String text, String back) {
    this.text = text;
    this.back = back;
  }

  /// Its name in tables.
  public String text() {
    return text;
  }

  /// The name of its end.
  public String back() {
    return back;
  }

  /// An operator asked for it, so it ought to cost as little as a return.
  public boolean planned() {
    return this == DRAIN || this == REMOVAL;
  }

  /// Makes it happen to a host, or ends it.
  public void set(DefaultCluster cluster, Machine host, boolean on) {
    switch (this) {
      case CARRIER, SILENT, LATE_CARRIER -> setAtPort(cluster.lan(), Topology.port(host), on);
      case KILL -> {
        if (on) {
          host.node().signal("KILL");
        } else {
          host.startNode();
          host.awaitNode();
        }
      }
      case CUT -> cut(cluster, host, on);
      case DRAIN -> host.ask(on ? "nic.drain" : "nic.resume", Json.object().put("name", "lan"));
      case REMOVAL -> {
        if (on) {
          host.ask("nic.remove", Json.object().put("name", "lan").put("force", true));
        } else {
          host.ask("reload");
        }
      }
    }
  }

  /// Makes a fault of a cable happen at a switch's port, or ends it. A cut is a silence there.
  public void setAtPort(Lan network, String port, boolean on) {
    boolean carrier = this == CARRIER || this == LATE_CARRIER;
    if (this == LATE_CARRIER && on) {
      network.silence(port);
      Deadline.pause(CARRIER_DELAY);
    }
    // A port whose carrier returns forwards again.
    if (carrier && on) {
      network.unplug(port);
    } else if (carrier) {
      network.plug(port);
    } else if (on) {
      network.silence(port);
    } else {
      network.restore(port);
    }
  }

  /// On every path: the host sends nothing to any address of the others.
  private static void cut(DefaultCluster cluster, Machine host, boolean on) {
    String routes =
        cluster.hosts().stream()
            .filter(other -> !other.equals(host))
            .flatMap(other -> ADDRESS.matcher(other.network().ip("-4", "address")).results())
            .map(address -> "route " + (on ? "add" : "delete") + " blackhole " + address.group(1))
            .collect(Collectors.joining("\n"));
    host.shell("echo '" + routes + "' | ip -batch -");
  }
}
