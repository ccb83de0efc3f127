package braid.guest.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Worker;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.MemberConfig;
import braid.ssi.monitor.Carrier;
import braid.ssi.wire.LocalAddresses;
import java.lang.foreign.Arena;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// What every front-end gets from [Members]: the service, `braid guest` and a program's stack.
class MembersTest implements Members.Hooks {
  private static final long MAC = 0x0200_0000_0001L;

  private final SimClock clock = new SimClock(0);
  private final FramePool control = new FramePool(Arena.ofAuto().allocate(64 * 192, 64), 192, 0);
  private final Bond bond =
      new Bond(
          "ssi",
          LocalAddresses.of(MAC),
          BondConfig.DEFAULT.withMonitors(Carrier.ONLY),
          control,
          clock,
          _ -> {});

  @Test
  void aGuestThatOnlyAnswersIsAnnouncedAgainForANodeThatWasStillStarting() {
    PipePort device = new PipePort("device", "node", 16);
    DeviceDriver driver = mock();
    when(driver.port()).thenReturn(device);
    when(driver.mac()).thenReturn(MAC);
    IoUring ring = IoUring.withFallback(16);
    try (Worker worker = new Worker("front-end", Clock.SYSTEM, ring, 0).start()) {
      Members members = new Members(new DeviceWorker(worker, ring), Members.Backend.OTHER, this);
      members.add("device", driver);
      members.join(MAC);
    }

    Set<Long> seconds = new TreeSet<>();
    Frame[] batch = new Frame[16];
    for (; clock.nanos() < 20_000_000_000L; clock.advance(10_000_000)) {
      bond.receive(batch, batch.length);
      bond.flush();
      int count = device.far().receive(batch, batch.length);
      Frame.release(batch, 0, count);
      if (count > 0) {
        seconds.add(clock.nanos() / 1_000_000_000);
      }
    }

    assertThat(seconds).containsExactly(0L, 1L, 3L, 7L);
  }

  @Override
  public Bond bond() {
    return bond;
  }

  @Override
  public void add(Device device, MemberConfig member) {
    bond.add(device.port(), member);
  }

  @Override
  public void remove(String member) {
    bond.remove(member);
  }

  @Override
  public void changed() {}
}
