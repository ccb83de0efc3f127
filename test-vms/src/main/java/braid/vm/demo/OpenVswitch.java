package braid.vm.demo;

import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A vhost-user back-end that is not ours: Open vSwitch with DPDK, a bridge of one vhost-user port
/// and the node's `eth0`. It connects to a front-end that listens, and again after a restart.
///
/// Its poller sleeps for up to 100 µs when nothing comes (`pmd-maxsleep`): otherwise two of them
/// and a DPDK application would need three processors. Each needs [#HUGE_PAGES], and frames with
/// complete checksums, because it reads `eth0` without the kernel's offload information.
public final class OpenVswitch {
  /// Huge pages of 2 MiB that one needs.
  public static final int HUGE_PAGES = 128;

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Pattern LISTENING = Pattern.compile("ovsdb-server.*Open vSwitch");
  private static final Pattern READY = Pattern.compile("bridge br0: added interface vh0");

  private final Testbed testbed;
  private final Namespace space;
  private final Path directory;

  /// Prepares one: its database, with all that the switch shall have.
  ///
  /// @param name   of its files and logs, unique within the testbed
  /// @param space  with `eth0`
  /// @param socket where the front-end listens
  public OpenVswitch(Testbed testbed, String name, Namespace space, Path socket) {
    this(testbed, name, space);
    set("add-port", "br0", "eth0");
    set("add-port", "br0", "vh0");
    set(
        "set",
        "Interface",
        "vh0",
        "type=dpdkvhostuserclient",
        "options:vhost-server-path=" + socket);
  }

  /// One with two ports, which listen at [#directory]`/vh0` and `vh1`.
  public static OpenVswitch listening(Testbed testbed, String name, Namespace space) {
    OpenVswitch made = new OpenVswitch(testbed, name, space);
    for (String port : List.of("vh0", "vh1")) {
      made.set("add-port", "br0", port, "--", "set", "Interface", port, "type=dpdkvhostuser");
    }
    return made;
  }

  /// Starts one without DPDK whose ports are kernel interfaces. It runs RSTP with default timers.
  ///
  /// @param priority of the bridge, a multiple of 4,096; the lowest is the root
  /// @param links    to other switches
  /// @param edges    to hosts
  public static void rapidSpanningTree(
      Testbed testbed,
      String name,
      Namespace space,
      int priority,
      List<String> links,
      List<String> edges) {
    OpenVswitch made = new OpenVswitch(testbed, name, space);

    made.set("set", "bridge", "br0", "rstp_enable=true", "other_config:rstp-priority=" + priority);
    links.forEach(port -> made.set("add-port", "br0", port));
    edges.forEach(
        port -> made.set("add-port", "br0", port, "other_config:rstp-port-admin-edge=true"));
    made.startWithoutDpdk(name);
  }

  /// Starts one without DPDK that switches between kernel interfaces in user space.
  public static void userSpace(Testbed testbed, String name, Namespace space, List<String> ports) {
    OpenVswitch made = new OpenVswitch(testbed, name, space);
    ports.forEach(port -> made.set("add-port", "br0", port));
    made.startWithoutDpdk(name);
  }

  private void startWithoutDpdk(String name) {
    set("clear", "Open_vSwitch", ".", "other_config");
    launch(name, "lib/openvswitch-switch/ovs-vswitchd")
        .console()
        .await(Pattern.compile("bridge br0: using datapath ID"), WAIT);
  }

  private OpenVswitch(Testbed testbed, String name, Namespace space) {
    this.testbed = testbed;
    this.space = space;
    directory = testbed.directory().resolve(name);
    try {
      Files.createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Path database = directory.resolve("conf.db");
    Testbed.run(
        List.of(
            program("bin/ovsdb-tool"),
            "create",
            database.toString(),
            program("share/openvswitch/vswitch.ovsschema")));
    Child server =
        testbed.start(
            name + "-db",
            null,
            List.of(
                program("sbin/ovsdb-server"),
                database.toString(),
                "--remote=p" + remote(),
                "--unixctl=" + directory.resolve("db.ctl")));
    server.console().await(LISTENING, WAIT);
    set("init");
    set(
        "set",
        "Open_vSwitch",
        ".",
        "other_config:dpdk-init=true",
        "other_config:dpdk-extra=--no-pci --no-telemetry -m " + HUGE_PAGES * 2,
        "other_config:pmd-cpu-mask=0x1",
        "other_config:pmd-maxsleep=100");
    set("add-br", "br0", "--", "set", "bridge", "br0", "datapath_type=netdev");
  }

  /// Where it keeps its files.
  public Path directory() {
    return directory;
  }

  private static String program(String name) {
    return GuestFiles.here().openVswitch().resolve("usr").resolve(name).toString();
  }

  private String remote() {
    return "unix:" + directory.resolve("db.sock");
  }

  private void set(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of(program("bin/ovs-vsctl"), "--db=" + remote(), "--no-wait"));
    command.addAll(List.of(arguments));
    Testbed.run(command);
  }

  /// Starts its process and waits until it serves; may be killed, and started again.
  public Child start(String name) {
    Child process = launch(name, "lib/openvswitch-switch-dpdk/ovs-vswitchd-dpdk");
    process.console().await(READY, WAIT);
    return process;
  }

  private Child launch(String name, String daemon) {
    return testbed.start(
        name,
        space,
        List.of(
            "env",
            "OVS_RUNDIR=" + directory,
            program(daemon),
            remote(),
            "--unixctl=" + directory.resolve("switch.ctl")));
  }
}
