package braid.daemon.host;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.kernel.net.LearningProbe;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.util.concurrent.ThreadLocalRandom;

/// Tries out whether the LAN would follow a guest's address from one NIC to another. Any thread.
public final class SwitchCheck {
  /// Locally administered; the last three bytes are random.
  private static final long ADDRESS = 0x02_62_64_00_00_00L;

  private SwitchCheck() {}

  /// Tries; takes up to three seconds.
  ///
  /// @param first  name of an interface of this host
  /// @param second of another one on the same LAN
  /// @throws braid.kernel.LinuxException when one is not there, or this user may not use it
  public static Finding between(String first, String second) {
    long random = ThreadLocalRandom.current().nextLong();
    try (Netlink netlink = new Netlink()) {
      Link one = netlink.requireLink(first);
      Link other = netlink.requireLink(second);
      try (LearningProbe probe = new LearningProbe(Clock.SYSTEM, one, other, random)) {
        return said(first + ", " + second, probe.ask(ADDRESS | (random & 0xFF_FFFF)));
      }
    }
  }

  private static Finding said(String subject, LearningProbe.Answer answer) {
    return switch (answer) {
      case FOLLOWS -> Finding.good(subject, "the LAN follows an address from one to the other");
      case FLOODS ->
          new Finding(
              subject,
              Level.WARNING,
              "the LAN sends each frame everywhere, also to addresses that it should know",
              "Let its switches learn addresses, or expect each link to carry all traffic");
      case REFUSES ->
          new Finding(
              subject,
              Level.FAULT,
              "the LAN drops frames from other addresses than the interface's own: guests have no"
                  + " network",
              "Allow several addresses at this port of the switch (port security, forged"
                  + " transmits)");
      case STAYS ->
          new Finding(
              subject,
              Level.FAULT,
              "the LAN does not follow an address that moves: guests are cut off after a failover",
              "Turn off port security or sticky addresses at these ports of the switch");
      case APART ->
          new Finding(
              subject,
              Level.WARNING,
              "no broadcast gets from one to the other, so there is nothing to try",
              "Name two interfaces that are up and on the same LAN and VLAN");
    };
  }
}
