package braid.tck.program;

import braid.tck.program.JudgedMachine.Step;
import braid.tck.program.JudgedMachine.Step.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the NIC's initializations in the trace of one QEMU. Any thread may call it.
///
/// The trace names a device only by its address in QEMU. The NIC is the device whose status was
/// written last when vhost starts a virtio-net device, because that write causes the start.
final class QemuTrace {
  /// The events that [#accept] needs.
  static final List<String> EVENTS =
      List.of("virtio_set_status", "virtio_queue_notify", "vhost_dev_start");

  private static final Pattern EVENT =
      Pattern.compile(
          "(?:virtio_set_status vdev (\\S+) val|virtio_queue_notify vdev (\\S+) n) (\\d{1,5})"
              + "|vhost_dev_start \\S+?:(\\S+)");
  private static final int DEVICES_MAX = 256;
  private static final int STEPS_MAX = 64;
  private static final int STARTS_MAX = 1024;
  private static final int ACKNOWLEDGE = 1;

  /// The steps of each device since its last reset.
  private final Map<String, List<Step>> sinceReset = new HashMap<>();

  private final List<List<Step>> starts = new ArrayList<>();
  private @Nullable String lastWritten;

  /// Takes a line of QEMU's standard error, and returns whether it is one of the events.
  synchronized boolean accept(String line) {
    Matcher event = EVENT.matcher(line);
    if (!event.find()) {
      return false;
    }
    if (event.group(1) != null) {
      lastWritten = event.group(1);
      status(event.group(1), Integer.parseInt(event.group(3)));
    } else if (event.group(2) != null) {
      add(event.group(2), new Step(Kind.NOTIFICATION, Integer.parseInt(event.group(3))));
    } else if (event.group(4).equals("virtio-net") && lastWritten != null) {
      if (starts.size() < STARTS_MAX) {
        starts.add(sinceReset.getOrDefault(lastWritten, List.of()));
      }
      lastWritten = null; // Each further queue pair repeats the event.
    }
    return true;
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
