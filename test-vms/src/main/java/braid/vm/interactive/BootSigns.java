package braid.vm.interactive;

import braid.vm.image.Firmware;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a guest's console has shown of one boot. Thread safe.
final class BootSigns {
  private static final Pattern FAILURE =
      Pattern.compile(
          "No bootable device|No bootable option|"
              + Firmware.NO_LOADER
              + "|Kernel panic - not syncing.*(?=\\R)");

  /// Both messages of `check_timer` in Linux's `io_apic.c` have these words.
  private static final String TIMER_PANIC = "timer doesn't work";

  private static final Pattern CLOUD_INIT_STAGE =
      Pattern.compile("Cloud-init v\\. \\S+ running '([a-z:-]+)'");

  /// The steps of a boot, in their order. An image need not show each.
  enum Stage {
    FIRMWARE("", "No kernel has shown itself on the guest's console yet."),
    KERNEL(
        "Linux version \\d|(?m)^\\[ *\\d+\\.\\d{6}\\] |Kernel panic", "The guest's kernel starts."),
    SERVICES(
        "Run \\S*init as init|systemd\\[1\\]|\\[ +OK +\\]|OpenRC|(?m)^READY |login:",
        "The guest's services start, and bring its network up."),
    CLOUD_INIT("(?i)cloud-init", "The guest's cloud-init runs.");

    private final Pattern sign;
    private final String sentence;

    Stage(String sign, String sentence) {
      this.sign = Pattern.compile(sign);
      this.sentence = sentence;
    }
  }

  private Stage stage = Stage.FIRMWARE;
  private @Nullable String cloudInitStage;
  private @Nullable String failure;

  /// Takes the end of the console, which may overlap with what came before.
  synchronized void read(String console) {
    for (Stage each : Stage.values()) {
      if (each.compareTo(stage) > 0 && each.sign.matcher(console).find()) {
        stage = each;
      }
    }
    CLOUD_INIT_STAGE.matcher(console).results().forEach(it -> cloudInitStage = it.group(1));
    Matcher failed = FAILURE.matcher(console);
    failure = failed.find() ? failed.group().strip() : null;
  }

  synchronized Stage stage() {
    return stage;
  }

  /// Returns a sentence that says what the guest does.
  synchronized String activity() {
    return cloudInitStage == null
        ? stage.sentence
        : "The guest's cloud-init is in its stage '" + cloudInitStage + "'.";
  }

  /// Returns the words with which the firmware or the kernel has given up, or null.
  synchronized @Nullable String failure() {
    return failure;
  }

  /// Returns whether Linux has panicked because too few timer ticks came during its check. That
  /// happens by chance when an emulator is short of processor time.
  synchronized boolean missedTimer() {
    return failure != null && failure.contains(TIMER_PANIC);
  }
}
