package braid.bench;

import braid.ssi.BondMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Options of `bench ring`, `switch` and `frontend`.
///
/// @param json      where JSON goes, null for nowhere
/// @param minutes   time budget
/// @param forks     how often all processes are restarted
/// @param pairs     valid pairs wanted per load and fork
/// @param loads     one after the other, by the same processes
/// @param ring      what the drivers use
/// @param relative  our rate with one flow and two ports is measured too
/// @param selfCheck DPDK on both sides
/// @param jvmArgs   further arguments of the JVM under test
record DpdkOptions(
    Contest contest,
    @Nullable Path json,
    double minutes,
    int forks,
    int pairs,
    List<FrameLoad> loads,
    RingKind ring,
    boolean relative,
    boolean selfCheck,
    List<String> jvmArgs) {
  static final String USAGE =
      """
             bench ring [options]

        Our device beside DPDK's net_vhost: each returns the frames of a virtio-user.

             bench switch [options] [--guests N]

        Two virtio-user send to each other: through the switch of a `braid node` with N guests
        attached (default 2), and through two net_vhost that only forward.

             bench frontend [options] [--bond [--devices N] [--mode MODE]]

        Our driver beside DPDK's virtio-user: each returns the frames of a net_vhost. With --bond,
        the SSI stack's port beside DPDK's net_bonding, over N devices (default 2, at most 30), in
        MODE active-backup (default) or balance-alb.

        --sizes LIST    frame bytes without FCS (default 64,256,1500); 64+64+1500 is a mixture
        --flows LIST    UDP flows, from up to 250 MAC and IP addresses (default 1). With more than
                        one, the busy guests of a node have no anti-spoofing
        --traffic LIST  of ipv4 (default), ipv6, vlan; or for switch only uplink: IPv4 between a
                        guest and the uplink. The first items of these three lists are timed
                        together, and each further item in place of its list's first
        --ring KIND     split (default of ring) or packed (default of the others); for ring and
                        switch also packed-in-order or packed-vectorized
        --relative      in each pair, also time our side with one flow, and two devices or guests
        --json FILE     also write the result as JSON
        --minutes N     stop after about N minutes (default 10)
        --forks N       fresh processes N times (default 5)
        --pairs N       valid pairs wanted per load and fork (default 8)
        --quick         1 fork, 6 pairs, 30 s for each load at most: for tuning
        --self-check    DPDK on both sides: the ratio must be near 1
        --jvm-arg ARG   further argument of the JVM under test, may be repeated; for a profile
                        --jvm-arg=-XX:StartFlightRecording=settings=profile,filename=FILE
      """;

  /// DPDK has 32 ports at most, and its bond is one.
  private static final int DEVICES_MAX = 30;

  /// @param name of the benchmark
  static DpdkOptions parse(String name, List<String> args) {
    String own =
        switch (name) {
          case "switch" -> " --guests=";
          case "frontend" -> args.contains("--bond") ? " --bond --devices= --mode=" : "";
          default -> "";
        };
    String allowed =
        "--quick --self-check --relative --json= --minutes= --forks= --pairs= --sizes= --flows="
            + " --traffic= --ring= --jvm-arg=";
    BenchArguments given = new BenchArguments(args, (allowed + own).split(" ", -1));
    boolean quick = given.has("--quick");
    List<FrameLoad> loads = loads(given);
    RingKind ring =
        given
            .value("--ring")
            .map(RingKind::of)
            .orElse(name.equals("ring") ? RingKind.SPLIT : RingKind.PACKED);
    if (name.equals("frontend") && ring != RingKind.SPLIT && ring != RingKind.PACKED) {
      throw new IllegalArgumentException("--ring is split or packed for 'frontend'");
    }
    return new DpdkOptions(
        contest(name, given, loads),
        given.json(),
        given.number("--minutes", quick ? 0.5 * loads.size() : 10, 0.1, 600),
        given.integer("--forks", quick ? 1 : 5, 1, 100),
        given.integer("--pairs", quick ? 6 : 8, 1, 1000),
        loads,
        ring,
        given.has("--relative"),
        given.has("--self-check"),
        given.all("--jvm-arg"));
  }

  private static List<FrameLoad> loads(BenchArguments given) {
    List<List<Integer>> sizes =
        given.list(
            "--sizes", List.of(List.of(64), List.of(256), List.of(1500)), DpdkOptions::mixture);
    List<Integer> flows =
        given.list(
            "--flows",
            List.of(1),
            count -> (int) BenchArguments.within("--flows", count, 1, FrameLoad.FLOWS_MAX));
    List<SwitchTraffic> kinds =
        given.list("--traffic", List.of(SwitchTraffic.IPV4), SwitchTraffic::of);
    List<FrameLoad> loads = new ArrayList<>();
    sizes.forEach(size -> loads.add(new FrameLoad(size, flows.getFirst(), kinds.getFirst())));
    kinds.forEach(kind -> loads.add(new FrameLoad(sizes.getFirst(), flows.getFirst(), kind)));
    flows.forEach(count -> loads.add(new FrameLoad(sizes.getFirst(), count, kinds.getFirst())));
    return loads.stream().distinct().toList();
  }

  private static List<Integer> mixture(String text) {
    return Stream.of(text.split("\\+", -1))
        .map(size -> (int) BenchArguments.within("--sizes", size, 60, 1514))
        .toList();
  }

  private static Contest contest(String name, BenchArguments given, List<FrameLoad> loads) {
    if (loads.stream().anyMatch(load -> load.traffic() == SwitchTraffic.UPLINK)) {
      boolean alone =
          loads.stream()
              .allMatch(load -> load.traffic() == SwitchTraffic.UPLINK && load.flows() == 1);
      if (!name.equals("switch") || !alone || given.has("--guests")) {
        throw new IllegalArgumentException(
            "--traffic uplink is for 'switch', without other traffic, --flows or --guests");
      }
      return new Contest.Uplink();
    }
    return switch (name) {
      // Anti-spoofing allows a guest fewer addresses than many flows have.
      case "switch" ->
          new Contest.Switch(
              given.integer("--guests", Contest.PORTS, Contest.PORTS, 400),
              loads.stream().allMatch(load -> load.flows() == 1));
      case "frontend" -> given.has("--bond") ? bond(given) : new Contest.Driver();
      default -> new Contest.Device();
    };
  }

  private static Contest bond(BenchArguments given) {
    BondMode mode =
        switch (given.value("--mode").orElse("active-backup")) {
          case "active-backup" -> BondMode.ACTIVE_BACKUP;
          case "balance-alb" -> BondMode.BALANCE_ALB;
          case String other ->
              throw new IllegalArgumentException(
                  "--mode is active-backup or balance-alb, not " + other);
        };
    return new Contest.Bond(mode, given.integer("--devices", Contest.PORTS, 1, DEVICES_MAX));
  }
}
