package braid.vm.wiring;

import braid.vm.Accelerator;
import braid.vm.AppDisk;
import braid.vm.Console;
import braid.vm.Guest;
import braid.vm.GuestFiles;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Braid's front-end in the small QEMU guest, on a host of a [DefaultCluster]. That guest has no
/// systemd, so this class does what `braid guest enable` and its unit do: it writes the
/// configuration, starts the engine and gives `ssi0` its address.
///
/// One thread. A wait that takes too long is a [TestbedException].
public final class FrontEndVm {
  /// What a transparent front-end logs when the traffic has moved to it.
  public static final Pattern CARRIES = Pattern.compile("the front-end carries the traffic");

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Pattern STARTS = Pattern.compile("^the engine starts");
  private static final Pattern READY = Pattern.compile("node is ready|^the engine ended");
  private static final Pattern LISTS = Pattern.compile(": none -> .* \\((start|first list)\\)");
  private static final Pattern MAC = Pattern.compile("mac=([0-9a-f:]{17})");
  private static final Pattern WORD_GAP = Pattern.compile("[\\s\\\\]+");
  private static final Pattern OFFLOADED = Pattern.compile("\"offloaded\" ?: ?true");

  private final QemuVm vm;
  private final String mac;
  private final boolean transparent;
  private final boolean iommu;
  private int launchMark;

  private FrontEndVm(QemuVm vm, String mac, boolean iommu, boolean transparent) {
    this.mac = mac;
    this.transparent = transparent;
    this.vm = vm;
    this.iommu = iommu;
  }

  /// Defines a machine for the host's guest `vm1` by the QEMU arguments that the host's `braid
  /// guest-config --ssi` prints. The host's node must run.
  ///
  /// @param options further options of that command, such as `--per-nic`
  public static Definition define(Machine host, String... options) {
    return define("vm1", host, options);
  }

  /// The same for another guest, which the host must have.
  public static Definition define(String guest, Machine host, String... options) {
    List<String> command = host.inside("env");
    command.addAll(configCommand(guest, 512));
    Stream.of(options).flatMap(WORD_GAP::splitAsStream).forEach(command::add);
    Definition definition = define(guest, Testbed.run(command), host.file("/run"));
    definition.transparent = List.of(options).contains("--transparent");
    return definition;
  }

  /// Returns the command that prints a guest's definition on its host. The caller may add options.
  public static List<String> configCommand(String guest, int mebibytes) {
    List<String> command = new ArrayList<>(List.of("braid", "guest-config", guest, "--ssi"));
    command.addAll(List.of("--format", "qemu", "--memory", mebibytes + "M", "--no-kvm"));
    command.addAll(List.of("--qemu", GuestFiles.here().qemu10().toString()));
    return command;
  }

  /// Defines a machine by the output of [#configCommand].
  ///
  /// @param name of the machine and of its log
  /// @param run  the host's /run, as QEMU reaches it from outside the host's mount namespace
  public static Definition define(String name, String printed, Path run) {
    List<String> arguments = qemuArguments(printed, run);
    Matcher mac = MAC.matcher(String.join(" ", arguments));
    if (!mac.find()) {
      throw new TestbedException("'braid guest-config' printed no device: " + printed);
    }
    QemuVm.Builder machine = QemuVm.builder(name).braid(AppDisk.braid()).definition(arguments);
    return new Definition(machine, mac.group(1), true);
  }

  /// Returns QEMU's arguments in the output of [#configCommand].
  ///
  /// @param run as for [#define(String, String, Path)]
  public static List<String> qemuArguments(String printed, Path run) {
    return printed
        .lines()
        .filter(line -> line.startsWith("-"))
        .flatMap(WORD_GAP::splitAsStream)
        .map(word -> word.replace("path=/run/", "path=" + run + "/"))
        .toList();
  }

