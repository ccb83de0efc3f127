package braid.control;

import static braid.control.RefusedException.Kind.INVALID;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The frame whose way an operator asks for ([Tracer#trace]).
///
/// @param guest    that sends it; empty: a host of the LAN sends it to `mac`
/// @param to       where it goes, null when only `mac` says it
/// @param from     its source address, null for the one that the guest has shown
/// @param mac      its destination's MAC address, 0 for what the node knows
/// @param payload  what its IP packet carries
/// @param vlan     the tag that its sender gives it, 1 to 4094; 0 for none
public record TraceRequest(
    String guest, @Nullable End to, @Nullable End from, long mac, Payload payload, int vlan) {
  static final List<String> KEYS =
      List.of("guest", "from_lan", "to", "from", "mac", "proto", "vlan");

  private static final int VLAN_MAX = 4094;
  private static final Pattern MAC = Pattern.compile("(\\p{XDigit}{2}:){5}\\p{XDigit}{2}");
  private static final Pattern PLACE =
      Pattern.compile("(?:\\[([^]%]+)]|([0-9]+(?:\\.[0-9]+){3}))(?::([0-9]{1,5}))?");

  /// What is in an IP packet.
  public enum Payload {
    TCP,
    UDP,
    /// An echo request, whose identifier is the port of its sender.
    ICMP
  }

  /// An address and a port.
  ///
  /// @param port 0 for none given
  public record End(InetAddress address, int port) {
    @Override
    public String toString() {
      String text = address.getHostAddress();
      boolean brackets = address instanceof Inet6Address && port != 0;
      return (brackets ? "[" + text + "]" : text) + (port == 0 ? "" : ":" + port);
    }
  }

  /// Reads the arguments of op `trace`.
  ///
  /// @throws RefusedException when they are wrong, or do not fit together
  static TraceRequest of(Arguments args) {
    String guest = args.text("guest", "");
    String lan = args.text("from_lan", "");
    String to = args.text("to", "");
    int vlan = (int) args.number("vlan", 0, VLAN_MAX, 0);
    if (guest.isEmpty() == lan.isEmpty()) {
      throw new RefusedException(
          INVALID, "a frame has one sender", "Give a guest, or 'from_lan' with the MAC it is for.");
    }
    if (!lan.isEmpty()) {
      if (!to.isEmpty() || !args.text("mac", "").isEmpty()) {
        throw new RefusedException(
            INVALID, "'from_lan' says already where the frame goes", "Leave 'to' and 'mac' out.");
      }
      return new TraceRequest("", null, null, mac("from_lan", lan), Payload.ICMP, vlan);
    }
    if (to.isEmpty()) {
      throw new RefusedException(
          INVALID, "the frame has no destination", "Give 'to', such as 10.0.0.9:443.");
    }
    End destination = end("to", to);
    String from = args.text("from", "");
    End source = from.isEmpty() ? null : end("from", from);
    if (source != null && family(source) != family(destination)) {
      throw new RefusedException(
          INVALID,
          source + " and " + destination + " are of two kinds",
          "Give both as IPv4 or IPv6.");
    }
    String mac = args.text("mac", "");
    return new TraceRequest(
        guest,
        destination,
        source,
        mac.isEmpty() ? 0 : mac("mac", mac),
        payload(args.text("proto", ""), destination),
        vlan);
  }

  private static boolean family(End end) {
    return end.address instanceof Inet6Address;
  }

  private static Payload payload(String text, End to) {
    if (text.isEmpty()) {
      return to.port == 0 ? Payload.ICMP : Payload.TCP;
    }
    for (Payload each : Payload.values()) {
      if (each.name().equals(text.toUpperCase(Locale.ROOT))) {
        return each;
      }
    }
    throw new RefusedException(
        INVALID, "'" + text + "' is no protocol here", "Choose tcp, udp or icmp.");
  }

  private static long mac(String key, String text) {
    if (!MAC.matcher(text).matches()) {
      throw new RefusedException(
          INVALID, "'" + text + "' (" + key + ") is no MAC address", "Write 02:00:00:00:00:01.");
    }
    return Long.parseLong(text.replace(":", ""), 16);
  }

  private static End end(String key, String text) {
    Matcher place = PLACE.matcher(text);
    boolean whole = place.matches();
    String port = whole ? place.group(3) : null;
    int number = port == null ? 0 : Integer.parseInt(port);
    String address = !whole ? text : place.group(1) == null ? place.group(2) : place.group(1);
    try {
      // Never a name: nobody is asked.
      if (number <= 0xffff && (whole || text.matches("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*"))) {
        return new End(InetAddress.ofLiteral(address), number);
      }
    } catch (IllegalArgumentException _) {
      // no address; said below
    }
    throw new RefusedException(
        INVALID,
        "'" + text + "' (" + key + ") is no IP address with or without a port",
        "Write 10.0.0.1, 10.0.0.1:443 or [2001:db8::1]:443.");
  }
}
