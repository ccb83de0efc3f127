package braid.ssi.monitor;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// An IPv6 host beyond the members that must answer neighbour solicitations on each of them: what
/// [ArpTarget] is for IPv4. The probe comes from a link-local address made of the member's probe
/// MAC, which no host uses.
///
/// @param high          first 8 bytes of the address
/// @param low           last 8 bytes
/// @param intervalNanos between two probes; 1 ms to 60 s
/// @param missedMax     probes in a row without an answer that count as loss, 1 to 100
/// @param others        up to 15 more hosts, of which only the addresses count
/// @param limited       as [ArpTarget#limited()]
public record NsTarget(
    long high, long low, long intervalNanos, int missedMax, List<NsTarget> others, boolean limited)
    implements Monitor {
  /// Checks the ranges.
  public NsTarget {
    others = List.copyOf(others);
    TargetProbe.checkCount(1 + others.size());
    if ((high == 0 && low <= 1 && low >= 0) || high >>> 56 == 0xff) {
      throw new IllegalArgumentException("ns target is a host's address");
    }
    if (intervalNanos < 1_000_000 || intervalNanos > 60_000_000_000L) {
      throw new IllegalArgumentException(
          "ns interval is 1 ms to 60 s, not " + intervalNanos + " ns");
    }
    if (missedMax < 1 || missedMax > 100) {
      throw new IllegalArgumentException("ns missed-max is 1 to 100, not " + missedMax);
    }
  }

  /// One host, probed at a fixed interval.
  public NsTarget(long high, long low, long intervalNanos, int missedMax) {
    this(high, low, intervalNanos, missedMax, List.of(), false);
  }

  /// Hosts probed at most 10 times in any second.
  ///
  /// @param hosts 1 to 16, of which only the addresses count
  public static NsTarget limited(List<NsTarget> hosts, int missedMax) {
    NsTarget first = hosts.getFirst();
    List<NsTarget> others = hosts.subList(1, hosts.size());
    return new NsTarget(
        first.high, first.low, TargetProbe.LIMITED_INTERVAL_NANOS, missedMax, others, true);
  }

  /// The same hosts, probed at a fixed interval in nanoseconds.
  public NsTarget every(long nanos) {
    return new NsTarget(high, low, nanos, missedMax, others, false);
  }

  /// All its hosts, each as the address of a target.
  public List<NsTarget> hosts() {
    return Stream.concat(Stream.of(this), others.stream()).toList();
  }

  /// A target probed every 10 ms that may miss 3 answers.
  ///
  /// @param address as text, for instance `2001:db8::1`, without a zone
  /// @throws IllegalArgumentException when it is not an IPv6 address
  public static NsTarget of(String address) {
    InetAddress parsed = InetAddress.ofLiteral(address);
    if (!(parsed instanceof Inet6Address)) {
      throw new IllegalArgumentException("not an IPv6 address: " + address);
    }
    ByteBuffer bytes = ByteBuffer.wrap(parsed.getAddress());
    return new NsTarget(bytes.getLong(), bytes.getLong(), 10_000_000, 3);
  }
}
