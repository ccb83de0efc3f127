package braid.vm.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// One thing that a host does to frames, as shell commands. The list follows the table in
/// docs/bridges.md.
///
/// @param place  what it changes; a host has at most one setting of each place
/// @param closed the node must not fail over with it
record Setting(String name, String place, boolean closed, String apply, String undo) {
  private static final String STANDBY = "tapb-vmbr0";

  /// All settings, with random ports and directions.
  ///
  /// @param debian the kernel is Debian's user-mode Linux, which has VLANs and the legacy ebtables,
  ///               but of nftables only the family `bridge`
  static List<Setting> all(RandomGenerator random, boolean debian) {
    String port = Integer.toString(random.nextInt(7001, 7003));
    boolean in = random.nextBoolean();
    List<Setting> all = new ArrayList<>(flags());
    String udp = "udp dport " + port;
    all.addAll(bridgeRules(in, udp, random));
    all.addAll(deviceRules(in, port));
    for (String program : List.of("iptables-nft", "iptables-legacy")) {
      all.addAll(iptables(program, in, port));
    }
    all.addAll(ebtables("ebtables-nft", in, port));
    if (debian) {
      all.addAll(ebtables("ebtables-legacy", in, port));
      all.addAll(vlans());
      all.removeIf(one -> one.place.matches("(netdev|inet) .*|iptables-nft"));
    }
    return all;
  }

  private static List<Setting> flags() {
    List<Setting> all = new ArrayList<>();
    for (String device : List.of("eth0", "vetha")) {
      for (String flag : List.of("learning", "flood", "mcast_flood", "bcast_flood")) {
        String set = "ip link set %s type bridge_slave %s ".formatted(device, flag);
        all.add(carried(device + " " + flag + " off", device + flag, set + "off", set + "on"));
      }
    }
    String isolate = "for p in eth0 vethb; do bridge link set dev $p isolated %s; done";
    all.add(
        carried("isolated ports", "isolated", isolate.formatted("on"), isolate.formatted("off")));
    String hairpin = "bridge link set dev vetha hairpin ";
    all.add(carried("hairpin", "hairpin", hairpin + "on", hairpin + "off"));
    String snooping = "ip link set vmbr0 type bridge mcast_snooping ";
    all.add(carried("no snooping", "snooping", snooping + "0", snooping + "1"));
    String entry = "bridge fdb %s 02:00:00:aa:00:11 dev eth0 master static";
    all.add(closed("static entry", "fdb", entry.formatted("replace"), entry.formatted("del")));
    return all;
  }

  private static List<Setting> bridgeRules(boolean in, String udp, RandomGenerator random) {
    List<String> hooks =
        in
            ? List.of("prerouting", "forward", "input")
            : List.of("forward", "output", "postrouting");
    String hook = hooks.get(random.nextInt(hooks.size()));
    String side = in ? "iif" : "oif";
    List<Setting> all = new ArrayList<>();
    String[][] cases = {
      {"+drop by name", "", "NAME eth0 UDP counter drop"},
      {"+drop by index", "", side + " eth0 UDP drop"},
      {"+drop by prefix", "", "NAME \"eth*\" udp dport { 7001, 7002 } drop"},
      {"+drop by set", "set s { type ifname; elements = { eth0, vethb }; };", "NAME @s UDP drop"},
      {
        "+drop behind accept",
        "",
        "ip saddr { 10.99.0.0-10.99.0.2, 10.99.0.8/31 } accept; NAME eth0 UDP drop"
      },
      {
        "+drop behind jump",
        "chain j { ip daddr 10.99.0.0/30 return; NAME eth0 drop; };",
        "UDP jump j"
      },
      {"+rule for a guest", "", "NAME vetha UDP drop"},
      {"+rule for both", "", "NAME { eth0, STANDBY } UDP accept; UDP drop"},
      {"+rule for each", "", "NAME eth0 UDP accept; NAME STANDBY UDP accept; UDP drop"},
      {"+map of guests", "", "NAME . udp dport vmap { vetha . 7001 : drop, vethb . 7002 : drop }"},
      {"-accept by name", "", "NAME eth0 UDP accept; UDP drop"},
      {"-drop by negation", "", "NAME != eth0 UDP drop"},
      {"-drop for TAPs", "", "NAME \"tap*\" UDP drop"},
      {"-jump by name", "chain j { UDP drop; };", "NAME eth0 jump j"},
      {"-mark by name", "", "NAME eth0 meta mark set 5; meta mark 5 UDP drop"},
      {"-map with the uplink", "", "NAME . udp dport vmap { eth0 . 7001 : drop }"}
    };
    for (String[] one : cases) {
      String body =
          "%s chain c { type filter hook %s priority 0; %s; }"
              .formatted(one[1], hook, one[2])
              .replace("NAME", side + "name")
              .replace("UDP", udp)
              .replace("STANDBY", STANDBY);
      all.add(nft(one[0].substring(1), one[0].startsWith("-"), "bridge", "t" + all.size(), body));
    }
    return all;
  }

