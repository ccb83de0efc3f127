package braid.daemon.config;

import braid.port.flow.HashPolicy;
import braid.ssi.BondMode;
import braid.ssi.announce.AnnounceConfig;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.Reselect;
import braid.ssi.lacp.AdSelect;
import braid.ssi.lacp.LacpConfig;
import braid.ssi.lacp.LacpRate;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Carrier;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.Monitor;
import braid.ssi.monitor.NsTarget;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The keys for a bond's settings, with their ranges and defaults.
final class BondKeys {
  static final List<String> ALL =
      List.of(
          "members",
          "mode",
          "primary",
          "priorities",
          "remote-max",
          "reselect",
          "monitors",
          "ccm",
          "arp-target",
          "arp-interval",
          "arp-missed",
          "ns-target",
          "ns-interval",
          "ns-missed",
          "idle-interval",
          "hold",
          "hold-max",
          "flap",
          "announce-count",
          "announce-interval",
          "announce-rate",
          "grace",
          "hash",
          "frames-per-member",
          "flowlet-gap",
          "local-first",
          "local-full",
          "lag",
          "receive-balance",
          "lacp-rate",
          "lacp-active",
          "lacp-system-priority",
          "lacp-key",
          "min-links",
          "ad-select");

  private static final long MS = 1_000_000;
  private static final long HOUR = 3_600_000 * MS;
  private static final String CARRIER = "carrier";
  private static final String CCM = "ccm";
  private static final String ARP = "arp";
  private static final String NS = "ns";
  private static final String AUTO = "auto";
  private static final List<String> MONITORS = List.of(CARRIER, CCM, ARP, NS);
  private static final int MISSED_DEFAULT = 3;
  private static final int MIN_LINKS_MAX = 64;

  /// The default of a bond below guests: other nodes are checked 300 times a second.
  static final CcmInterval CCM_DEFAULT = CcmInterval.MS_3_33;

  /// Keys that apply only in some modes.
  private static final Map<String, Set<BondMode>> USED_BY =
      Map.ofEntries(
          Map.entry("hash", EnumSet.of(BondMode.BALANCE_XOR, BondMode.LACP)),
          Map.entry("frames-per-member", EnumSet.of(BondMode.BALANCE_RR)),
          Map.entry(
              "flowlet-gap",
              EnumSet.of(BondMode.BALANCE_TLB, BondMode.BALANCE_ALB, BondMode.FLOWLET)),
          Map.entry("local-first", EnumSet.of(BondMode.FLOWLET)),
          Map.entry("local-full", EnumSet.of(BondMode.FLOWLET)),
          Map.entry("receive-balance", EnumSet.of(BondMode.FLOWLET)),
          Map.entry("lag", EnumSet.complementOf(EnumSet.of(BondMode.BALANCE_ALB))),
          Map.entry("lacp-rate", EnumSet.of(BondMode.LACP)),
          Map.entry("lacp-active", EnumSet.of(BondMode.LACP)),
          Map.entry("lacp-system-priority", EnumSet.of(BondMode.LACP)),
          Map.entry("lacp-key", EnumSet.of(BondMode.LACP)),
          Map.entry("min-links", EnumSet.of(BondMode.LACP)),
          Map.entry("ad-select", EnumSet.of(BondMode.LACP)));

  private final Field field;

  private BondKeys(Field field) {
    this.field = field;
  }

  /// Reads all of them.
  static BondConfig read(Field field) {
    return new BondKeys(field).config();
  }

  private BondConfig config() {
    BondMode mode =
        field.choice("mode", List.of(BondMode.values()), BondMode::text, BondMode.ACTIVE_BACKUP);
    USED_BY.forEach((key, modes) -> onlyIn(key, mode, modes));
    return new BondConfig(mode, choice(), balance(), lacp(), health(), announce());
  }

  private void onlyIn(String key, BondMode mode, Set<BondMode> modes) {
    if (field.has(key) && !modes.contains(mode)) {
      throw field.wrong(
          key,
          "'" + key + "' of " + field.what() + " does not apply in mode " + mode,
          "Remove it, or choose the mode of "
              + String.join(", ", modes.stream().map(BondMode::text).toList()));
    }
  }

