package braid.bench;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.NamespaceGuest;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The outages of a guest with a device for each NIC, beside those of a guest for which the host's
/// bond decides. Both run on alpha, without an emulator and with the packaged configuration, so
/// each fault hits both at once.
///
/// **Method.** Each guest exchanges 1,000 numbered packets a second with the gateway, and outages
/// are read as in [FailoverBench]. For a full port, each guest also runs three TCP transfers.
final class PerNicBench {
  static final String USAGE =
      """
      usage: bench per-nic [--json FILE] [--rounds N] [--seconds S]
        The outages of a guest whose own bond decides, beside one with the host's bond: a pulled
        cable, a silent port and a lender's loss, with light traffic and with full ports. Each N
        times, and watched for S further seconds (default 3 and 1.5).
      """;

  private static final String NO_FAULT = "floor";
  private static final int PORT_MBPS = 20;
  private static final Pattern LISTENING = Pattern.compile("Server listening");

  /// A bond takes a failure within 5 s of a return for flapping, and holds that member for longer.
  private static final Duration REST = Duration.ofMillis(5_200);

  /// TCP has filled a port's queue after this time.
  private static final Duration FILLING = Duration.ofSeconds(3);

  /// Asking for the NIC in use must not compete with the failover.
  private static final Duration UNDISTURBED = Duration.ofMillis(300);

  private enum Load {
    LIGHT("light traffic"),
    UPLOADS("uploads"),
    DOWNLOADS("downloads");

    final String text;

    Load(String text) {
      this.text = text;
    }
  }

  private record Row(Load load, String fault) {}

  /// One of the two guests, and its outages.
  private record Form(String name, NamespaceGuest guest, UdpProbe probe, Map<Row, Outages> rows) {}

  private final TurnOptions options;
  private final PrintStream out;
  private int transfers;

  PerNicBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    List<Form> forms;
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-per-nic-logs"))) {
      testbed.endsFirst();
      Rig rig = new Rig(testbed);
      forms = rig.forms;
      rig.round(Load.LIGHT); // it does not count, because code is not compiled the first time
      forms.forEach(form -> form.rows.clear());
      for (Load load : Load.values()) {
        List<Child> running = rig.fill(load);
        for (int round = 1; round <= options.rounds(); round++) {
          rig.round(load);
          if (!running.stream().allMatch(Child::alive)) {
            throw new TestbedException("a transfer has ended, so the port was not full");
          }
          out.printf("%s: round %d done, load average %s%n", load.text, round, Environment.load());
        }
        running.forEach(Child::kill);
      }
      for (Form form : forms) {
        Traffic.Reports reports = form.probe.finish();
        form.rows.values().forEach(outages -> outages.judge(reports, Standstills.NONE));
      }
    }
    report(forms);
    return 0;
  }

  private void report(List<Form> forms) throws IOException {
    List<Object> results = new ArrayList<>();
    out.printf("%n%-34s %s%n", "outage, worse way", Outages.header());
    for (Row row : forms.getFirst().rows.keySet()) {
      out.println(row.fault + ", " + row.load.text);
      for (Form form : forms) {
        Outages outages = form.rows.getOrDefault(row, new Outages());
        out.printf("  %-32s %s%n", form.name, outages.row());
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("contender", form.name);
        entry.put("fault", row.fault + ", " + row.load.text);
        entry.putAll(outages.json());
        results.add(entry);
      }
    }
    if (options.json() != null) {
      ResultFile.write(
          options.json(),
          Map.of("benchmark", "per-nic", "results", results, "environment", Environment.texts()));
      out.println("wrote " + options.json());
    }
  }

  /// The cluster with both guests.
  private final class Rig {
    private final Testbed testbed;
    private final DefaultCluster cluster;
    private final NamespaceGuest perNic;
    private final List<Form> forms;

    Rig(Testbed testbed) {
      this.testbed = testbed;
      this.cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
      ShapedLink.slowLanCables(cluster, PORT_MBPS);
      var alpha = NamespaceGuest.Host.of(cluster.alpha());
      this.perNic = NamespaceGuest.perNic(testbed, alpha, 101, "active-backup", Map.of());
      NamespaceGuest stock = NamespaceGuest.oneDevice(testbed, alpha, 102, Map.of());
      this.forms =
          List.of(form("the guest's bond", perNic, 5800), form("the host's bond", stock, 5801));
    }

    private Form form(String name, NamespaceGuest guest, int port) {
      UdpProbe probe =
          UdpProbe.start(
              testbed,
              guest.name() + "-udp",
              guest.network(),
              cluster.lan().namespace(),
              guest.address(),
              Topology.GATEWAY,
              port);
      return new Form(name, guest, probe, new LinkedHashMap<>());
    }

    /// Starts the transfers of a load, and returns their clients.
    List<Child> fill(Load load) {
      return load == Load.LIGHT
          ? List.of()
          : forms.stream().map(form -> transfer(form.guest.network(), load)).toList();
    }

    private Child transfer(Namespace guest, Load load) {
      int port = 5200 + ++transfers;
      String server = "iperf3 -s -1 -i 0 --forceflush -p " + port;
      String client =
          "iperf3 -t 0 -i 0 -C cubic -P 3 -p %d -c %s%s"
              .formatted(port, Topology.GATEWAY, load == Load.DOWNLOADS ? " -R" : "");
      testbed
          .start("server-" + port, cluster.lan().namespace(), List.of(server.split(" ", -1)))
          .console()
          .await(LISTENING, Duration.ofMinutes(1));
      return testbed.start("client-" + port, guest, List.of(client.split(" ", -1)));
    }

    /// Each fault once. The lender is the one that the guests use while alpha's cable is out.
    void round(Load load) {
      Machine alpha = cluster.alpha();
      String port = Topology.port(alpha);
      rest();
      measure(new Row(load, NO_FAULT), () -> {});
      Deadline.pause(UNDISTURBED); // An outage that begins at a window's last packet counts in it.
      measure(new Row(load, "silent port"), () -> leave(alpha, () -> cluster.lan().silence(port)));
      cluster.lan().restore(port);
      rest();
      measure(new Row(load, "pulled cable"), () -> leave(alpha, () -> cluster.lan().unplug(port)));
      String used = guestsLender();
      Machine lender =
          cluster.others().stream().filter(it -> it.name().equals(used)).findFirst().orElseThrow();
      cluster.use(lender);
      Deadline.pause(FILLING);
      measure(new Row(load, "lender's loss"), () -> leave(lender, () -> cluster.powerOff(lender)));
      cluster.lan().plug(port);
      cluster.powerOn(lender);
      cluster.useOwnNic();
    }

    private void rest() {
      cluster.awaitAllMembers();
      String own = cluster.alpha().name();
      cluster.await(
          "both guests on alpha's NIC",
          () -> cluster.lender().equals(own) && guestsLender().equals(own));
      Deadline.pause(REST);
    }

    /// The host whose NIC the guest's own bond uses; empty if it uses none.
    private String guestsLender() {
      return perNic.activeNics().stream().map(nic -> nic.split("/", -1)[0]).findFirst().orElse("");
    }

    private void leave(Machine host, Runnable fault) {
      fault.run();
      Deadline.pause(UNDISTURBED);
      List<String> wrong = List.of("", host.name());
      cluster.await(
          "both guests on another NIC than " + host.name() + "'s",
          () -> !wrong.contains(cluster.lender()) && !wrong.contains(guestsLender()));
    }

    private void measure(Row row, Runnable event) {
      List<UdpProbe.Mark> before = forms.stream().map(form -> form.probe.mark()).toList();
      double began = System.currentTimeMillis();
      event.run();
      Deadline.pause(Duration.ofMillis((long) (1000 * options.seconds())));
      for (int i = 0; i < forms.size(); i++) {
        Form form = forms.get(i);
        form.rows
            .computeIfAbsent(row, _ -> new Outages())
            .add(before.get(i), began, form.probe.mark());
      }
    }
  }
}
