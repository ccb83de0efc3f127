package braid.ssi.bond;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.BondMode;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.monitor.NsTarget;
import braid.ssi.wire.LocalAddresses;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Frames from the network and from a guest, which may be any bytes, through a bond with all its
/// checks (continuity, ARP, neighbour discovery, LACP) and the node's end of a continuity check.
///
/// ```
/// input   0 u8 mode of the bond, 128 with an IPv6 target
///         then frames: 0 u8 where from: 0, 1 a member, 2 the host, 3 a guest that checks too
///                          and to whom: 0 as it is, 4 to the host, 8 to the member, 12 to all
///                      1 u8 milliseconds until then    2 u8 length    3 the frame
/// ```
/// **What must hold**: no exception; every frame comes back to its maker; no frame reaches the host
/// that is its own.
class ReceivedFrameFuzzTest {
  private static final long MS = 1_000_000;
  private static final long HOST = 0x0200_0000_a001L;
  private static final long MEMBER = 0x0200_0000_c000L;
  private static final int MEMBERS = 2;
  private static final FramePool DATA = pool(512, 320);
  private static final FramePool CONTROL = pool(512, 192);

  private static FramePool pool(int frames, int bytes) {
    return new FramePool(Arena.global().allocate(FramePool.bytesFor(frames, bytes), 64), bytes, 0);
  }

  @FuzzTest
  void everyFrameIsTakenOrDropped(byte[] bytes) {
    if (bytes.length > 1) {
      ByteBuffer input = ByteBuffer.wrap(bytes);
      new Run(input.get()).run(input);
      if (!DATA.balanced() || !CONTROL.balanced()) {
        throw new AssertionError(
            DATA.available() + " and " + CONTROL.available() + " of 512 frames came back");
      }
    }
  }

  private static final class Run {
    private final SimClock clock = new SimClock(1_000_000_000_000L);
    private final PipePort[] members = new PipePort[MEMBERS];
    private final PipePort guest = new PipePort("guest", "driver", 64);
    private final MepPort mep = new MepPort(guest, Continuity.NODE, MEMBER + 99, CONTROL, clock);
    private final Bond bond;
    private final Frame[] batch = new Frame[64];

    Run(int settings) {
      BondMode[] modes = BondMode.values();
      BondConfig config =
          BondConfig.DEFAULT
              .withMode(modes[(settings & 0x7f) % modes.length])
              .withHold(0, 0, 0)
              .withMonitors(
                  Continuity.GUEST,
                  settings < 0 ? NsTarget.of("2001:db8::1") : ArpTarget.of("10.0.0.1"));
      bond = new Bond("b", LocalAddresses.of(HOST), config, CONTROL, clock, _ -> {});
      for (int i = 0; i < MEMBERS; i++) {
        members[i] = new PipePort("m" + i, "far" + i, 64);
        // The second is up without an answer to a continuity check.
        bond.add(members[i], new MemberConfig("m" + i, MEMBER + i, 0, i, i == 0));
      }
      turn();
    }

    void run(ByteBuffer input) {
      while (input.remaining() > 3) {
        int where = input.get();
        clock.advance((input.get() & 0xff) * MS);
        byte[] frame = new byte[Math.min(input.get() & 0xff, input.remaining())];
        input.get(frame);
        address(frame, where >> 2 & 3, where & 1);
        give(where & 3, frame);
        turn();
      }
      bond.close();
      for (PipePort member : members) {
        member.drain();
      }
      guest.drain();
    }

    private static void address(byte[] frame, int to, int member) {
      if (to > 0 && frame.length >= 6) {
        long mac = to == 1 ? HOST : to == 2 ? (MEMBER + member) : -1;
        ByteBuffer.wrap(frame).putShort((short) (mac >> 32)).putInt((int) mac);
      }
    }

    private void give(int where, byte[] bytes) {
      Frame frame = DATA.take();
      frame.write(bytes);
      batch[0] = frame;
      switch (where) {
        case 0, 1 -> members[where].far().send(batch, 1);
        case 2 -> bond.send(batch, 1);
        default -> guest.far().send(batch, 1);
      }
    }

    private void turn() {
      int count = bond.receive(batch, batch.length);
      for (int i = 0; i < count; i++) {
        if (batch[i].mac(6) == HOST) {
          throw new AssertionError("the host gets its own " + Arrays.toString(batch[i].toBytes()));
        }
      }
      Frame.release(batch, 0, count);
      bond.flush();
      Frame.release(batch, 0, mep.receive(batch, batch.length));
      mep.flush();
      for (PipePort member : members) {
        Frame.release(batch, 0, member.far().receive(batch, batch.length));
      }
      Frame.release(batch, 0, guest.far().receive(batch, batch.length));
    }
  }
}
