package braid.tck.device;

import braid.tck.program.JudgedMachine;
import braid.tck.program.QemuComplaint;
import braid.tck.report.VirtqueueFormat;
import braid.tck.wire.Bits;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Judges a driver by what its machine says. The machine serves the NIC's registers and its control
/// queue, of which the kit's device sees nothing. The judging thread calls it.
///
/// @param notes gets the complaints that fail no test
record ComplaintRules(JudgedMachine machine, PhaseSchedule schedule, Consumer<String> notes) {
  /// Looks at what the machine has said since the last call.
  ///
  /// @param features what the driver had accepted when the guest answered, or 0
  void look(Watch watch, long features) {
    boolean packed = watch.negotiated().rings().contains(VirtqueueFormat.PACKED);
    for (QemuComplaint.Heard heard : machine.takeComplaints()) {
      Optional<DriverRule> rule =
          Stream.of(DriverRule.values())
              .filter(each -> each.clauses().contains(heard.kind().rule(packed)))
              .findAny();
      if (!heard.aboutNic()) {
        String doubt = "QEMU complained, and did not say of which virtio device: " + heard.line();
        rule.ifPresent(each -> schedule.leaveUndecided(each, doubt));
        notes.accept(doubt);
      } else if (rule.isPresent()) {
        watch.see(rule.get(), false, () -> "QEMU complained: " + heard.line());
      } else {
        notes.accept(
            "QEMU complained of the driver, which broke no rule of the kit: " + heard.line());
      }
    }
    if (machine.checksQueueEnable() && (features & Bits.VERSION_1) != 0) {
      watch.see(DriverRule.QUEUE_ENABLE_IS_NOT_SET_TO_0, true, () -> "");
    }
  }
}
