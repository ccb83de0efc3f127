package braid.ssi.ip;

import java.net.Inet4Address;
import java.net.InetAddress;

/// An address of an interface, with the length of its network part.
///
/// @param bits 1 to 32, or to 128 for IPv6
public record IpPrefix(InetAddress address, int bits) {
  /// Refuses an address that no station of a LAN can have.
  public IpPrefix {
    int most = address instanceof Inet4Address ? 32 : 128;
    if (bits < 1 || bits > most) {
      throw new IllegalArgumentException(
          "the prefix of %s is 1 to %d, not %d".formatted(address.getHostAddress(), most, bits));
    }
    Ip ip = new Ip().set(address);
    boolean networkOrBroadcast =
        ip.v4() && bits < 31 && (((int) ip.low << bits) == 0 || ((int) ~ip.low << bits) == 0);
    if (!ip.station() || networkOrBroadcast) {
      throw new IllegalArgumentException(
          address.getHostAddress() + " is no address of one station. Choose another");
    }
  }

  /// Reads `10.77.0.50/24` or `fd77::50/64`.
  ///
  /// @throws IllegalArgumentException for any other text; no name is looked up
  public static IpPrefix of(String text) {
    if (!text.matches("(\\d+(\\.\\d+){3}|[^/]*:[^/]*)/\\d{1,3}")) {
      throw new IllegalArgumentException(
          "'" + text + "' is no address with a prefix. Write it as 10.77.0.50/24 or fd77::50/64");
    }
    int slash = text.indexOf('/');
    return new IpPrefix(
        InetAddress.ofLiteral(text.substring(0, slash)),
        Integer.parseInt(text.substring(slash + 1)));
  }
}
