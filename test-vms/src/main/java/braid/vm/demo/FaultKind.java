package braid.vm.demo;

import braid.vm.Deadline;
import java.time.Duration;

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

  /// Makes it happen to a node, or ends it.
  public void set(Scene scene, int node, boolean on) {
    switch (this) {
      case CARRIER -> scene.carrier(node, !on);
      case KILL -> {
        if (on) {
          scene.killNode(node);
        } else {
          scene.startNode(node);
        }
      }
      case SILENT -> scene.silence(node, on);
      case LATE_CARRIER -> {
        if (on) {
          scene.silence(node, true);
          Deadline.pause(CARRIER_DELAY);
        }
        // A port whose carrier returns forwards again.
        scene.carrier(node, !on);
      }
      case CUT -> ((ClusterScene) scene).isolate(node, on);
      case DRAIN -> ((ClusterScene) scene).drain(node, on);
      case REMOVAL -> ((ClusterScene) scene).remove(node, on);
    }
  }
}
