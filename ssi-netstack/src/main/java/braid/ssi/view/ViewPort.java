package braid.ssi.view;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.pool.PortLoad;
import braid.ssi.wire.FrameRuns;
import java.lang.foreign.Arena;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The node's end of the list of NICs: wraps a guest's port, and answers its requests.
///
/// It sends nothing to a guest that has not asked, and nothing while it has no list. However often
/// a guest asks, it gets at most ten answers and ten reports of load a second.
///
/// **Thread**: the worker of the wrapped port, except where a method says otherwise.
public final class ViewPort extends ThroughPort {
  /// The shortest time between two answers.
  private static final long GAP_NANOS = 100_000_000;

  /// A guest gets changes for this long after its last request.
  private static final long SUBSCRIPTION_NANOS = 3_500_000_000L;

  /// When to try again after the guest's queue was full.
  private static final long RETRY_NANOS = 10_000_000;

  /// For the longest list and a report.
  private static final int FRAMES = NicList.BYTES_MAX / ViewMessage.FRAGMENT_BYTES + 1;

  /// Supplies the reports of load for a device that stands for one NIC, on the worker.
  @FunctionalInterface
  public interface Loads {
    /// Returns what the guest is told now.
    ///
    /// @param active the guest says that the device is its bond's active member
    PortLoad report(boolean active);
  }

  private final long mac;
  private final Clock clock;
  private final Counter requests;
  private final Frame[] one = new Frame[1];
  private volatile Runnable onSubscription = () -> {};
  private volatile boolean subscribed;
  private Runnable onList = () -> {};

  /// Made with the first list, because most guests never ask.
  private @Nullable FramePool frames;

  private volatile byte @Nullable [] list;
  private int version;
  private int guestVersion;
  private long askedAt;
  private boolean owed;
  private int offset;
  private long sendAt;
  private @Nullable Loads loads;
  private long reportAt = Long.MIN_VALUE;

  /// @param guest its counters are shared
  /// @param mac   source address of the answers
  /// @param clock the worker's
  public ViewPort(Port guest, long mac, Clock clock) {
    super(guest);
    this.mac = mac;
    this.clock = clock;
    this.requests = guest.counters().counter("view_requests");
    this.sendAt = clock.nanos();
  }

  /// Sets what runs, on the worker, when the guest begins to ask; any thread.
  public void onSubscription(Runnable action) {
    onSubscription = action;
  }

  /// Sets what runs when there is a new list, which the next [#receive] begins to send.
  public void onList(Runnable action) {
    onList = action;
  }

  /// Sets the source of the reports of load; null to send none.
  public void loads(@Nullable Loads source) {
    loads = source;
  }

  /// Whether the guest has asked lately; any thread.
  public boolean subscribed() {
    return subscribed;
  }

  /// Whether this is the list that the guest gets already; any thread.
  public boolean publishes(byte @Nullable [] encoded) {
    return Arrays.equals(list, encoded);
  }

  /// Sets the list that the guest gets. It is forgotten when the guest stops asking.
  ///
  /// @param encoded from [NicList#encode], not changed afterwards; null to answer no more
  public void publish(byte @Nullable [] encoded) {
    int next = encoded == null || !subscribed ? 0 : ViewMessage.versionOf(encoded, encoded.length);
    if (next == version) {
      return;
    }
    if (frames == null) {
      long bytes = FramePool.bytesFor(FRAMES, ViewMessage.FRAME_BYTES);
      frames = new FramePool(Arena.ofAuto().allocate(bytes, 64), ViewMessage.FRAME_BYTES, 0);
    }
    list = next == 0 ? null : encoded;
    version = next;
    offset = 0;
    owed = true;
    onList.run();
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = FrameRuns.before(Ethernet.TYPE_CFM, into, got);
    for (int i = kept; i < got; i++) {
      Frame frame = into[i];
      if (ViewMessage.isRequest(frame)) {
        if (ViewMessage.asksForLoad(frame)) {
          report(ViewMessage.active(frame));
        } else {
          asked(ViewMessage.version(frame));
        }
        frame.release();
      } else {
        into[kept++] = frame;
      }
    }
    if (subscribed) {
      answer(clock.nanos());
    }
    return kept;
  }

  private void report(boolean active) {
    long now = clock.nanos();
    if (loads == null || frames == null || now < reportAt) {
      return;
    }
    reportAt = now + GAP_NANOS;
    PortLoad load = loads.report(active);
    Frame frame = room() > 1 ? frames.take() : null;
    if (frame != null) {
      ViewMessage.report(frame, mac, load);
      one[0] = frame;
      super.send(one, 1);
    }
  }

  private void asked(int known) {
    requests.add(1);
    guestVersion = known;
    askedAt = clock.nanos();
    owed = true;
    if (!subscribed && link().up()) {
      subscribed = true;
      onSubscription.run();
    }
  }

  private void answer(long now) {
    if (!link().up() || now - askedAt >= SUBSCRIPTION_NANOS) {
      subscribed = false;
      publish(null);
      return;
    }
    while (owed && list != null && frames != null && now >= sendAt) {
      // The last slot is left to the continuity check.
      Frame frame = room() > 1 ? frames.take() : null;
      if (frame == null) {
        sendAt = now + RETRY_NANOS;
        return;
      }
      if (offset == 0 && guestVersion == version) {
        ViewMessage.unchanged(frame, mac, version);
      } else {
        offset = ViewMessage.fragment(frame, mac, version, list, offset) % list.length;
      }
      one[0] = frame;
      super.send(one, 1);
      if (offset == 0) {
        guestVersion = version;
        owed = false;
        sendAt = now + GAP_NANOS;
      }
    }
  }

  @Override
  public long deadline() {
    if (!subscribed) {
      return super.deadline();
    }
    return Math.min(super.deadline(), owed && list != null ? sendAt : askedAt + SUBSCRIPTION_NANOS);
  }
}
