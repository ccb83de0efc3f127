package braid.cli.frontend;

import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.port.text.Failures;
import braid.ssi.BondMode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Consumer;

/// The steps of `enable --transparent` and of its `disable`. They touch no network configuration,
/// so there is no trial. The caller holds the lock of [Enablement].
final class TransparentEnablement {
  static final String SERVICE = "braid-guest-transparent";

  /// A copy of the configuration as it was written. It tells `disable` and the package's scripts
  /// that this mode is in use, and whether the user has edited the file.
  static final String ORIGINAL = "/etc/braid/guest-transparent.orig";

  private static final String TEXT =
      """
      # Written by 'braid guest enable --transparent'; see /usr/share/doc/braid/transparent.md.
      # After a change, run 'systemctl restart braid-guest-transparent'.
      control: /run/braid-guest/node.sock
      state: /var/lib/braid-guest/state.json
      front-end: {bond: ssi, transparent: on}
      bonds:
        ssi: {members: ["*"], mode: %s}
      guests:
        ssi0: {tap: braid-tap, bond: ssi, offload: off}
      """;

  /// Waits for the control socket, so that `braid status` can be the user's next command.
  static final String AWAIT_START =
      "until [ -S /run/braid-guest/node.sock ]; do systemctl -q is-active $0 || exit; sleep 1; done";

  private final GuestMachine machine;
  private final Consumer<String> out;

  TransparentEnablement(GuestMachine machine, Consumer<String> out) {
    this.machine = machine;
    this.out = out;
  }

  boolean isEnabled() {
    return Files.exists(machine.file(ORIGINAL));
  }

  /// Writes the configuration and starts the service. It also completes an interrupted run.
  void enable(BondMode mode, boolean dryRun) {
    String text = TEXT.replace("%s", mode.text());
    boolean fresh = !isEnabled();
    if (fresh) {
      check();
    } else if (mode != BondMode.ACTIVE_BACKUP
        && !machine.read(Enablement.CONFIGURATION).equals(text)) {
      throw new RefusedException(
          Kind.CONFLICT,
          "the transparent mode is already enabled, so --mode has no effect",
          "Edit " + Enablement.CONFIGURATION + ", or run 'braid guest disable' first");
    }
    if (dryRun) {
      out.accept("All checks passed. Nothing was changed.");
      return;
    }
    Enablement.requireInitialized(machine);
    try {
      store(text);
      require("systemctl", "enable", "--now", SERVICE);
      require("sh", "-c", AWAIT_START, SERVICE);
    } catch (RefusedException e) {
      if (fresh) {
        undo();
      }
      throw e;
    }
    out.accept(
        "The transparent front-end runs, and starts at each boot. No network setting was changed.");
    out.accept("'braid status' lists the cluster's NICs.");
  }

  private void check() {
    if (Files.exists(machine.file(Enablement.PLAN))) {
      throw new RefusedException(
          Kind.CONFLICT,
          "ssi0 is already enabled without --transparent",
          "Run 'braid guest disable' first");
    }
    if (Files.exists(machine.file(Enablement.CONFIGURATION))) {
      throw new RefusedException(
          Kind.CONFLICT,
          Enablement.CONFIGURATION + " exists, and this command did not write it",
          "Move it away, and try again");
    }
    if (!machine.run("tc", "-V").succeeded()) {
      throw new RefusedException(
          Kind.CONFLICT, "the program tc is missing", "Install the package iproute2");
    }
    if (machine.run("ip", "link", "show", "dev", "ssi0").succeeded()) {
      throw new RefusedException(
          Kind.CONFLICT, "an interface ssi0 already exists", "Stop the 'braid guest' that made it");
    }
    if (!machine.run("modprobe", "tun").succeeded()
        && !Files.exists(machine.file("/sys/class/misc/tun"))) {
      throw new RefusedException(
          Kind.CONFLICT,
          "the kernel lacks the module tun",
          "Install the distribution's standard kernel");
    }
  }

  private void store(String text) {
    try {
      if (!Files.exists(machine.file(Enablement.CONFIGURATION))) {
        Enablement.write(machine.file(ORIGINAL), text);
        Enablement.write(machine.file(Enablement.CONFIGURATION), text);
      }
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  void disable() {
    undo();
    out.accept("The transparent front-end is removed, and the kernel's NIC carries the traffic.");
  }

  /// The steps are in a script, because the package's removal needs them without Java.
  private void undo() {
    GuestMachine.Outcome outcome = machine.run(Enablement.SCRIPT, "disable-transparent");
    if (!outcome.succeeded()) {
      throw new RefusedException(
          Kind.FAILED,
          "the transparent front-end could not be removed: " + outcome.text(),
          "Remove that cause, and run 'braid guest disable'");
    }
  }

  private static RefusedException unwritable(IOException e) {
    return new RefusedException(
        Kind.FAILED,
        "cannot write to /etc/braid: " + Failures.words(e),
        "The network was not changed. Make room on that file system, and try again");
  }

  private void require(String... command) {
    GuestMachine.Outcome outcome = machine.run(command);
    if (!outcome.succeeded()) {
      throw new RefusedException(
          Kind.FAILED,
          SERVICE + ".service failed" + (outcome.text().isBlank() ? "" : ": " + outcome.text()),
          "The network was not changed. 'journalctl -u " + SERVICE + "' has the details");
    }
  }
}
