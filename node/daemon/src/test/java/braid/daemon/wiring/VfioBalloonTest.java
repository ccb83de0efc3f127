package braid.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockConstruction;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import braid.control.EventHub;
import braid.daemon.TestGuest;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.ConfigDiff;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicPorts;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.vtd.VfioUplink;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.host.dma.DmaUpdates;
import braid.host.memory.Region;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A balloon replaces pages that the IOMMU still maps, so a `vfio` NIC gets only the memory of
/// guests that are declared to have none.
class VfioBalloonTest {
  @ParameterizedTest
  @CsvSource({"'', 0", "',fixed-memory=off', 0", "',fixed-memory=on', 1"})
  void onlyFixedMemoryIsMappedForTheNic(String keys, int regions, @TempDir Path folder) {
    NicSpec spec = NicSpec.option("a0=vfio:0000:03:00.0");
    GuestSpec guest = GuestSpec.option("vm1=" + folder.resolve("vm1.sock") + ",nic=a0" + keys);
    NodeConfig config =
        new NodeConfig(
            "a", List.of(spec), List.of(), List.of(guest), null, null, null, null, null, 1, 0);
    VfioUplink device = mock();
    NicUnit nic = mock();
    when(nic.spec()).thenReturn(spec);
    NicPorts ports = mock(NicPorts.class);
    when(nic.ports()).thenReturn(ports);
    when(ports.device()).thenReturn(Optional.of(device));
    List<Region> mapped = new ArrayList<>();
    try (var _ = mockStatic(NicUnit.class, _ -> nic);
        var _ =
            mockConstruction(
                DmaUpdates.class,
                withSettings()
                    .defaultAnswer(call -> {
                      mapped.addAll(call.getArgument(1));
                      return null;
                    }));
        var _ = mockConstruction(Planning.class);
        EventHub events = new EventHub(InstantSource.system());
        NodeThreads threads = new NodeThreads(1, 0, events)) {
      threads.start((_, _) -> false);
      when(nic.switchUsers())
          .thenReturn(new SwitchUsers(new Switch("a0", SwitchConfig.NIC, threads.clock())));
      Wiring wiring = new Wiring(threads, mock(), mock(Cluster.class, RETURNS_MOCKS));
      ConfigDiff all = ConfigDiff.between(config.withoutUnits(), config);
      wiring.openNew(all, config);
      assertThat(wiring.apply(all, config)).isEmpty();
      GuestUnit unit = wiring.guests().iterator().next();
      try (var _ = new TestGuest(guest.socket())) {
        await().until(() -> threads.call(unit::ready));
        wiring.followGuests();
        assertThat(mapped).hasSize(regions);
      } finally {
        mapped.forEach(Region::unuse);
        unit.close();
      }
    }
  }
}