  private BondConfig.Choice choice() {
    BondConfig.Choice basis = BondConfig.Choice.DEFAULT;
    return new BondConfig.Choice(
        field.text("primary", basis.primary()),
        field.choice("reselect", Reselect.class, basis.reselect()));
  }

  private BondConfig.Balance balance() {
    BondConfig.Balance basis = BondConfig.Balance.DEFAULT;
    boolean lag = field.flag("lag", basis.lag());
    boolean receive = field.flag("receive-balance", basis.receiveBalance());
    if (lag && receive) {
      throw field.wrong(
          "receive-balance",
          "'receive-balance' of " + field.what() + " conflicts with its 'lag'",
          "Keep one: a switch that aggregates the members chooses one for each frame itself");
    }
    return new BondConfig.Balance(
        field.choice("hash", List.of(HashPolicy.values()), HashPolicy::text, basis.hashPolicy()),
        field.number("frames-per-member", 0, 65_535, basis.framesPerMember()),
        field.duration("flowlet-gap", MS / 100, 10_000 * MS, basis.flowletGapNanos()),
        field.flag("local-first", basis.localFirst()),
        field.percent("local-full", 1, basis.localFull()),
        lag,
        receive);
  }

  private LacpConfig lacp() {
    LacpConfig basis = LacpConfig.DEFAULT;
    return new LacpConfig(
        field.choice("lacp-rate", LacpRate.class, basis.rate()),
        field.flag("lacp-active", basis.active()),
        field.number("min-links", 0, MIN_LINKS_MAX, basis.minLinks()),
        field.choice("ad-select", AdSelect.class, basis.select()),
        field.number("lacp-system-priority", 1, 65_535, basis.systemPriority()),
        field.number("lacp-key", 0, 1023, basis.key()));
  }

  private BondConfig.Health health() {
    BondConfig.Health basis = BondConfig.Health.DEFAULT;
    long hold = field.duration("hold", 0, HOUR, basis.holdNanos());
    long holdMax = field.duration("hold-max", 0, HOUR, Math.max(hold, basis.holdMaxNanos()));
    if (holdMax < hold) {
      throw field.wrong(
          "hold-max",
          "'hold-max' of " + field.what() + " is less than its 'hold'",
          "It limits how long the hold time of a flapping member gets: raise it or lower 'hold'");
    }
    return new BondConfig.Health(
        monitors(),
        field.duration("idle-interval", 0, 60_000 * MS, basis.idleNanos()),
        hold,
        holdMax,
        field.duration("flap", 0, HOUR, basis.flapNanos()));
  }

  private AnnounceConfig announce() {
    AnnounceConfig basis = AnnounceConfig.DEFAULT;
    return new AnnounceConfig(
        field.number("announce-count", 0, 10, basis.count()),
        field.duration("announce-interval", MS, 10_000 * MS, basis.intervalNanos()),
        field.duration("grace", 0, 60_000 * MS, basis.graceNanos()),
        field.number("announce-rate", 10, 1_000_000, basis.rate()));
  }

  private List<Monitor> monitors() {
    List<String> named = field.items("monitors").stream().map(ValueParser::key).toList();
    for (String monitor : named) {
      if (monitor.equals("none")) {
        throw field.wrong(
            "monitors",
            "'monitors' of " + field.what() + " is 'none'",
            "A bond without a check sends into dead paths; leave the key out, or choose of "
                + String.join(", ", MONITORS));
      }
      if (!MONITORS.contains(monitor)) {
        throw field.wrong(
            "monitors",
            "'monitors' of " + field.what() + " has the unknown '" + monitor + "'",
            DidYouMean.didYouMean(monitor, MONITORS));
      }
    }
    wanted(named, CCM, CCM, false);
    wanted(named, ARP, "arp-target", true);
    wanted(named, NS, "ns-target", true);
    List<Monitor> monitors = new ArrayList<>();
    if (named.isEmpty() || named.contains(CCM)) {
      monitors.add(Continuity.GUEST.every(ccm()));
    }
    Monitor target = target();
    if (target != null) {
      monitors.add(target);
    }
    return monitors.isEmpty() ? List.of(Carrier.ONLY) : monitors;
  }

