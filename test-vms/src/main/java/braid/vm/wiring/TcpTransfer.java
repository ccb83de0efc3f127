package braid.vm.wiring;

import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.measure.TcpReport;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// A TCP connection from a guest to the peer on the LAN that lives through everything.
///
/// @param guest   sends
/// @param receive the other end
public record TcpTransfer(Guest guest, Child receive) {
  private static final Pattern LISTENING = Pattern.compile("^listening");
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int PORT = 6100;
  private static final String SEED = "20093";

  /// Begins.
  ///
  /// @param rate bytes a second, if the path carries that
  public static TcpTransfer start(Testbed testbed, Lan lan, Guest guest, long rate) {
    return start(testbed, lan.namespace(), guest, rate);
  }

  /// Begins, towards the namespace that has the gateway's address.
  public static TcpTransfer start(Testbed testbed, Namespace gateway, Guest guest, long rate) {
    String traffic = GuestFiles.here().traffic().toString();
    Child receive =
        testbed.start("tcp-receive", gateway, List.of(traffic, "tcp-receive", "" + PORT));
    receive.console().await(LISTENING, MINUTE);
    guest.check(
        "%s tcp-send %s %d 1000000000000 %d %s >/tmp/tcp.log 2>&1 & echo $! >/tmp/tcp.pid"
            .formatted(
                guest instanceof UmlVm ? traffic : "/bin/traffic",
                Topology.GATEWAY,
                PORT,
                rate,
                SEED));
    return new TcpTransfer(guest, receive);
  }

  /// A number that grows each second in which bytes arrive.
  public long progress() {
    return receive.console().lines().size();
  }

  /// Both ends' reports.
  public record Reports(TcpReport sent, TcpReport received) {
    /// Every byte arrived, in order.
    public boolean equal() {
      return sent.sameBytes(received);
    }
  }

  /// Ends it in order.
  public Reports end() {
    guest.check("kill -TERM $(cat /tmp/tcp.pid)");
    receive.awaitExit(MINUTE);
    String said =
        guest.check("until grep -q ^tcp /tmp/tcp.log; do sleep 0.1; done; cat /tmp/tcp.log");
    return new Reports(
        TcpReport.parse(said.lines().toList()), TcpReport.parse(receive.console().lines()));
  }
}
