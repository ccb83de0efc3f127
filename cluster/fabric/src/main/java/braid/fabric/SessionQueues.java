package braid.fabric;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.flow.MultiQueuePort;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A session and further ones to the same NIC as one port, so that each worker has a connection of
/// its own to encrypt. The first carries the continuity checks and the NIC's state.
///
/// A flow changes its queue only when all its frames are acknowledged, or taken back:
///
/// | a further session | then |
/// |---|---|
/// | connects | the port takes no frames until none is under way, for 50 ms at most |
/// | is cut while it holds frames | the link is down, so a bond takes all frames back |
/// | is cut and holds none | its flows go to the first |
///
/// **Thread**: the first worker's.
final class SessionQueues extends MultiQueuePort {
  /// Most sessions of one port.
  static final int MAX = 8;

  private static final long DRAIN_NANOS = 50_000_000;

  private final FabricSession first;
  private final Clock clock;
  private final @Nullable FabricSession[] further = new FabricSession[MAX];

  /// Bits by queue.
  private int inUse;

  private int connected;

  private long drainsUntil = Long.MAX_VALUE;
  private long firstUpAt;

  SessionQueues(FabricSession first, Clock clock) {
    super(first, first.counters());
    this.first = first;
    this.clock = clock;
  }

  /// The NIC's name in a further session.
  static String nic(String nic, int number) {
    return nic + "#" + number;
  }

  /// The number in such a name; 0 for any other.
  static int number(String nic) {
    int at = nic.length() - 2;
    int number = at > 0 && nic.charAt(at) == '#' ? nic.charAt(at + 1) - '0' : 0;
    return number > 0 && number < MAX ? number : 0;
  }

  /// Sets a further session, which counts in the first one's counters; null for none.
  void set(int number, @Nullable FabricSession session) {
    FabricSession before = further[number];
    if (before != null) {
      remove(before);
    }
    inUse &= ~(1 << number);
    connected &= ~(1 << number);
    further[number] = session;
    if (session != null) {
      add(number, session);
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    int count = super.receive(into, max);
    int before = connected;
    connected = 0;
    for (int i = 1; i < MAX; i++) {
      FabricSession session = further[i];
      if (session != null) {
        follow(session, 1 << i);
      }
    }
    firstUpAt = first.upAt();
    if ((connected & ~inUse) != 0 && pending() == 0) {
      spread(session -> ((FabricSession) session).connected());
      inUse = connected;
    }
    if ((connected & ~inUse & ~before) != 0) {
      drainsUntil = clock.nanos() + DRAIN_NANOS;
    } else if ((connected & ~inUse) == 0 || clock.nanos() >= drainsUntil) {
      drainsUntil = Long.MAX_VALUE;
    }
    return count;
  }

  private void follow(FabricSession session, int bit) {
    if (session.connected()) {
      connected |= bit;
      if (first.upAt() != firstUpAt) {
        // The first has changed its path; an idle session would not notice the fault.
        CompletableFuture<Long> _ = session.ping();
      }
    } else if ((inUse & bit) != 0 && session.pending() == 0) {
      withdraw(session);
      inUse &= ~bit;
    }
  }

  @Override
  public int room() {
    return drainsUntil == Long.MAX_VALUE ? super.room() : 0;
  }

  @Override
  public LinkState link() {
    return (inUse & ~connected) == 0 ? first.link() : LinkState.DOWN;
  }

  @Override
  public long deadline() {
    return Math.min(super.deadline(), drainsUntil);
  }
}
