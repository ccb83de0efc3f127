package braid.vm.conformance;

import braid.tck.Conformance;
import braid.tck.device.DriverJudge;
import braid.tck.program.Restartable;
import braid.tck.program.StartException;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.HtmlReport;
import braid.tck.report.JsonReport;
import braid.tck.report.Matrix;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.run.DeviceRun;
import braid.tck.run.DriverColumn;
import braid.vm.Guest;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `./dev conformance`: the kit on our device and our driver, or on others.
public final class Judgement {
  private static final String USAGE =
      """
      usage: ./dev conformance [TARGET...] [--rules] [--html FILE] [--json FILE]
        TARGET       device:braid, device:dpdk, device:ovs, device:passt,
                     driver:braid, driver:vfio, driver:dpdk, driver:uml, driver:qemu;
                     ours without any, 'all' for every one
        --rules      leave out bad front-ends and guests
        --html FILE  a page with every rule and the evidence
        --json FILE  the same for programs
      """;

  private static final int GUEST_ADDRESS = 0x0a09_0902;
  private static final int PATIENCE_MILLIS = 2_000;

  private final PrintStream out;
  private final Path logs;

  /// Whether the targets are joined only by Unix sockets, so that they need no privilege.
  private final boolean socketsOnly;

  /// A run that has not begun.
  ///
  /// @param logs where the targets' logs go
  public Judgement(PrintStream out, Path logs) {
    this(out, logs, "sockets".equals(System.getenv("BRAID_WIRING")));
  }

  Judgement(PrintStream out, Path logs, boolean socketsOnly) {
    this.socketsOnly = socketsOnly;
    this.out = out;
    this.logs = logs;
  }

  /// Runs it.
  ///
  /// @param args as [#USAGE] says
  public static void main(String[] args) throws IOException {
    int status;
    try {
      status = run(args);
    } catch (IllegalArgumentException | CommandLine.ParameterException e) {
      System.err.println("conformance: " + e.getMessage());
      System.err.print(USAGE);
      status = 2;
    } catch (TestbedException | StartException e) {
      if (!Testbed.isInterrupted()) {
        System.err.println("conformance: " + e.getMessage());
      }
      status = 1;
    }
    System.exit(status);
  }

  private static final class Arguments {
    @Parameters List<String> targets = new ArrayList<>();

    @Option(names = "--rules")
    boolean rules;

    @Option(names = "--html")
    @Nullable Path html;

    @Option(names = "--json")
    @Nullable Path json;

    @Option(names = {"-h", "--help"})
    boolean help;
  }

  private static int run(String[] args) throws IOException {
    Arguments given = new Arguments();
    new CommandLine(given).setOverwrittenOptionsAllowed(true).parseArgs(args);
    if (given.help) {
      System.out.print(USAGE);
      return 0;
    }
    List<DeviceTarget> devices = new ArrayList<>();
    List<DriverTarget> drivers = new ArrayList<>();
    for (String target : given.targets) {
      String[] side = target.split(":", 2);
      switch (side[0]) {
        case "device" -> devices.add(DeviceTarget.valueOf(name(target, side)));
        case "driver" -> drivers.add(DriverTarget.valueOf(name(target, side)));
        case "all" -> {
          devices.addAll(List.of(DeviceTarget.values()));
          drivers.addAll(List.of(DriverTarget.values()));
        }
        default -> throw new IllegalArgumentException("unknown argument '" + target + "'");
      }
    }
    if (devices.isEmpty() && drivers.isEmpty()) {
      devices.add(DeviceTarget.BRAID);
      drivers.add(DriverTarget.BRAID);
    }
    List<Case> cases = Conformance.cases();
    if (given.rules) {
      cases = cases.stream().filter(each -> !each.hostile()).toList();
    }
    Judgement judgement = new Judgement(console(), Path.of("target", "conformance-logs"));
    Matrix matrix = judgement.judge(devices, drivers, cases);
    String title = "Conformance of vhost-user-net devices and virtio-net drivers";
    if (given.html != null) {
      HtmlReport.write(matrix, title, given.html);
    }
    if (given.json != null) {
      JsonReport.write(matrix, given.json);
    }
    return matrix.columns().stream()
            .filter(column -> column.name().contains("braid"))
            .allMatch(column -> column.findings().clean())
        ? 0
        : 1;
  }

  /// Evidence is in UTF-8, whatever the locale says.
  private static PrintStream console() {
    return new PrintStream(
        new FileOutputStream(FileDescriptor.out), /* autoFlush= */ true, StandardCharsets.UTF_8);
  }

  private static String name(String argument, String[] side) {
    if (side.length < 2) {
      throw new IllegalArgumentException(argument + " of whom? As " + argument + ":braid");
    }
    return side[1].toUpperCase(Locale.ROOT);
  }