  /// Saves a third of the processor time that one of our guests needs to start under emulation.
  public static QemuVm.Builder quickBoot(QemuVm.Builder machine) {
    if (Accelerator.current() == Accelerator.KVM) {
      return machine;
    }
    return machine
        // QEMU emulates the string and vector instructions of newer processors slowly.
        .more("-cpu", "Westmere,+rdrand,+x2apic")
        // With randomised addresses QEMU would translate the libraries again for each process.
        .kernelWord("norandmaps init_on_alloc=0 cryptomgr.notests rodata=off")
        // The kernel puts this into the environment of init.
        .kernelWord("BRAID_JAVA_OPTIONS=\"-XX:TieredStopAtLevel=1 -XX:-UsePerfData\"");
  }

  /// Defines a machine for the same guest without an IOMMU, so that the kernel drives its device.
  public static Definition defineWithoutIommu(Machine host) {
    String mac = define(host).mac;
    QemuVm.Builder machine =
        QemuVm.builder("vm1")
            .braid(AppDisk.braid())
            .withoutIommu()
            .nic(new Nic.VhostUser(host.file("/run/braid/vm1.sock"), mac));
    return new Definition(machine, mac, false);
  }

  /// The same with a transparent front-end, which has no added device.
  public static Definition defineWithoutAddedDevice(Machine host) {
    Definition definition = defineWithoutIommu(host);
    definition.transparent = true;
    return definition;
  }

  /// A machine that has not been started.
  public static final class Definition {
    private final QemuVm.Builder machine;
    private final String mac;
    private final boolean iommu;
    private final List<String> ignored = new ArrayList<>();
    private String mode = "active-backup";
    private boolean transparent;

    private Definition(QemuVm.Builder machine, String mac, boolean iommu) {
      this.machine = machine;
      this.mac = mac;
      this.iommu = iommu;
    }

    /// For further settings, such as the number of processors.
    public QemuVm.Builder machine() {
      return machine;
    }

    /// Sets the mode of the guest's bond; the default is active-backup.
    public Definition mode(String bondMode) {
      mode = bondMode;
      return this;
    }

    /// Leaves the device with this MAC address to the kernel's driver.
    public Definition ignore(String deviceMac) {
      ignored.add('"' + deviceMac + '"');
      return this;
    }

    /// Returns while the guest boots. It starts the engine by itself, and ends with the testbed.
    public FrontEndVm start(Testbed testbed) {
      return new FrontEndVm(
          machine.script(setUp() + "sh /run/engine\n").start(testbed), mac, iommu, transparent);
    }

    /// The same for a guest that gives `ssi0` an address by itself, so also after a reboot.
    ///
    /// @param address on the LAN, without a prefix length
    public FrontEndVm start(Testbed testbed, String address) {
      String script =
          """
          sh /run/engine 2>&1 | tee /dev/console | {
            grep -qE '%s'
            ip address add %s/24 dev ssi0
            ip link set ssi0 up
            cat
          } >/dev/null
          """
              .formatted(READY, address);
      return new FrontEndVm(
          machine.script(setUp() + script).start(testbed), mac, iommu, transparent);
    }

    /// Returns the machine for use without an agent. It starts the engine, which logs to
    /// `/tmp/braid.log`, and gives `ssi0` an address. It prints each failover, and that log if
    /// the engine ends first.
    ///
    /// @param address on the LAN, without a prefix length
    /// @param then    a script that it runs once the gateway answers
    public QemuVm.Builder selfConnecting(String address, String then) {
      return machine.script(
          setUp()
              + """
              sh /run/engine 2>&1 | tee /tmp/braid.log | {
                grep -qE '%s'
                grep -o 'ssi0: .* -> .*' <&3 &
                ip address add %s/24 dev ssi0 || exec cat /tmp/braid.log
                ip link set ssi0 up
                until ping -c 1 -W 1 %s >/dev/null 2>&1; do sleep 0.1; done
                %s
              } 3<&0
              """
                  .formatted(READY, address, Topology.GATEWAY, then));
    }

    /// The kernel's driver has the NICs first, as in a distribution.
    private String setUp() {
      return """
      modprobe -a virtio_net %s
      mkdir -p /etc/braid /run/braid-guest /var/lib/braid-guest
      cat >/etc/braid/guest.yaml <<END
      control: /run/braid-guest/node.sock
      state: /var/lib/braid-guest/state.json
      front-end: {bond: ssi, ignore: [%s], transparent: %s}
      bonds:
        ssi: {members: ["*"], mode: %s}
      guests:
        ssi0: {bond: ssi, %s}
      END
      cat >/run/engine <<'END'
      echo the engine starts
      braid node --config /etc/braid/guest.yaml
      echo the engine ended with $?
      END
      """
          .formatted(
              iommu && !transparent ? "" : "sch_ingress cls_bpf act_mirred",
              String.join(", ", ignored),
              transparent,
              mode,
              transparent ? "tap: braid-tap, offload: off" : "tap: ssi0, mac: '" + mac + "'");
    }
  }

