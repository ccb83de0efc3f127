package braid.vm.interactive;

import braid.vm.Deadline;
import braid.vm.TestbedException;
import braid.vm.interactive.BootSigns.Stage;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows the first boot of a session's guest: it reports the progress, boots again after a panic
/// that comes by chance, and explains a failure. One thread.
final class BootWatch {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration USUAL_BOOT = Duration.ofSeconds(90);
  private static final Duration LONGEST_BOOT = Duration.ofMinutes(10);

  /// How long a kernel without a disk may print nothing. It has no services to wait for.
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(2);

  private static final int BOOTS_MAX = 5;

  private final VmOptions options;
  private final SessionGuest guest;
  private final SessionVm vm;
  private final Progress progress;
  private BootSigns signs = new BootSigns();
  private int boots = 1;
  private String console = "";
  private Deadline silence = Deadline.in(LONGEST_SILENCE);

  BootWatch(VmOptions options, SessionGuest guest, SessionVm vm, Progress progress) {
    this.options = options;
    this.guest = guest;
    this.vm = vm;
    this.progress = progress;
  }

  /// Returns the guest's address, or null if it ends first. On a terminal there is no time limit,
  /// because a guest may wait for its user.
  ///
  /// @throws TestbedException if the boot fails
  @Nullable String awaitAddress(LanDhcp dhcp) {
    Deadline usual = Deadline.in(USUAL_BOOT);
    Deadline longest = Deadline.in(LONGEST_BOOT);
    boolean advised = false;
    for (; vm.alive(); Deadline.pause(POLL)) {
      String address = guest.address(vm, dhcp);
      if (address != null) {
        return address;
      }
      follow();
      if ((vm.lacksAgent() || longest.passed() || isStuck()) && isUnattended()) {
        boolean blamesSeed =
            options.image().disk() != null && !vm.hasAgent() && signs.stage() != Stage.FIRMWARE;
        throw failure(
            "the guest has no address" + (blamesSeed ? ", and " + vm.whyNoAgent() : "") + ".");
      }
      if (!advised && usual.passed() && signs.stage() != Stage.CLOUD_INIT) {
        progress.say("The guest has no address yet. " + guest.advice(signs));
        advised = true;
      }
    }
    progress.say("The guest ended before an address was noticed.");
    return null;
  }

  /// Waits until a cloud image takes commands, so that a script's time limits do not include that.
  void awaitCloudInit() {
    follow();
    while (isUnattended()
        && signs.stage() == Stage.CLOUD_INIT
        && vm.alive()
        && !vm.hasAgent()
        && !vm.lacksAgent()) {
      Deadline.pause(POLL);
      follow();
    }
  }

  private boolean isUnattended() {
    return options.script != null || options.frontEnd;
  }

  private boolean isStuck() {
    return silence.passed()
        && options.image().disk() == null
        && signs.stage() != Stage.FIRMWARE
        && !vm.hasAgent();
  }

  private void follow() {
    String now = vm.recentOutput();
    if (!now.equals(console)) {
      console = now;
      silence = Deadline.in(LONGEST_SILENCE);
      signs.read(now);
    }
    progress.waitFor(signs.activity(), options.script != null);
    if (signs.missedTimer() && boots < BOOTS_MAX && vm.bootAgain()) {
      boots++;
      signs = new BootSigns();
      progress.say(
          "Linux has missed ticks in the check of its timer, as it can on a busy machine. The guest boots again.");
    }
    throwIfFailed();
  }

  /// @throws TestbedException if the console ends with a failure of the firmware or the kernel
  void checkConsole() {
    signs.read(vm.recentOutput());
    throwIfFailed();
  }

  private void throwIfFailed() {
    if (signs.failure() != null) {
      throw failure("the guest has failed with '" + signs.failure() + "'.");
    }
  }

  /// Returns the error for a problem, with advice, and with the console if the user has not seen
  /// it.
  TestbedException failure(String problem) {
    String message = problem + "\n" + guest.advice(signs);
    if (options.script == null) {
      return new TestbedException(message);
    }
    List<String> lines = vm.recentOutput().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - 15), lines.size());
    return new TestbedException(message + " Its console ends with:\n" + String.join("\n", last));
  }
}
