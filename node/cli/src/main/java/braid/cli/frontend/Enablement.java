package braid.cli.frontend;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.FAILED;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import braid.cli.frontend.MemberChoice.Candidate;
import braid.control.RefusedException;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import braid.ssi.BondMode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The steps of `enable` and `disable`. Only one of them runs on a machine at a time.
final class Enablement {
  static final String CONFIGURATION = "/etc/braid/guest.yaml";
  static final String PLAN = "/etc/braid/guest-network.conf";
  static final String SCRIPT = "/usr/lib/braid/bin/guest-network";
  static final String LOCK = "/run/braid-guest.lock";

  /// What `ssi0` still lacked when the trial ended, one thing on each line.
  static final String MISSING = "/run/braid-guest-network/trial-missing";

  private static final String SERVICE = "braid-guest";
  private static final String TRIAL = "braid-guest-trial";

  /// The driver of the members.
  enum Driver {
    AUTO,
    VFIO,
    KERNEL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The options of `enable`.
  record Request(List<String> nics, BondMode mode, Driver driver, boolean dryRun) {
    static final Request DEFAULT =
        new Request(List.of(), BondMode.ACTIVE_BACKUP, Driver.AUTO, false);
  }

  private final GuestMachine machine;
  private final Consumer<String> out;
  private final TransparentEnablement transparent;

  /// @param out gets the lines for the user
  Enablement(GuestMachine machine, Consumer<String> out) {
    this.machine = machine;
    this.out = out;
    this.transparent = new TransparentEnablement(machine, out);
  }

  /// Checks the machine, switches to `ssi0`, and waits until that is confirmed or undone.
  void enable(Request request) {
    exclusively(() -> {
      if (transparent.isEnabled()) {
        throw new RefusedException(
            CONFLICT,
            "the transparent mode is enabled",
            "To change the mode, run 'braid guest disable' first");
      }
      if (isEnabled()) {
        reportEnabled(request);
        return;
      }
      requireInitialized(machine);
      SwitchPlan plan = plan(request);
      describe(plan);
      out.accept(
          "With --transparent, the machine would keep its interface and never wait for Braid.");
      if (request.dryRun()) {
        out.accept("All checks passed. Nothing was changed.");
      } else {
        store(plan);
        runTrial();
      }
    });
  }