  /// A list of monitors and the keys of a monitor must agree.
  private void wanted(List<String> named, String monitor, String key, boolean needed) {
    if (!named.isEmpty() && field.has(key) && !named.contains(monitor)) {
      throw field.wrong(
          key,
          "'"
              + key
              + "' of "
              + field.what()
              + " conflicts with its 'monitors', which lacks "
              + monitor,
          "Add " + monitor + " to 'monitors' or remove '" + key + "'");
    }
    if (needed && named.contains(monitor) && !field.has(key)) {
      throw field.wrong(
          "monitors",
          "'monitors' of " + field.what() + " has " + monitor + ", which lacks '" + key + "'",
          "Add '" + key + "': a host on the LAN such as the gateway");
    }
  }

  private CcmInterval ccm() {
    return field.choice(CCM, List.of(CcmInterval.values()), BondKeys::text, CCM_DEFAULT);
  }

  /// An interval as 802.1ag names it.
  static String text(CcmInterval interval) {
    return switch (interval) {
      case MS_3_33 -> "3.33ms";
      case MS_10 -> "10ms";
      case MS_100 -> "100ms";
      case S_1 -> "1s";
      case S_10 -> "10s";
      case MIN_1 -> "1min";
      case MIN_10 -> "10min";
    };
  }

  private @Nullable Monitor target() {
    boolean arp = field.has("arp-target");
    boolean ns = field.has("ns-target");
    if (arp && ns) {
      throw field.wrong(
          "ns-target",
          field.what() + " has both 'arp-target' and 'ns-target'",
          "Keep one: a bond probes hosts of one kind");
    }
    onlyWith("arp-interval", "arp-target");
    onlyWith("arp-missed", "arp-target");
    onlyWith("ns-interval", "ns-target");
    onlyWith("ns-missed", "ns-target");
    try {
      if (arp) {
        List<Integer> hosts = hosts(ARP).stream().map(ArpTarget::parse).toList();
        ArpTarget target = ArpTarget.limited(hosts, missed(ARP));
        return automatic(ARP) ? target : target.every(interval(ARP));
      }
      if (ns) {
        List<NsTarget> hosts = hosts(NS).stream().map(NsTarget::of).toList();
        NsTarget target = NsTarget.limited(hosts, missed(NS));
        return automatic(NS) ? target : target.every(interval(NS));
      }
      return null;
    } catch (IllegalArgumentException e) {
      String key = arp ? "arp-target" : "ns-target";
      throw field.wrong(
          key,
          "'" + key + "' of " + field.what() + ": " + e.getMessage(),
          "Give a host on the LAN such as the gateway");
    }
  }

  private void onlyWith(String key, String other) {
    if (field.has(key) && !field.has(other)) {
      throw field.wrong(
          key,
          "'" + key + "' of " + field.what() + " is given without '" + other + "'",
          "Add '" + other + "' or remove '" + key + "'");
    }
  }

  private List<String> hosts(String kind) {
    List<String> hosts = field.items(kind + "-target");
    if (hosts.isEmpty()) {
      throw new IllegalArgumentException("the list is empty");
    }
    return hosts;
  }

  private boolean automatic(String kind) {
    return ValueParser.same(AUTO, field.text(kind + "-interval", AUTO));
  }

  private long interval(String kind) {
    return field.duration(kind + "-interval", MS, 60_000 * MS, 10 * MS);
  }

  private int missed(String kind) {
    return field.number(kind + "-missed", 1, 100, MISSED_DEFAULT);
  }

