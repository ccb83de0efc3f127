package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Task;
import braid.vm.Guest;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.measure.Iperf;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;

/// `bench guest`: TCP and pings of unmodified guests on a `braid node`: of QEMU (emulated, no KVM)
/// beside the same guest on QEMU's own TAP back-end, and one whose driver maps each buffer in an
/// emulated IOMMU; and of user-mode Linux.
final class GuestBench {
  private static final String HOST = "10.79.0.1";
  private static final String GUEST = "10.79.0.2/24";
  private static final String TAP = "brd-a0";
  private static final int UML_MEBIBYTES = 192;
  private static final int PINGS = 300;
  private static final Pattern TIME = Pattern.compile("time=([\\d.]+) ms");

  private final TurnOptions options;
  private final PrintStream out;

  GuestBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    return new Comparison("guest", options, out).run(this::start);
  }

  private List<Match> start(Testbed testbed) {
    Entrant plain = qemu(testbed, "braid node", true, false);
    return List.of(
        new Match(
            tasks("QEMU", "at least 1", "at most 1"),
            List.of(plain, qemu(testbed, "QEMU's TAP back-end", false, false))),
        new Match(
            tasks("QEMU behind VT-d", "at least 0.7", ""),
            List.of(qemu(testbed, "with an IOMMU", true, true), plain)),
        new Match(tasks("user-mode Linux", "", ""), List.of(userMode(testbed))));
  }

  private static List<Task> tasks(String guest, String speed, String time) {
    return List.of(
        new Task(guest + ", TCP from the guest", "Gbit/s", speed),
        new Task(guest + ", TCP to the guest", "Gbit/s", speed),
        new Task(guest + ", ping, median", "ms", time));
  }

  private Entrant qemu(Testbed testbed, String name, boolean braid, boolean translated) {
    Namespace host = testbed.namespace(translated ? "qemu-vtd" : braid ? "qemu-node" : "qemu-tap");
    Nic nic = new Nic.Tap(TAP, Testpmd.mac(0));
    if (braid) {
      nic = new Nic.VhostUser(node(testbed, host), Testpmd.mac(0));
    } else {
      host.tap(TAP);
    }
    QemuVm.Builder machine = QemuVm.builder(host.name()).namespace(host).nic(nic).address(GUEST);
    QemuVm vm = (translated ? machine.translated(false) : machine).start(testbed);
    ready(testbed, host, vm);
    emulator(vm, "stop");
    return new Entrant(
        name,
        () -> {
          emulator(vm, "cont");
          try {
            return measure(vm, "/bin/ping");
          } finally {
            emulator(vm, "stop");
          }
        });
  }

  /// An emulated guest uses the processor even when it has nothing to do.
  private static void emulator(QemuVm vm, String command) {
    vm.qmp().execute(command, JsonNodeFactory.instance.objectNode());
  }

  private Entrant userMode(Testbed testbed) {
    Namespace host = testbed.namespace("uml-node");
    List<Path> sockets = List.of(node(testbed, host));
    UmlVm vm = UmlVm.start(testbed, new UmlVm.Options("uml", UML_MEBIBYTES, sockets, GUEST));
    ready(testbed, host, vm);
    return new Entrant("braid node", () -> measure(vm, "ping"));
  }

  private static Path node(Testbed testbed, Namespace host) {
    Path socket = testbed.directory().resolve(host.name().replaceAll(".*-(\\w+-\\w+)$", "$1"));
    testbed.own(NodeDevice.start(testbed.directory(), host, "tap:" + TAP, socket));
    return socket;
  }

  private static void ready(Testbed testbed, Namespace host, Guest vm) {
    host.ip("link", "set", TAP, "up");
    host.address(TAP, HOST + "/24");
    Iperf.serve(testbed, host);
    vm.awaitReady(Guest.BOOT);
  }

  private double[] measure(Guest vm, String ping) {
    int seconds = (int) Math.max(1, Math.round(options.seconds()));
    double from = Iperf.run(vm, HOST, 1, seconds, false).total() / 1e3;
    double to = Iperf.run(vm, HOST, 1, seconds, true).total() / 1e3;
    String said = vm.check("%s -c %d -i 0.005 %s".formatted(ping, PINGS, HOST));
    double[] times =
        TIME.matcher(said)
            .results()
            .mapToDouble(time -> Double.parseDouble(time.group(1)))
            .toArray();
    if (times.length == 0) {
      throw new IllegalStateException("no ping came back:\n" + said);
    }
    return new double[] {from, to, PairStatistics.median(times)};
  }
}