  /// Starts the front-end below the machine's own interface.
  void enableTransparent(Request request) {
    if (!request.nics().isEmpty() || request.driver() != Driver.AUTO) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "--nic and --driver do not apply with --transparent",
          "Leave them out: Braid's driver takes the added devices, and no other");
    }
    exclusively(() -> transparent.enable(request.mode(), request.dryRun()));
  }

  /// Restores the kernel's driver and the old settings.
  void disable() {
    exclusively(() -> {
      if (transparent.isEnabled()) {
        transparent.disable();
        return;
      }
      if (!isEnabled() && !Files.exists(machine.file(PLAN))) {
        out.accept("ssi0 is not enabled, so there is nothing to undo.");
        return;
      }
      out.accept("Restoring the old network settings. Connections pause for a few seconds.");
      String warning = runScript("disable");
      out.accept(
          warning.isBlank()
              ? "ssi0 is removed, and the NICs have the kernel's driver and their settings."
              : "ssi0 is removed. " + warning.strip());
    });
  }

  private void exclusively(Runnable work) {
    if (!Files.isDirectory(machine.file("/run/systemd/system"))) {
      throw new RefusedException(
          CONFLICT,
          "this machine does not run systemd",
          "Run 'braid guest' from your init system instead");
    }
    if (!Files.exists(machine.file(SCRIPT))) {
      throw new RefusedException(
          CONFLICT, "the package braid is not installed", "Install it with 'dpkg -i braid_*.deb'");
    }
    try (FileChannel lock = FileChannel.open(machine.file(LOCK), CREATE, WRITE)) {
      if (lock.tryLock() == null) {
        throw busy();
      }
      work.run();
    } catch (OverlappingFileLockException _) {
      throw busy();
    } catch (IOException e) {
      throw new RefusedException(
          CONFLICT, "cannot lock " + LOCK + ": " + Failures.words(e), "Run this command as root");
    }
  }

  /// The units that `enable` starts wait for `basic.target`. If the boot is waiting for this
  /// command, as it does for cloud-init's `bootcmd`, neither would ever go on.
  static void requireInitialized(GuestMachine machine) {
    String state = machine.run("systemctl", "show", "--value", "-p", "SystemState").text();
    if (state.contains("initializing")) {
      throw new RefusedException(
          CONFLICT,
          "this machine has not finished the early part of its boot",
          "Run this command later. With cloud-init, put it into runcmd instead of bootcmd");
    }
  }

  private static RefusedException busy() {
    return new RefusedException(
        CONFLICT,
        "another 'braid guest enable' or 'disable' is under way",
        "Wait for it to end; 'journalctl -u braid-guest\\*' shows its progress");
  }

  private boolean isEnabled() {
    return machine.run("systemctl", "is-enabled", SERVICE).succeeded();
  }

  private void reportEnabled(Request request) {
    if (!request.equals(Request.DEFAULT)) {
      throw new RefusedException(
          CONFLICT,
          "ssi0 is already enabled, so the options have no effect",
          "Edit " + CONFIGURATION + ", or run 'braid guest disable' first");
    }
    if (!machine.isActive(SERVICE)) {
      throw new RefusedException(
          CONFLICT,
          "ssi0 is already enabled, but braid-guest.service is not running",
          "'journalctl -u braid-guest\\*' says why, and 'systemctl start braid-guest' starts it");
    }
    out.accept("ssi0 is already enabled. Nothing was changed.");
  }

  private SwitchPlan plan(Request request) {
    // The trial goes on when its command has lost the SSH connection, and with it the lock.
    String trial = machine.run("systemctl", "show", "--value", "-p", "ActiveState", TRIAL).text();
    if (trial.contains("activating")) {
      throw busy();
    }
    KernelNetwork network = KernelNetwork.of(machine);
    if (network.find("ssi0").isPresent()) {
      throw new RefusedException(
          CONFLICT,
          "an interface ssi0 already exists",
          "Stop the 'braid guest' that made it, or run 'braid guest disable'");
    }
    if (!machine.run("modprobe", "tun").succeeded()
        && !Files.exists(machine.file("/sys/class/misc/tun"))) {
      throw new RefusedException(
          CONFLICT,
          "the kernel lacks the module tun, which ssi0 needs",
          "Install the distribution's standard kernel");
    }
    if (request.driver() != Driver.KERNEL) {
      // If this fails, each NIC reports the missing module as its obstacle.
      machine.run("modprobe", "vfio-pci");
    }
    MemberChoice choice = MemberChoice.of(machine, network, request.nics());
    for (Candidate member : choice.members()) {
      if (request.driver() == Driver.VFIO && !member.nic().vfioObstacle().isEmpty()) {
        throw new RefusedException(
            CONFLICT,
            "VFIO cannot take " + member.name() + ": " + member.nic().vfioObstacle(),
            "Without --driver vfio, ssi0 uses the kernel's driver");
      }
    }
    SwitchPlan plan =
        new SwitchPlan(
            choice,
            NetworkSettings.of(machine, choice),
            request.driver().toString(),
            request.mode());
    FirewallRules.requireCarriedOver(machine, plan.renamed());
    AttachedSettings.requireCarriedOver(machine, plan);
    NameReferences.requireCarriedOver(machine, plan);
    return plan;
  }

  private void describe(SwitchPlan plan) {
    MemberChoice choice = plan.choice();
    for (Candidate member : choice.members()) {
      String obstacle = member.nic().vfioObstacle();
      String driver =
          plan.driver().equals(Driver.KERNEL.toString())
              ? "the kernel's driver"
              : obstacle.isEmpty() ? "Braid's driver" : "the kernel's driver, because " + obstacle;
      out.accept(member.name() + " becomes a member of ssi0 with " + driver + ".");
      if (!member.equals(choice.primary()) && !member.device().addresses().isEmpty()) {
        out.accept(
            "%s gives up %s. Connections to it will end."
                .formatted(member.name(), list(member.device().addresses())));
      }
    }
    choice
        .ignored()
        .forEach(nic -> out.accept(nic.name() + " is left alone, because no node answers on it."));
    out.accept(
        "ssi0 gets the MAC address, the MTU and the %s settings of %s."
            .formatted(
                plan.settings().manager(),
                list(choice.moved().stream().map(KernelNetwork.Device::name).toList())));
    List<String> files = NameReferences.others(machine, choice.primary().name());
    if (!files.isEmpty()) {
      out.accept(
          "These files name %s, so check whether they must name ssi0: %s."
              .formatted(choice.primary().name(), list(files)));
    }
  }

  private static String list(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  private void store(SwitchPlan plan) {
    if (Files.exists(machine.file(PLAN))) {
      runScript("disable"); // These files are left when the machine loses power during the trial.
    }
    if (Files.exists(machine.file(CONFIGURATION))) {
      throw new RefusedException(
          CONFLICT,
          CONFIGURATION + " exists, and this command did not write it",
          "Move it away, and try again");
    }
    // The plan comes first, because it tells 'disable' that the configuration is ours.
    try {
      write(machine.file(PLAN), plan.networkPlan());
      write(machine.file(CONFIGURATION), plan.configuration());
    } catch (IOException e) {
      machine.file(PLAN).toFile().delete();
      throw new RefusedException(
          FAILED,
          "cannot write to /etc/braid: " + Failures.words(e),
          "The network was not changed. Make room on that file system, and try again");
    }
  }

  static void write(Path file, String text) throws IOException {
    new FileReplacement(file).replace(text.getBytes(StandardCharsets.UTF_8));
  }

  private void runTrial() {
    out.accept(
        "Switching now; connections pause. This goes on without your terminal, and is undone unless"
            + " the same addresses and gateway are back within 120 s.");
    machine.run("systemctl", "start", TRIAL);
    if (isEnabled()) {
      out.accept("ssi0 is up and starts at each boot. 'braid status' lists the cluster's NICs.");
      return;
    }
    String failure = trialFailure();
    machine.run("systemctl", "reset-failed", TRIAL);
    throw new RefusedException(
        FAILED,
        failure + ", so the old settings were restored",
        "'journalctl -u braid-guest\\*' has the details");
  }

  /// Call this before `reset-failed`, which clears the unit's result.
  private String trialFailure() {
    List<String> missing = machine.read(MISSING).lines().filter(line -> !line.isEmpty()).toList();
    if (!missing.isEmpty()) {
      return "ssi0 did not get " + list(missing);
    }
    String result = machine.run("systemctl", "show", "--value", "-p", "Result", TRIAL).text();
    return result.contains("timeout")
        ? "braid-guest.service was not ready within 120 s"
        : "braid-guest.service could not be started and enabled";
  }

  /// Returns what the script has printed.
  private String runScript(String verb) {
    GuestMachine.Outcome outcome = machine.run(SCRIPT, verb);
    if (!outcome.succeeded()) {
      throw new RefusedException(
          FAILED,
          "the old settings could not be restored: " + outcome.text(),
          "Run 'systemctl disable braid-guest' and reboot");
    }
    return outcome.text();
  }
}
