package braid.daemon.wiring;

import braid.control.NodeView;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.LocalMember;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.BondSpec;
import braid.daemon.config.Field;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.Value;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.ssi.bond.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Operators' changes to NICs of this node.
public final class Nics {
  private static final String BONDS = "bonds";
  private static final long LOOK_MILLIS = 20;

  /// After so many checks without traffic, frames that were on their way have passed.
  private static final int QUIET_LOOKS = 5;

  private Nics() {}

  /// The NIC of that name.
  ///
  /// @throws RefusedException when there is none
  public static NicUnit require(Wiring wiring, String name) {
    NicUnit nic = wiring.nic(name);
    if (nic == null) {
      List<String> known = wiring.nics().stream().map(one -> one.spec().name()).sorted().toList();
      throw new RefusedException(
          Kind.INVALID, "this node has no NIC '" + name + "'", Bonds.remedy(name, known, "NIC"));
    }
    return nic;
  }

  /// The configuration with one more NIC. Besides the keys of the file there is `bonds`, names with
  /// '+' between them: the bonds that get it as a member.
  ///
  /// @throws ConfigException when its settings are wrong
  public static NodeConfig added(NodeConfig config, NodeView.NicSpec wanted) {
    String where = "nic add " + wanted.name();
    Map<String, Value> values = new LinkedHashMap<>();
    wanted.settings().forEach((key, text) -> values.put(key, new Value.Text(text, where)));
    Field all = new Field("nic " + wanted.name(), where, values);
    List<String> bonds = all.items(BONDS);
    values.remove(BONDS);
    List<NicSpec> nics = new ArrayList<>(config.nics());
    nics.add(NicSpec.read(wanted.name(), all));
    NodeConfig next = config.nics(nics);
    for (String name : bonds) {
      BondSpec bond =
          next.bond(name)
              .orElseThrow(() ->
                  all.wrong(
                      BONDS,
                      "there is no bond '" + name + "'",
                      Bonds.remedy(
                          name, config.bonds().stream().map(BondSpec::name).toList(), "bond")));
      next =
          Bonds.with(
              next, name, Map.of("members", bond.texts().get("members") + "+" + wanted.name()));
    }
    return next;
  }

  /// The configuration without a NIC and without it as a member of bonds.
  public static NodeConfig removed(NodeConfig config, String name) {
    List<BondSpec> bonds = config.bonds().stream().map(bond -> bond.without(name)).toList();
    for (BondSpec bond : bonds) {
      if (bond.members().isEmpty()) {
        throw new RefusedException(
            Kind.CONFLICT,
            "nic '" + name + "' is all that bond '" + bond.name() + "' has",
            "Remove the bond in the configuration and reload it.");
      }
    }
    return config
        .nics(config.nics().stream().filter(nic -> !nic.name().equals(name)).toList())
        .bonds(bonds);
  }

  /// Refuses when a bond would be left without a usable member.
  public static void refuseLast(NodeThreads threads, Wiring wiring, String name) {
    for (BondUnit bond : wiring.bonds()) {
      boolean last =
          bond.member(name) instanceof LocalMember
              && threads.call(() ->
                  bond.bond().members().stream()
                      .noneMatch(member ->
                          !member.name().equals(name)
                              && (member.state() == MemberState.UP
                                  || member.state() == MemberState.HOLDING)));
      if (last) {
        throw new RefusedException(
            Kind.CONFLICT,
            "nic '" + name + "' is the last usable member of bond '" + bond.spec().name() + "'",
            "Add another NIC first, or use --force.");
      }
    }
  }

  /// Waits until a drained NIC holds no frame of ours and gets none from other nodes.
  ///
  /// @throws RefusedException when the time is over
  public static void awaitDrained(
      NodeThreads threads, Wiring wiring, Cluster cluster, NicUnit nic, Duration patience) {
    String name = nic.spec().name();
    long end = System.nanoTime() + patience.toNanos();
    long before = -1;
    int quiet = 0;
    while (quiet < QUIET_LOOKS) {
      long moved =
          threads.call(
              () -> nic.ports().counted().counters().txFrames.get() + cluster.received(name));
      boolean idle = threads.call(() -> nic.ports().inFlight() == 0 && drained(wiring, name));
      quiet = idle && moved == before ? quiet + 1 : 0;
      before = moved;
      if (quiet < QUIET_LOOKS && System.nanoTime() > end) {
        throw new RefusedException(
            Kind.FAILED,
            "nic '" + name + "' still carries traffic after " + patience.toMillis() + " ms",
            "It stays unused by bonds with another member; add one, or take it back with"
                + " 'braid nic drain --undo "
                + name
                + "'.");
      }
      if (!pause()) {
        throw new RefusedException(
            Kind.FAILED, "interrupted while nic '" + name + "' was drained", "It stays unused.");
      }
    }
  }

  /// Waits for the next look.
  ///
  /// @return false when the thread is interrupted
  private static boolean pause() {
    try {
      Thread.sleep(LOOK_MILLIS);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean drained(Wiring wiring, String name) {
    for (BondUnit bond : wiring.bonds()) {
      if (bond.member(name) instanceof LocalMember && !bond.bond().drained(name)) {
        return false;
      }
    }
    return true;
  }
}
