package braid.daemon.diagnosis.drops;

import braid.control.NodeView;
import braid.control.NodeView.PortKind;
import braid.daemon.guest.GuestUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the lasting drops of guests and of other ports in their counters. It has at most one
/// series for each port and cause. Any thread.
public final class DropMonitor {
  /// A device counts a frame as taken while it still waits for a buffer, and holds up to so many.
  private static final int WAITING_FRAMES_MAX = 128;

  private static final String NO_BUFFER = "tx_drop_no_buffer";

  /// Whose frames are dropped, and why.
  ///
  /// @param name of the guest's device, or else of the port
  record Subject(String name, @Nullable GuestUnit guest, DropCause cause) {}

  /// A lasting series.
  ///
  /// @param counter the one that began it
  /// @param seconds its last drop is no older than this
  record Lasting(Subject subject, String counter, int seconds) {}

  private record PortId(PortKind kind, String name) {}

  private final Supplier<? extends Collection<GuestUnit>> guests;
  private final Map<Subject, Tracked> tracked = new LinkedHashMap<>();
  private Map<PortId, Map<String, Long>> previous = Map.of();

  /// @param guests gives the node's present guests on any thread
  public DropMonitor(Supplier<? extends Collection<GuestUnit>> guests) {
    this.guests = guests;
  }

  /// Takes the sample of this second.
  ///
  /// @param ports all ports; counters at 0 may be left out
  public synchronized void sample(List<NodeView.Port> ports) {
    Map<PortId, Map<String, Long>> present = new HashMap<>();
    Map<PortId, GuestUnit> owners = new HashMap<>();
    for (NodeView.Port port : ports) {
      if (port.counters().isEmpty()) {
        continue;
      }
      PortId id = new PortId(port.kind(), port.name());
      present.put(id, port.counters());
      Map<String, Long> before = previous.getOrDefault(id, Map.of());
      port.counters()
          .forEach((counter, value) -> {
            if (value > before.getOrDefault(counter, 0L)) {
              DropCause.watched(counter)
                  .ifPresent(cause -> dropped(id, guestAt(id, owners), cause, counter));
            }
          });
    }
    previous = present;
    tracked.values().forEach(Tracked::sample);
    tracked.values().removeIf(each -> each.series.ended());
  }

  /// @param index is filled at its first use, because most samples have no drop
  private @Nullable GuestUnit guestAt(PortId port, Map<PortId, GuestUnit> index) {
    if (index.isEmpty()) {
      for (GuestUnit guest : guests.get()) {
        index.put(new PortId(PortKind.GUEST, guest.capturePort().name()), guest);
        if (guest.hasOwnPort()) {
          index.put(new PortId(PortKind.SWITCH, guest.endName()), guest);
        }
      }
    }
    return index.get(port);
  }

  private void dropped(PortId port, @Nullable GuestUnit guest, DropCause cause, String counter) {
    // Bonds and their switch ports drop the LAN's malformed frames, which cuts nobody off.
    if (guest != null || (port.kind != PortKind.SWITCH && port.kind != PortKind.BOND)) {
      Subject subject = new Subject(guest == null ? port.name : guest.spec().name(), guest, cause);
      tracked.computeIfAbsent(subject, _ -> new Tracked(subject, counter)).dropped = true;
    }
  }

  synchronized List<Lasting> lasting() {
    return tracked.values().stream()
        .filter(each -> each.series.lasting())
        .map(each -> new Lasting(each.subject, each.counter, each.series.holdSeconds() + 1))
        .toList();
  }

  /// A series, which ends early when the guest shows that it is not cut off.
  private final class Tracked {
    final Subject subject;
    final String counter;
    final DropSeries series;
    boolean dropped;

    /// All devices of the subject's guest.
    private final List<GuestUnit> devices;

    private long progressAtDrop;
    private long progressBefore;

    Tracked(Subject subject, String counter) {
      this.subject = subject;
      this.counter = counter;
      this.series = new DropSeries(subject.cause.gapSeconds);
      String name = subject.guest == null ? "" : GuestUnit.guestName(subject.guest.spec());
      this.devices =
          guests.get().stream()
              .filter(each -> GuestUnit.guestName(each.spec()).equals(name))
              .toList();
      this.progressAtDrop = progress();
    }

    void sample() {
      series.sample(dropped);
      long progress = progress();
      int uncertain = subject.cause == DropCause.BACKLOG ? WAITING_FRAMES_MAX : 0;
      // Frames that were only waiting at the previous sample have been dropped by now.
      boolean confirmed = series.quietSeconds() >= 2 && progressBefore > progressAtDrop;
      if (confirmed || progress - progressAtDrop > uncertain) {
        series.end();
      }
      progressAtDrop = dropped ? progress : progressAtDrop;
      progressBefore = progress;
      dropped = false;
    }

    /// A count that grows while the guest has its network in spite of these drops.
    private long progress() {
      long sum = 0;
      for (GuestUnit device : devices) {
        if (subject.cause == DropCause.UNCLAIMED) {
          sum += count(device, device.spec().perNic().device() == 1 ? "rx_frames" : "claims");
        } else if (subject.cause == DropCause.BACKLOG
            && (device == subject.guest || !device.hasOwnPort())) {
          sum += count(device, "tx_frames") - count(device, NO_BUFFER);
        }
      }
      return sum;
    }
  }

  private static long count(GuestUnit device, String name) {
    return device.capturePort().counters().all().stream()
        .filter(counter -> counter.name().equals(name))
        .mapToLong(counter -> counter.get())
        .sum();
  }
}
