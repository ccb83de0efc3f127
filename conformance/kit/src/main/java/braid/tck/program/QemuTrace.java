package braid.tck.program;

import braid.tck.program.JudgedMachine.Step;
import braid.tck.program.JudgedMachine.Step.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the NIC's initializations in the trace of one QEMU, and its complaints about the NIC's
/// driver. Any thread may call it.
///
/// The trace names a device only by its address in QEMU. The NIC is the device whose status was
/// written last when vhost starts a virtio-net device, because that write causes the start.
///
/// A complaint seldom names its device. One about a register concerns the device that is being
/// initialized, and one about a buffer the queue that was notified just before.
final class QemuTrace {
  /// The events that [#accept] needs. QEMU 11.1 has split the last into `_in` and `_out`.
  static final List<String> EVENTS =
      List.of("virtio_set_status", "virtio_queue_notify", "vhost_dev_start*");

  private static final Pattern EVENT =
      Pattern.compile(
          "(?:virtio_set_status vdev (\\S+) val|virtio_queue_notify vdev (\\S+) n) (\\d{1,5})"
              + "|vhost_dev_start(?:_in)? \\S+?:(\\S+)|vhost_dev_start_out ");
  private static final int DEVICES_MAX = 256;
  private static final int STEPS_MAX = 64;
  private static final int STARTS_MAX = 1024;
  private static final int COMPLAINTS_MAX = 64;
  private static final int ACKNOWLEDGE = 1;
  private static final int DRIVER_OK = 4;

  /// @param device null if it is not known
  private record Complaint(QemuComplaint kind, String line, @Nullable String device) {}

  /// The steps of each device since its last reset.
  private final Map<String, List<Step>> sinceReset = new HashMap<>();

  private final List<List<Step>> starts = new ArrayList<>();
  private final Set<Complaint> complaints = new LinkedHashSet<>();
  private @Nullable String lastWritten;
  private @Nullable String nic;

  /// The device whose status was written last, if that status lacks DRIVER_OK.
  private @Nullable String initializing;

  /// The device of the last event, if that was a notification of a queue that can be a NIC's
  /// control queue: one with an even index above 0.
  private @Nullable String commanded;

  /// Takes a line of QEMU's standard error, and returns whether it is one of the events.
  synchronized boolean accept(String line) {
    Matcher event = EVENT.matcher(line);
    if (!event.find()) {
      QemuComplaint.in(line.strip()).ifPresent(kind -> complain(kind, line.strip()));
      return false;
    }
    commanded = null;
    if (event.group(1) != null) {
      lastWritten = event.group(1);
      int value = Integer.parseInt(event.group(3));
      initializing = (value & DRIVER_OK) == 0 ? lastWritten : null;
      status(event.group(1), value);
    } else if (event.group(2) != null) {
      int queue = Integer.parseInt(event.group(3));
      commanded = queue > 0 && queue % 2 == 0 ? event.group(2) : null;
      add(event.group(2), new Step(Kind.NOTIFICATION, queue));
    } else if ("virtio-net".equals(event.group(4)) && lastWritten != null) {
      nic = lastWritten;
      if (starts.size() < STARTS_MAX) {
        starts.add(sinceReset.getOrDefault(lastWritten, List.of()));
      }
      lastWritten = null; // Each further queue pair repeats the event.
    }
    return true;
  }

  private void complain(QemuComplaint kind, String line) {
    boolean registers = kind.place == QemuComplaint.Place.REGISTERS;
    if (complaints.size() < COMPLAINTS_MAX && (registers || commanded != null)) {
      complaints.add(new Complaint(kind, line, registers ? initializing : commanded));
    }
  }

  /// Returns whether the trace has shown which device is the NIC.
  synchronized boolean knowsNic() {
    return nic != null;
  }

  /// See [JudgedMachine#takeComplaints].
  synchronized List<QemuComplaint.Heard> takeComplaints() {
    if (nic == null) {
      return List.of();
    }
    List<QemuComplaint.Heard> heard =
        complaints.stream()
            .filter(each -> each.device == null || each.device.equals(nic))
            .map(each -> new QemuComplaint.Heard(each.kind, each.line, each.device != null))
            .toList();
    complaints.clear();
    return heard;
  }

  private void status(String device, int value) {
    List<Step> written =
        sinceReset.getOrDefault(device, List.of()).stream()
            .filter(step -> !step.notifies())
            .toList();
    if (value == 0) {
      sinceReset.remove(device);
    } else if (written.isEmpty() || written.getLast().value() != value) {
      // A driver that begins without a reset answers for that, but not for the firmware's steps.
      if (value == ACKNOWLEDGE && !written.isEmpty()) {
        sinceReset.remove(device);
        add(device, new Step(Kind.FOUND, written.getLast().value()));
      }
      add(device, new Step(Kind.STATUS, value));
    }
  }

  private void add(String device, Step step) {
    if (sinceReset.size() < DEVICES_MAX || sinceReset.containsKey(device)) {
      List<Step> steps = sinceReset.computeIfAbsent(device, _ -> new ArrayList<>());
      if (steps.size() < STEPS_MAX && !(step.notifies() && isRepeated(steps, step))) {
        steps.add(step);
      }
    }
  }

  /// Whether the same notification came since the last write of the status.
  private static boolean isRepeated(List<Step> steps, Step step) {
    return steps.reversed().stream().takeWhile(Step::notifies).anyMatch(step::equals);
  }

  /// See [JudgedMachine#initialization].
  synchronized List<Step> initialization(int start) {
    return start < 1 || start > starts.size() ? List.of() : List.copyOf(starts.get(start - 1));
  }
}
