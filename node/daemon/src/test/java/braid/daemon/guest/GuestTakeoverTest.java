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
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A guest's queues stop in a takeover. Its switch must not send its frames to the uplink then.
class GuestTakeoverTest {
  private static final long MAC = 0x0200_0000_0001L;

  private final EventHub events = new EventHub(InstantSource.system());
  private final NodeThreads threads = new NodeThreads(1, 0, events);
  private final Switch hub = new Switch("a0", SwitchConfig.NIC, threads.clock());
  private final List<Boolean> attached = new CopyOnWriteArrayList<>();
  private volatile LinkState link = LinkState.DOWN;
  private GuestUnit guest;

  @BeforeEach
  void open() {
    Port device =
        new ThroughPort(new AbsentPort("vm")) {
          @Override
          public LinkState link() {
            return link;
          }
        };
    threads.start((_, _) -> false);
    try (var _ =
        mockConstruction(
            VhostAttachment.class, (made, _) -> when(made.port()).thenReturn(device))) {
      GuestSpec spec = GuestSpec.option("vm=/run/vm.sock,nic=a0,mac=02:00:00:00:00:01");
      guest =
          GuestUnit.open(
              threads,
              0,
              "a",
              spec,
              new SwitchUsers(hub),
              new DeviceGroups(),
              (_, up) -> attached.add(up),
              _ -> Optional.empty());
    }
  }

  @AfterEach
  void close() {
    threads.close();
    events.close();
  }

  @Test
  void theOldProcessKeepsItsAddressWhileFramesDrain() {
    threads.run(() -> link = LinkState.UP);
    await().until(() -> attached.contains(true));
    guest.depart();
    threads.run(() -> link = LinkState.DOWN);
    await().until(() -> attached.contains(false));
    assertThat(threads.<Boolean, RuntimeException>call(() -> hub.contains(MAC))).isTrue();
  }

  @Test
  void theNewProcessHasItsAddressBeforeTheFirstFrame() {
    boolean known =
        threads.call(() -> {
          guest.hold(true);
          link = LinkState.UP;
          guest.hold(false);
          return hub.contains(MAC);
        });
    assertThat(known).isTrue();
  }
}
