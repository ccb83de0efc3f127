package braid.vm.demo;

import braid.vm.Agent;
import braid.vm.AppDisk;
import braid.vm.Guest;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.measure.EchoRequests;
import braid.vm.measure.Environment;
import braid.vm.measure.Iperf;
import braid.vm.wiring.Topology;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `vtd`: a node that drives its NICs itself, behind VT-d.
///
/// Few machines have an IOMMU to spare, so the node's host is a virtual machine with an emulated
/// one:
/// ```
///   ┌ host: a machine with VT-d and three NICs ──────────────────────────┐
///   │ braid guest ── vhost-user ── braid node ─┬─ VFIO ── virtio-net     ├── bridge with a peer
///   │ (our driver: the guest)                  └─ VFIO ── Intel 82574L   │
///   └────────────────────────────────────────────────────────────────────┘
/// ```
/// The third NIC is pointed to memory that it must not reach.
public final class VtdDemo {
  private static final Duration WAIT = Duration.ofMinutes(4);
  private static final String BRIDGE = "br0";
  private static final String MAC = "02:00:00:00:00:0";
  private static final int PINGS = 100;

  /// What a NIC counted, from the node's last lines.
  private record Count(long frames, long bytes, long copied, long received) {
    static Count of(String log, String nic) {
      Matcher line = Pattern.compile(nic + ": (\\w+=\\d.*)").matcher(log);
      String text = line.find() ? line.group(1) : "";
      return new Count(
          number(text, "tx_frames"),
          number(text, "tx_bytes"),
          number(text, "tx_copied_bytes"),
          number(text, "rx_frames"));
    }

    private static long number(String text, String counter) {
      Matcher found = Pattern.compile("\\b" + counter + "=(\\d+)").matcher(text);
      return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    long inPlace() {
      return Math.max(0, bytes - copied);
    }
  }

  private final PrintStream out;
  private final Timeline timeline;
  private boolean ok = true;
  private boolean serving;

  /// A demo that has not run.
  public VtdDemo(PrintStream out) {
    this.out = out;
    this.timeline = new Timeline(out);
  }

  /// Runs it.
  ///
  /// @param logs where the logs go
  /// @return the results, for JSON; `ok` says whether all was as it should be
  public ObjectNode run(Path logs) {
    try (Testbed testbed = Testbed.open(logs)) {
      return run(testbed);
    }
  }

  private ObjectNode run(Testbed testbed) {
    Namespace lan = testbed.namespace("lan");
    lan.ip("link", "add", BRIDGE, "type", "bridge", "mcast_snooping", "0");
    lan.ip("link", "set", BRIDGE, "up");
    lan.address(BRIDGE, Topology.GATEWAY + "/24");
    for (String tap : List.of("nic0", "nic1")) {
      lan.tap(tap);
      lan.ip("link", "set", tap, "master", BRIDGE, "up");
    }
    QemuVm host = machine(testbed, lan);
    host.awaitReady(Guest.BOOT);
    List<String> pci =
        host.check("grep -l 0x020000 /sys/bus/pci/devices/*/class | cut -d/ -f6").lines().toList();
    timeline.say("start", "a host with VT-d and the NICs " + pci);
    startNode(host, pci);
    timeline.say("node", "drives two of them: virtio-net a0, Intel 82574L a1");
    start(host, "guest", "guest --socket /run/vm1.sock", "ssi0: ready");
    host.check("ip address add " + Topology.GUEST + "/24 dev ssi0");
    end(host, "node", "-9");
    String left = host.check("/app/bin/braid clean --dry-run");
    ok &= left.lines().filter(line -> line.contains("given back")).count() == 2;
    startNode(host, pci);
    await(host, "node", "in place");
    timeline.say("fault", "kill -9 of the node; the next one has its NICs and its guest");
    traffic(testbed, lan, host, "a0");
    host.qmp().setLink("nic0", false);
    await(host, "node", "b0: a0 -> a1");
    timeline.say("fault", "a0 has no link any more, the bond goes on with a1");
    traffic(testbed, lan, host, "a1");
    String fault = stray(host, pci.get(2));
    traffic(testbed, lan, host, "a1");
    String log = stop(host);
    Count virtio = Count.of(log, "a0");
    Count intel = Count.of(log, "a1");
    boolean back = givenBack(host, pci);
    table(virtio, intel);
    ok &= virtio.inPlace() > virtio.copied && intel.inPlace() > intel.copied;
    out.printf("load average %s%n", Environment.load());
    return JsonNodeFactory.instance
        .objectNode()
        .put("scenario", "vtd")
        .put("ok", ok && back && !fault.isEmpty())
        .put("fault", fault)
        .put("given_back", back)
        .put("virtio_in_place_bytes", virtio.inPlace())
        .put("virtio_copied_bytes", virtio.copied)
        .put("intel_in_place_bytes", intel.inPlace())
        .put("intel_copied_bytes", intel.copied)
        .set("environment", Environment.describe());
  }