  /// The keys and values of this configuration, as far as they apply in its mode.
  static Map<String, String> texts(BondConfig config) {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("mode", config.mode().text());
    if (!config.choice().primary().isEmpty()) {
      texts.put("primary", config.choice().primary());
    }
    texts.put("reselect", Field.word(config.choice().reselect()));
    BondConfig.Balance balance = config.balance();
    texts.put("hash", balance.hashPolicy().text());
    texts.put("frames-per-member", Integer.toString(balance.framesPerMember()));
    texts.put("flowlet-gap", Field.span(balance.flowletGapNanos()));
    texts.put("local-first", balance.localFirst() ? "on" : "off");
    texts.put("local-full", Integer.toString(balance.localFull()));
    texts.put("lag", balance.lag() ? "on" : "off");
    texts.put("receive-balance", balance.receiveBalance() ? "on" : "off");
    LacpConfig lacp = config.lacp();
    texts.put("lacp-rate", Field.word(lacp.rate()));
    texts.put("lacp-active", lacp.active() ? "on" : "off");
    texts.put("lacp-system-priority", Integer.toString(lacp.systemPriority()));
    texts.put("lacp-key", Integer.toString(lacp.key()));
    texts.put("min-links", Integer.toString(lacp.minLinks()));
    texts.put("ad-select", Field.word(lacp.select()));
    monitors(texts, config.health().monitors());
    texts.put("idle-interval", Field.span(config.health().idleNanos()));
    texts.put("hold", Field.span(config.health().holdNanos()));
    texts.put("hold-max", Field.span(config.health().holdMaxNanos()));
    texts.put("flap", Field.span(config.health().flapNanos()));
    texts.put("announce-count", Integer.toString(config.announce().count()));
    texts.put("announce-interval", Field.span(config.announce().intervalNanos()));
    texts.put("announce-rate", Integer.toString(config.announce().rate()));
    texts.put("grace", Field.span(config.announce().graceNanos()));
    USED_BY.forEach((key, modes) -> {
      if (!modes.contains(config.mode())) {
        texts.remove(key);
      }
    });
    return texts;
  }

  private static void monitors(Map<String, String> texts, List<Monitor> monitors) {
    List<String> names = new ArrayList<>(List.of(CARRIER));
    for (Monitor monitor : monitors) {
      switch (monitor) {
        case Carrier _ -> {}
        case Continuity continuity -> {
          names.add(CCM);
          texts.put(CCM, text(continuity.interval()));
        }
        case ArpTarget target -> {
          names.add(ARP);
          texts.put(
              "arp-target",
              target.hosts().stream().map(BondKeys::v4).collect(Collectors.joining("+")));
          texts.put("arp-interval", target.limited() ? AUTO : Field.span(target.intervalNanos()));
          texts.put("arp-missed", Integer.toString(target.missedMax()));
        }
        case NsTarget target -> {
          names.add(NS);
          texts.put(
              "ns-target",
              target.hosts().stream().map(BondKeys::v6).collect(Collectors.joining("+")));
          texts.put("ns-interval", target.limited() ? AUTO : Field.span(target.intervalNanos()));
          texts.put("ns-missed", Integer.toString(target.missedMax()));
        }
      }
    }
    texts.put("monitors", String.join("+", names));
  }

  private static String v4(int address) {
    return address(ByteBuffer.allocate(4).putInt(address).array());
  }

  private static String v6(NsTarget host) {
    return address(ByteBuffer.allocate(16).putLong(host.high()).putLong(host.low()).array());
  }

  private static String address(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes).getHostAddress();
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  /// A key, and those that depend on it.
  static List<String> goesWith(String key) {
    return switch (key) {
      case "arp-target" -> List.of(key, "arp-interval", "arp-missed");
      case "ns-target" -> List.of(key, "ns-interval", "ns-missed");
      default -> List.of(key);
    };
  }

  /// Keys that do not apply in `mode`.
  static List<String> unusedIn(BondMode mode) {
    return USED_BY.entrySet().stream()
        .filter(entry -> !entry.getValue().contains(mode))
        .map(Map.Entry::getKey)
        .toList();
  }
}