  private static List<Setting> deviceRules(boolean in, String port) {
    String hook = in ? "ingress" : "egress";
    String chain =
        "chain c { type filter hook %s device %s priority 0; %s udp dport " + port + " drop; }";
    String policy = "policy drop; meta protocol != ip accept; udp dport != " + port + " accept;";
    String filter =
        "tc qdisc replace dev eth0 clsact; tc filter add dev eth0 %s pref 9000 protocol ip u32"
            + " match ip dport "
            + port
            + " 0xffff %s";
    String unfilter = "tc filter del dev eth0 " + hook + " pref 9000";
    String drop = "action mirred egress redirect dev sink";
    return List.of(
        nft("netdev " + hook, false, "netdev", "d", chain.formatted(hook, "eth0", "")),
        nft(
            "netdev policy",
            false,
            "netdev",
            "d",
            "chain c { type filter hook ingress device eth0 priority 0; "
                + policy
                + " ip protocol != udp accept; }"),
        nft("netdev at a guest", false, "netdev", "g", chain.formatted(hook, "vetha", "")),
        nft(
            "netdev from uplink",
            true,
            "netdev",
            "u",
            chain.formatted("egress", "vetha", "iifname eth0")),
        nft("inet ingress", true, "inet", "i", chain.formatted("ingress", "eth0", "")),
        nft(
            "inet for the bridge",
            false,
            "inet",
            "b",
            "chain c { type filter hook forward priority 0; iifname { vmbr0, eth0 } udp dport %s drop; }"
                .formatted(port)),
        closed("tc " + hook, "tc", filter.formatted(hook, drop), unfilter),
        carried("tc class", "tc", filter.formatted(hook, "flowid 1:1"), unfilter));
  }

  private static List<Setting> iptables(String program, boolean in, String port) {
    String rule =
        "%s -A FORWARD -p udp --dport %s -m physdev --physdev-is-bridged --physdev-%s %%s -j DROP\n"
            .formatted(program, port, in ? "in" : "out");
    return rules(program, rule, true);
  }

  private static List<Setting> ebtables(String program, boolean in, String port) {
    String rule =
        "%s -A FORWARD %s %%s -p IPv4 --ip-proto udp --ip-dport %s -j DROP\n"
            .formatted(program, in ? "-i" : "-o", port);
    // Whether ebtables-nft writes that match as an extension depends on its version.
    return rules(program, rule, program.endsWith("legacy"));
  }

  private static List<Setting> rules(String program, String rule, boolean alsoUplinkAlone) {
    String undo = program + " -F";
    List<Setting> all = new ArrayList<>();
    all.add(carried(program + " for guests", program, rule.formatted("veth+"), undo));
    String both = rule.formatted("eth0") + rule.formatted(STANDBY);
    all.add(carried(program + " for each", program, both, undo));
    all.add(closed(program + " for TAPs", program, rule.formatted("tap+"), undo));
    all.add(
        alsoUplinkAlone
            ? closed(program + " for the uplink", program, rule.formatted("eth0"), undo)
            : carried(
                program + " for the uplink",
                program,
                program + " -A FORWARD -i eth0 -s 02:00:00:aa:00:10 -j DROP",
                undo));
    return all;
  }

  private static List<Setting> vlans() {
    String aware = "ip link set vmbr0 type bridge vlan_filtering ";
    String add = "for p in %s; do bridge vlan add dev $p vid 20; done; " + aware + 1;
    String undo = aware + "0; for p in %s; do bridge vlan del dev $p vid 20; done";
    String device = "ip link add eth0.20 link eth0 up type vlan id 20";
    List<Setting> all = new ArrayList<>();
    for (String ports : List.of("eth0 vetha", "vetha vethb", "eth0")) {
      all.add(carried("VLAN 20 at " + ports, "vlan", add.formatted(ports), undo.formatted(ports)));
    }
    all.add(carried("VLAN device", "vlan", device, "ip link del eth0.20"));
    return all;
  }

  private static Setting nft(
      String name, boolean closed, String family, String table, String body) {
    String place = family + " " + table;
    return new Setting(
        "nft " + name,
        place,
        closed,
        "nft 'table %s { %s; }'".formatted(place, body),
        "nft delete table " + place);
  }

  private static Setting carried(String name, String place, String apply, String undo) {
    return new Setting(name, place, false, apply, undo);
  }

  private static Setting closed(String name, String place, String apply, String undo) {
    return new Setting(name, place, true, apply, undo);
  }

  /// Whether it changes what a lender does for others, as docs/bridges.md says.
  boolean concernsBorrowers() {
    return name.equals("tc egress") || name.equals("eth0 learning off");
  }

  /// Whether the two ports differ between its commands, which would rightly end a failover.
  boolean differsOnTheWay() {
    return name.endsWith(" for each") && !name.startsWith("nft");
  }

  @Override
  public String toString() {
    return name;
  }
}
