package braid.vm.interactive;

import braid.vm.Console;
import braid.vm.Guest;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.TestCluster;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// BusyBox's DHCP server on the LAN's gateway. It has 100 addresses. One thread.
final class LanDhcp {
  private static final Pattern STARTED = Pattern.compile("started");
  private static final Pattern ACK = Pattern.compile("sending ACK to ([0-9.]+)");

  private final Console log;

  /// Starts a server that ends with the cluster.
  LanDhcp(TestCluster cluster) {
    String nic = cluster.wiring() == ClusterWiring.NAMESPACES ? "br0" : "eth0";
    log = cluster.gateway().start("sh", "-c", script(nic, cluster.gateway().address())).console();
    log.await(STARTED, Guest.BOOT);
  }

  /// Returns the first address that was leased, or null if none was.
  @Nullable String firstLease() {
    Matcher ack = ACK.matcher(String.join("\n", log.lines()));
    return ack.find() ? ack.group(1) : null;
  }

  /// By default the server would probe each address for two seconds.
  private static String script(String nic, String router) {
    return """
    cd "$(mktemp -d)" && : >leases && cat >settings <<END && exec busybox udhcpd -f -a 50 settings
    interface %s
    start 10.77.0.100
    end 10.77.0.199
    max_leases 100
    option subnet 255.255.255.0
    option router %s
    lease_file leases
    pidfile pid
    END
    """
        .formatted(nic, router);
  }
}
