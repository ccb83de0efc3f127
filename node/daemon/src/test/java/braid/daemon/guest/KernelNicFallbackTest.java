package braid.daemon.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mockConstruction;
import static org.mockito.Mockito.when;

import braid.control.EventHub;
import braid.daemon.config.GuestSpec;
import braid.daemon.nic.uplink.AbsentPort;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.port.LinkState;
import braid.port.wrap.ThroughPort;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.station.StationSnapshot;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the kernel's NIC of a transparent per-NIC guest announces, although the guest sends
/// nothing.
class KernelNicFallbackTest {
  private static final long MAC = 0x0200_0000_0001L;
  private static final long ALLOWED = 0x0200_0000_00aaL;

  private final EventHub events = new EventHub(InstantSource.system());
  private final NodeThreads threads = new NodeThreads(1, 0, events);
  private final DeviceGroups groups = new DeviceGroups();
  private List<Device> devices;

  private final class Device extends ThroughPort {
    final GuestUnit unit;
    volatile LinkState driver = LinkState.DOWN;
    volatile boolean attached;

    Device(GuestSpec spec) {
      super(new AbsentPort(spec.name()));
      SwitchUsers users = new SwitchUsers(new Switch("hub", SwitchConfig.DEFAULT, threads.clock()));
      try (var _ =
          mockConstruction(
              VhostAttachment.class,
              (made, _) -> {
                when(made.port()).thenReturn(this);
                when(made.connection()).thenReturn(1L);
              })) {
        unit =
            GuestUnit.open(
                threads,
                0,
                "a",
                spec,
                users,
                groups,
                (_, up) -> attached = up,
                _ -> Optional.empty());
      }
      driver(LinkState.UP);
    }

    @Override
    public LinkState link() {
      return driver;
    }

    void driver(LinkState state) {
      threads.run(() -> driver = state);
      await().until(() -> attached == state.up());
    }

    /// A [StationSnapshot] has exactly the stations that may be announced.
    List<Long> announceable() {
      ByteBuffer saved = ByteBuffer.wrap(unit.saveStations().orElseThrow());
      List<Long> macs = new ArrayList<>();
      for (int i = saved.getInt(); i > 0; i--) {
        macs.add(saved.getLong());
        saved.getInt();
      }
      return macs;
    }
  }

  @BeforeEach
  void open() {
    threads.start((_, _) -> false);
    devices =
        GuestSpec.option(
                "vm=/vm.sock,bond=all,mac=02:00:00:00:00:01,allow=02:00:00:00:00:aa,"
                    + "per-nic=on,devices=lan,transparent=on")
            .devices("a")
            .stream()
            .map(Device::new)
            .toList();
  }

  @AfterEach
  void close() {
    threads.close();
    events.close();
  }

  @Test
  void onlyTheGuestsOwnAddressNeedsNoFrame() {
    assertThat(devices.getFirst().announceable()).contains(MAC).doesNotContain(ALLOWED);
  }

  @Test
  void itTakesOverTheStationsOfADeviceWhoseDriverWasKilled() {
    Device added = devices.getLast();
    added.unit.restoreGuard(
        new GuardState(new SourceAddresses.Learned(List.of(MAC, ALLOWED), false), 0));
    // A snapshot with one untagged station, no groups and no VLANs to query.
    added.unit.restoreStations(ByteBuffer.allocate(24).putInt(1).putLong(ALLOWED).array());
    assertThat(devices.getFirst().announceable()).doesNotContain(MAC, ALLOWED);

    added.driver(LinkState.DOWN);

    assertThat(devices.getFirst().announceable()).contains(MAC, ALLOWED);
  }
}
