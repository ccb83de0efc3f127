package braid.daemon.wiring;

import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.daemon.bond.BondUnit;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.config.BondSpec;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.NodeConfig;
import braid.daemon.runtime.NodeThreads;
import braid.ssi.BondMode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Operators' changes to bonds.
public final class Bonds {
  private static final Set<BondMode> HAVE_ACTIVE =
      EnumSet.of(BondMode.ACTIVE_BACKUP, BondMode.BALANCE_TLB, BondMode.BALANCE_ALB);

  private Bonds() {}

  /// The bond of that name.
  ///
  /// @throws RefusedException when there is none
  public static BondUnit require(Wiring wiring, String name) {
    BondUnit bond = wiring.bond(name);
    if (bond == null) {
      List<String> known = wiring.bonds().stream().map(one -> one.spec().name()).sorted().toList();
      throw new RefusedException(
          Kind.INVALID, "there is no bond '" + name + "'", remedy(name, known, "bond"));
    }
    return bond;
  }

  /// The remedy for an unknown name.
  public static String remedy(String name, List<String> known, String what) {
    return known.isEmpty() ? "This node has no " + what + "." : DidYouMean.didYouMean(name, known);
  }

  /// The configuration with other values for some keys of a bond.
  public static NodeConfig with(NodeConfig config, String name, Map<String, String> changes) {
    if (config.bridge(name).isPresent()) {
      throw new RefusedException(
          Kind.CONFLICT,
          "bond " + name + " belongs to a bridge",
          "Change it with 'braid protect " + name + " KEY=VALUE'.");
    }
    BondSpec bond =
        config
            .bond(name)
            .orElseThrow(() ->
                new RefusedException(
                    Kind.INVALID,
                    "there is no bond '" + name + "'",
                    remedy(name, config.bonds().stream().map(BondSpec::name).toList(), "bond")));
    BondSpec changed = bond.with(changes);
    return config.bonds(
        config.bonds().stream().map(one -> one.name().equals(name) ? changed : one).toList());
  }

  /// Pins a member, or lets the bond choose again. For a bridge it may wait ([LenderPath]).
  public static void setActive(NodeThreads threads, Wiring wiring, String name, String member) {
    BondUnit bond = require(wiring, name);
    List<String> known =
        threads.call(() -> bond.bond().members().stream().map(m -> m.name()).toList());
    if (!member.isEmpty() && !known.contains(member)) {
      throw new RefusedException(
          Kind.INVALID,
          "bond '" + bond.spec().name() + "' has no member '" + member + "'",
          remedy(member, known, "member"));
    }
    BondMode mode = bond.spec().settings().mode();
    if (!member.isEmpty() && !HAVE_ACTIVE.contains(mode)) {
      throw new RefusedException(
          Kind.CONFLICT,
          "bond '"
              + bond.spec().name()
              + "' is in mode "
              + mode.text()
              + ", which uses all members alike",
          "Choose a mode with an active member first, such as 'braid bond set-mode "
              + bond.spec().name()
              + " active-backup'.");
    }
    BridgeUnit bridge = wiring.protection().get(name);
    if (bridge != null && !LenderPath.awaitIndependent(threads, bridge, member)) {
      throw new RefusedException(
          Kind.CONFLICT,
          "member '%s' is reachable only over %s, which bridge %s blocks while it borrows"
              .formatted(member, bridge.uplink(), name),
          "Check the second link between the hosts; 'braid bond show' lists the paths.");
    }
    if (!threads.call(() -> bond.bond().setActive(member))) {
      throw new RefusedException(
          Kind.CONFLICT,
          "member '" + member + "' of bond '" + bond.spec().name() + "' is not healthy",
          "Wait until 'braid bond show' says that it is up, or choose another.");
    }
  }
}