  /// Judges targets, one after the other.
  ///
  /// @throws TestbedException if a target cannot work on this machine
  public Matrix judge(List<DeviceTarget> devices, List<DriverTarget> drivers, List<Case> cases) {
    if (socketsOnly) {
      refuseOthersThanOurs(devices, drivers);
      out.println(
          "No privilege is used: the node's NIC is a socket, and the driver runs without a TAP.");
    }
    List<Column> columns = new ArrayList<>();
    for (DeviceTarget target : devices) {
      columns.add(told(device(target, cases)));
    }
    for (DriverTarget target : drivers) {
      columns.add(told(driver(target)));
    }
    Matrix matrix = new Matrix(columns);
    for (boolean device : new boolean[] {true, false}) {
      if (matrix.side(device).size() > 1) {
        out.print("\n" + SummaryTables.of(matrix, device));
      }
    }
    return matrix;
  }

  private static void refuseOthersThanOurs(List<DeviceTarget> devices, List<DriverTarget> drivers) {
    List<String> others =
        Stream.concat(
                devices.stream().map(target -> "device:" + target.name()),
                drivers.stream().map(target -> "driver:" + target.name()))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .filter(name -> !name.endsWith(":braid"))
            .toList();
    if (!others.isEmpty()) {
      throw new TestbedException(
          String.join(", ", others)
              + " cannot run without namespaces, TUN and io_uring."
              + " './dev conformance' judges device:braid and driver:braid here");
    }
  }

  private Column told(Column column) {
    column.findings().verdicts().stream()
        .filter(each -> !each.passed())
        .forEach(each -> out.println("  " + column.party(each) + ": " + each));
    Matrix.Sum sum = Matrix.sum(column);
    out.printf(
        "%s: %d rules kept, %d broken, %d did not come up; %d tests, %d failed, %d skipped%n",
        column.name(),
        sum.kept(),
        sum.broken(),
        sum.open(),
        column.findings().verdicts().size(),
        column.findings().failed(),
        column.findings().verdicts().stream().filter(Verdict::leftOut).count());
    column.notes().forEach(note -> out.println("  " + note));
    return column;
  }

  private Column device(DeviceTarget target, List<Case> cases) {
    out.println(target + " as a device:");
    Path log = logs.resolve("device-" + target.name());
    if (socketsOnly) {
      try (UnprivilegedNode node = new UnprivilegedNode(log)) {
        return device(target, node.subject(), node.program(), cases);
      }
    }
    try (Testbed testbed = Testbed.open(log)) {
      StartedTarget program = new StartedTarget(target, testbed);
      return device(target, program.subject(), program, cases);
    }
  }

  private static Column device(
      DeviceTarget target, Subject subject, Restartable program, List<Case> cases) {
    DeviceRun run = new DeviceRun(subject, cases, program, Guest.BOOT);
    if (target == DeviceTarget.PASST) {
      run.judgeAsGateway(0);
    }
    run.run(_ -> {});
    return new Column(target.toString(), true, run.findings(), run.notes());
  }

  /// Twice: with split rings and all offloads, then with packed rings and none.
  private Column driver(DriverTarget target) {
    out.println((socketsOnly ? "braid" : target) + " as a driver:");
    Map<String, Verdict> merged = new LinkedHashMap<>();
    List<String> notes = new ArrayList<>();
    for (boolean packed : new boolean[] {false, true}) {
      driver(target, packed, merged, notes);
    }
    List<Verdict> verdicts = List.copyOf(merged.values());
    String name = socketsOnly ? "braid's driver" : target.toString();
    return DriverColumn.of(name, new Findings(verdicts, 0, false), notes);
  }

  private void driver(
      DriverTarget target, boolean packed, Map<String, Verdict> merged, List<String> notes) {
    Path log = logs.resolve("driver-" + target.name() + (packed ? "-packed" : ""));
    Path socket =
        Path.of(
            System.getProperty("java.io.tmpdir"), "braid-judge-" + ProcessHandle.current().pid());
    DriverJudge.Options options =
        new DriverJudge.Options(
            socket, false, GUEST_ADDRESS, packed, !packed, target.translated(), PATIENCE_MILLIS);
    try (DriverJudge judge = new DriverJudge(options)) {
      // Ends first: a front-end that ends properly stops its rings.
      if (socketsOnly) {
        try (InProcessGuest _ = InProcessGuest.start(socket, GUEST_ADDRESS)) {
          runPhases(judge, packed, () -> {}, notes);
        }
      } else {
        try (Testbed testbed = Testbed.open(log)) {
          runPhases(judge, packed, target.start(testbed, socket, packed), notes);
        }
      }
      judge.refusals().forEach(why -> notes.add("the device refused something: " + why));
      judge.findings().verdicts().forEach(each -> merge(merged, each));
    }
  }

  /// @param more has the guest send what the kit cannot ask for
  private static void runPhases(
      DriverJudge judge, boolean packed, Runnable more, List<String> notes) {
    if (judge.reaches(Guest.BOOT.toMillis())) {
      judge.judge(_ -> {});
      more.run();
      if (!packed) {
        judge.misbehave(_ -> {});
      }
    } else {
      notes.add("the guest did not answer with " + (packed ? "packed" : "split") + " rings");
    }
  }

  /// A rule that was broken once is broken; one that came up once did come up.
  private static void merge(Map<String, Verdict> merged, Verdict next) {
    merged.merge(next.shape().name(), next, (before, _) -> Verdict.combine(List.of(before, next)));
  }
}
