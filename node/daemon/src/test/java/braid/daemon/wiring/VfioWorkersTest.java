package braid.daemon.wiring;

import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockConstruction;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import braid.control.EventHub;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.ConfigDiff;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.nic.uplink.NicPorts;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.vtd.VfioUplink;
import braid.daemon.runtime.NodeThreads;
import braid.host.dma.DmaUpdates;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The worker of a `vfio` NIC reads guests' memory tables only if it owns them.
class VfioWorkersTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 0", "3, 0"})
  void guestMemoryIsMappedOnlyWithOneWorker(int workers, int mappings) {
    NicSpec spec = NicSpec.option("a0=vfio:0000:03:00.0");
    NodeConfig config =
        new NodeConfig(
            "a", List.of(spec), List.of(), List.of(), null, null, null, null, null, workers, 0);
    VfioUplink device = mock();
    NicUnit nic = mock();
    when(nic.spec()).thenReturn(spec);
    NicPorts ports = mock(NicPorts.class);
    when(nic.ports()).thenReturn(ports);
    when(ports.device()).thenReturn(Optional.of(device));
    try (var _ = mockStatic(NicUnit.class, _ -> nic);
        var lending = mockConstruction(DmaUpdates.class);
        EventHub events = new EventHub(InstantSource.system());
        NodeThreads threads = new NodeThreads(workers, 0, events)) {
      threads.start((_, _) -> false);
      Wiring wiring = new Wiring(threads, mock(), mock(Cluster.class, RETURNS_MOCKS));
      wiring.openNew(ConfigDiff.between(config.withoutUnits(), config), config);

      wiring.followGuests();

      verify(lending.constructed().getFirst(), times(mappings)).follow(List.of(device), List.of());
    }
  }
}
