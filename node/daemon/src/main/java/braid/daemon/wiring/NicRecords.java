package braid.daemon.wiring;

import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.beacon.NicEvidence;
import braid.daemon.nic.uplink.NicUnit;
import braid.directory.Endpoint;
import braid.directory.NicLan;
import braid.directory.NicRecord;
import braid.ssi.plan.PlanRule;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The records that this node publishes for its NICs.
public final class NicRecords {
  /// What the kernel or the driver does for a NIC with offloads.
  private static final List<String> OFFLOADS = List.of("csum", "ecn", "tso4", "tso6", "uso");

  private NicRecords() {}

  /// A record of each NIC. One that is drained, or has no network, is published without carrier.
  ///
  /// @param address where other nodes can use them, null when they cannot
  /// @param loads   name to percent
  public static Collection<NicRecord> of(
      Wiring wiring, String node, @Nullable Endpoint address, Map<String, Integer> loads) {
    return wiring.nics().stream()
        .map(nic ->
            new NicRecord(
                    node,
                    nic.spec().name(),
                    nic.spec().mac() == 0
                        ? MacAddresses.of(node + "/" + nic.spec().name())
                        : nic.spec().mac(),
                    Field.word(nic.spec().kind()),
                    nic.link().speedMbps(),
                    nic.link().up() && nic.usage().lending() == PlanRule.LENT,
                    nic.mtu(),
                    nic.type().offloads() ? OFFLOADS : List.of(),
                    loads.getOrDefault(nic.spec().name(), 0),
                    address,
                    users(wiring, nic.spec().name()))
                .with(lan(wiring.planning(), nic)))
        .toList();
  }

  private static NicLan lan(Planning planning, NicUnit nic) {
    boolean withheld =
        nic.usage().lending() != PlanRule.LENT && nic.usage().lending() != PlanRule.UNCONNECTED;
    return NicEvidence.write(
        planning.beacons().facts(nic),
        planning.beacons().vlans(),
        nic.link().up() && withheld,
        planning.plan().former().getOrDefault(nic.spec().name(), List.of()));
  }

  private static List<String> users(Wiring wiring, String nic) {
    Stream<String> bonds =
        wiring.bonds().stream()
            .filter(bond -> bond.member(nic) != null)
            .map(bond -> bond.spec().name());
    Stream<String> guests =
        wiring.guests().stream()
            .map(GuestUnit::spec)
            .filter(guest -> !guest.behind().bond() && guest.behind().name().equals(nic))
            .map(GuestSpec::name);
    return Stream.concat(bonds, guests).limit(NicRecord.LIST_MAX).toList();
  }
}
