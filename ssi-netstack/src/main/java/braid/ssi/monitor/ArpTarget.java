package braid.ssi.monitor;

import java.util.List;
import java.util.stream.Stream;

/// An IPv4 host beyond the members that must answer ARP on each of them. The probe claims no host's
/// address ([ArpSender]) and finds the target's VLAN; the answer comes to the member's probe MAC.
///
/// A target that answers on no member at all tells nothing about them: then only their other checks
/// count.
///
/// @param address       the host, network order in an int: 10.0.0.1 is 0x0a000001
/// @param intervalNanos between two probes; 1 ms to 60 s
/// @param missedMax     probes in a row without an answer that count as loss, 1 to 100
/// @param others        up to 15 more hosts; an answer from any host is enough, and each of them
///                      adds one probe to `missedMax`
/// @param limited       at most 10 probes in any second: one in five intervals while they are
///                      answered, and a burst when data stops
public record ArpTarget(
    int address, long intervalNanos, int missedMax, List<Integer> others, boolean limited)
    implements Monitor {
  /// Checks the ranges.
  public ArpTarget {
    others = List.copyOf(others);
    checkHost(address);
    others.forEach(ArpTarget::checkHost);
    TargetProbe.checkCount(1 + others.size());
    if (intervalNanos < 1_000_000 || intervalNanos > 60_000_000_000L) {
      throw new IllegalArgumentException(
          "arp interval is 1 ms to 60 s, not " + intervalNanos + " ns");
    }
    if (missedMax < 1 || missedMax > 100) {
      throw new IllegalArgumentException("arp missed-max is 1 to 100, not " + missedMax);
    }
  }

  /// One host, probed at a fixed interval.
  public ArpTarget(int address, long intervalNanos, int missedMax) {
    this(address, intervalNanos, missedMax, List.of(), false);
  }

  /// Hosts probed at a rate that is safe on any switch port.
  ///
  /// @param hosts 1 to 16 addresses in network order
  public static ArpTarget limited(List<Integer> hosts, int missedMax) {
    List<Integer> others = hosts.subList(1, hosts.size());
    return new ArpTarget(
        hosts.getFirst(), TargetProbe.LIMITED_INTERVAL_NANOS, missedMax, others, true);
  }

  /// The same hosts, probed at a fixed interval in nanoseconds.
  public ArpTarget every(long nanos) {
    return new ArpTarget(address, nanos, missedMax, others, false);
  }

  /// All its hosts.
  public List<Integer> hosts() {
    return Stream.concat(Stream.of(address), others.stream()).toList();
  }

  private static void checkHost(int address) {
    if (address == 0 || address >>> 28 >= 0xe) {
      throw new IllegalArgumentException("arp target is a host's address, not " + text(address));
    }
  }

  /// A target probed every 10 ms that may miss 3 answers.
  ///
  /// @param address dotted, for instance `10.0.0.1`
  public static ArpTarget of(String address) {
    return new ArpTarget(parse(address), 10_000_000, 3);
  }

  /// Reads a dotted address into network order.
  ///
  /// @throws IllegalArgumentException when it is not an IPv4 address
  public static int parse(String address) {
    String[] parts = address.split("\\.", -1);
    int value = 0;
    boolean valid = parts.length == 4;
    for (int i = 0; valid && i < 4; i++) {
      valid = parts[i].matches("[0-9]{1,3}") && Integer.parseInt(parts[i]) <= 255;
      value = valid ? value << 8 | Integer.parseInt(parts[i]) : 0;
    }
    if (!valid) {
      throw new IllegalArgumentException("not an IPv4 address: " + address);
    }
    return value;
  }

  private static String text(int address) {
    return (address >>> 24)
        + "."
        + (address >>> 16 & 255)
        + "."
        + (address >>> 8 & 255)
        + "."
        + (address & 255);
  }
}