  /// The machine.
  public QemuVm vm() {
    return vm;
  }

  /// The guest's console, where the engine logs.
  public Console log() {
    return vm.process().console();
  }

  /// Waits until the guest has booted and launches the engine's process.
  public void awaitLaunch() {
    log().await(STARTS, Guest.BOOT);
  }

  /// Waits until the engine is ready, gives `ssi0` an address, and waits until the gateway answers.
  ///
  /// @param address on the LAN, without a prefix length
  /// @throws TestbedException also if the JVM has no class archive; with an IOMMU, if Braid's
  ///     driver has no device; without one, if an `ssi0` that replaces the NIC is not offloaded
  public void connect(String address) {
    log().await(READY, PATIENCE);
    if (iommu
        && vm.check("ls /sys/bus/pci/drivers/vfio-pci").lines().noneMatch(f -> f.contains(":"))) {
      throw new TestbedException(
          "Braid's driver has no device; the guest logged:\n" + String.join("\n", log().tail(20)));
    }
    // The JVM says nothing when it refuses the archive, and takes twice as long for everything.
    if (!vm.check("grep -h jsa /proc/$(pidof java)/maps; true").contains("braid.jsa")) {
      throw new TestbedException("the guest's JVM does not use the class archive of its disk");
    }
    awaitNetwork(address);
    if (transparent) {
      log().await(iommu ? CARRIES : LISTS, PATIENCE);
      vm.pingUntilAnswered(Topology.GATEWAY);
    } else if (!iommu) {
      String status = vm.agent().check("braid status -o json", PATIENCE);
      if (!OFFLOADED.matcher(status).find()) {
        throw new TestbedException("ssi0 is not offloaded:\n" + status);
      }
    }
  }

  /// Gives the machine its address as soon as it has an interface for it, which a transparent guest
  /// has before its engine runs. Then waits until the gateway answers.
  ///
  /// @param address on the LAN, without a prefix length
  public void awaitNetwork(String address) {
    if (!transparent) {
      log().awaitAfter(launchMark, READY, PATIENCE);
    }
    String name =
        transparent
            ? "$(basename $(dirname $(grep -l " + mac + " /sys/class/net/*/address)))"
            : "ssi0";
    vm.agent()
        .check(
            """
            name=%s
            ip address add %s/24 dev $name 2>/dev/null || ip address show dev $name | grep -q %2$s/
            ip link set $name up
            """
                .formatted(name, address),
            PATIENCE);
    vm.pingUntilAnswered(Topology.GATEWAY);
  }

  /// Ends the engine by a signal, such as `TERM`, and launches it again without waiting for it.
  public void restart(String signal) {
    int mark = log().mark();
    vm.check(
        """
        pid=$(pidof java)
        kill -%s $pid
        while [ -e /proc/$pid ]; do sleep 0.2; done
        sh /run/engine >/dev/console 2>&1 &
        """
            .formatted(signal));
    log().awaitAfter(mark, STARTS, PATIENCE);
    launchMark = log().mark();
  }

  /// Waits until a transparent front-end carries the traffic, which it may do already.
  public void awaitCarrying() {
    int mark = log().mark();
    List<String> changes =
        log().lines().stream().filter(line -> line.contains("carries the traffic")).toList();
    if (changes.isEmpty() || !CARRIES.matcher(changes.getLast()).find()) {
      log().awaitAfter(mark, CARRIES, PATIENCE);
    }
  }

  /// The bytes that the kernel's NIC of a transparent guest has sent and received.
  public long kernelBytes() {
    return vm.check(
            "cat $(dirname $(grep -l " + mac + " /sys/class/net/*/address))/statistics/?x_bytes")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }
}