  private static void startNode(Guest host, List<String> pci) {
    start(
        host,
        "node",
        "node --nic a0=vfio:%s --nic a1=vfio:%s --bond b0=a0+a1,primary=a0"
                .formatted(pci.get(0), pci.get(1))
            + " --guest vm1=/run/vm1.sock,bond=b0,fixed-memory=on",
        "node is ready");
  }

  private static QemuVm machine(Testbed testbed, Namespace lan) {
    return QemuVm.builder("host")
        .namespace(lan)
        .memory(1024)
        .processors(2)
        .braid(AppDisk.braid())
        .nic(new Nic.Tap("nic0", MAC + 1))
        .nic(new Nic.Intel("nic1", MAC + 2))
        .nic(new Nic.User(MAC + 3))
        .start(testbed);
  }

  private static String log(String name) {
    return "/run/" + name + ".log";
  }

  private static void start(Guest host, String name, String arguments, String ready) {
    host.check(
        "setsid sh -c '/app/bin/braid %s & echo $! >/run/%s.pid; wait $!; echo ended: $?'"
                .formatted(arguments, name)
            + " </dev/null >%s 2>&1 &".formatted(log(name)));
    await(host, name, ready);
  }

  /// Waits for a line of a program's log.
  private static void await(Guest host, String name, String line) {
    Agent.Result said =
        host.agent()
            .run(
                "until grep -q -e '%1$s' -e ended: %2$s; do sleep 0.2; done; cat %2$s"
                    .formatted(line, log(name)),
                WAIT);
    if (!said.text().contains(line)) {
      throw new TestbedException(
          "braid " + name + " did not get to '" + line + "': " + said.text());
    }
  }

  /// Pings, and TCP for a second each way.
  private void traffic(Testbed testbed, Namespace lan, Guest host, String nic) {
    int answers = answeredPings(host, nic);
    ok &= answers == PINGS;
    if (!serving) {
      Iperf.serve(testbed, lan);
      serving = true;
    }
    double away = Iperf.sample(host, Topology.GATEWAY, false);
    double here = Iperf.sample(host, Topology.GATEWAY, true);
    ok &= away > 0 && here > 0;
    timeline.say(
        nic,
        String.format(
            Locale.ROOT,
            "%d of %d pings answered; TCP %.0f Mbit/s to the peer, %.0f back",
            answers,
            PINGS,
            away,
            here));
  }

  private int answeredPings(Guest host, String nic) {
    EchoRequests pings = new EchoRequests(PINGS, 20, Topology.GATEWAY);
    List<Integer> missing =
        pings.unanswered(host.agent().run("/bin/" + pings.command(), WAIT).text());
    if (!missing.isEmpty()) {
      timeline.say(nic, "no reply to the pings " + missing);
      out.println(host.check("cat " + log("node")));
    }
    return PINGS - missing.size();
  }

  /// The third NIC reads where it must not.
  private String stray(QemuVm host, String pci) {
    Agent.Result said = host.agent().run("/app/bin/braid doctor --test-iommu " + pci, WAIT);
    timeline.say("stray", said.text());
    return said.status() == 0 ? said.text() : "";
  }

  private String stop(Guest host) {
    end(host, "guest", "-15");
    end(host, "node", "-15");
    return host.check("cat " + log("node"));
  }

  private static void end(Guest host, String name, String signal) {
    host.check("kill %s $(cat /run/%s.pid)".formatted(signal, name));
    host.agent().run("until grep -q ended: " + log(name) + "; do sleep 0.2; done", WAIT);
  }

  /// The kernel's drivers have the NICs again, and reach the peer through each.
  private boolean givenBack(QemuVm host, List<String> pci) {
    host.qmp().setLink("nic0", true);
    boolean all = true;
    for (int i = 0; i < 2; i++) {
      String script =
          """
          modprobe -a virtio_net e1000e
          dir=/sys/bus/pci/devices/%s
          eth=$(ls -d $dir/net/* $dir/virtio*/net/* 2>/dev/null | head -1)
          eth=$(basename $eth)
          ip address add %s/24 dev $eth && ip link set $eth up
          until /bin/ping -c 1 -w 1 %s >/dev/null; do :; done
          echo "$eth of $(basename $(readlink $dir/driver))"
          ip address flush dev $eth; ip link set $eth down
          """
              .formatted(pci.get(i), Topology.GUEST, Topology.GATEWAY);
      Agent.Result said = host.agent().run(script, WAIT);
      all &= said.text().contains(" of ");
      timeline.say("back", pci.get(i) + " is the kernel's again: " + said.text());
    }
    return all;
  }

  private void table(Count virtio, Count intel) {
    out.printf(
        "%n%-14s %12s %12s %16s %16s%n",
        "NIC", "frames out", "frames in", "bytes in place", "bytes copied");
    row("virtio-net", virtio);
    row("Intel 82574L", intel);
  }

  private void row(String name, Count count) {
    out.printf(
        Locale.ROOT,
        "%-14s %,12d %,12d %,16d %,16d%n",
        name,
        count.frames,
        count.received,
        count.inPlace(),
        count.copied);
  }
}
