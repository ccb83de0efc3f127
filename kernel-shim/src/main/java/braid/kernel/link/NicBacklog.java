package braid.kernel.link;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.QdiscCounts;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Set;

/// The frames that wait to leave a NIC. Any thread; errors are [braid.kernel.LinuxException].
///
/// @param qdisc    the counters of its queueing discipline
/// @param inFlight bytes that its driver has taken and not completed; 0 if the driver does not
///                 report them to the kernel's byte queue limits
public record NicBacklog(QdiscCounts qdisc, long inFlight) {

  /// Asks the kernel.
  public static NicBacklog of(Netlink netlink, Link nic) {
    // The kernel empties the qdisc of an interface without carrier.
    QdiscCounts qdisc =
        nic.carrier() ? QdiscCounts.of(netlink, Set.of(nic.index())) : new QdiscCounts(0, 0);
    return new NicBacklog(qdisc, inFlight(nic));
  }

  /// The packets that a NIC has sent so far.
  public static long packetsSent(Netlink netlink, Link nic) {
    return NetlinkClient.of(netlink)
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), nic.index()),
            "look at interface " + nic.name(),
            ArrayList<Long>::new,
            (found, body) ->
                found.add(
                    NetlinkMessage.find(body.asSlice(ifinfomsg.sizeof()), Sys.IFLA_STATS64())
                        .get(ValueLayout.JAVA_LONG_UNALIGNED, Long.BYTES)))
        .getFirst();
  }

  /// Whether any frame waits.
  public boolean holdsFrames() {
    return qdisc.backlog() > 0 || inFlight > 0;
  }

  private static long inFlight(Link nic) {
    Path directory = Path.of("/sys/class/net", nic.name());
    long bytes = 0;
    try (DirectoryStream<Path> queues =
        Files.newDirectoryStream(directory.resolve("queues"), "tx-*")) {
      for (Path queue : queues) {
        bytes += number(queue.resolve("byte_queue_limits/inflight"));
      }
      // Sysfs may show another network namespace.
      return number(directory.resolve("ifindex")) == nic.index() ? bytes : 0;
    } catch (IOException | DirectoryIteratorException _) {
      return 0;
    }
  }

  private static long number(Path file) throws IOException {
    return Long.parseLong(Files.readString(file).strip());
  }
}
