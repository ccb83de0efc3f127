package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.nlmsgerr;
import braid.kernel.jextract.nlmsghdr;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// An expiring kernel object that lets a bridge forward through a standby port instead of its
/// uplink.
///
/// | state | uplink | standby port |
/// |---|---|---|
/// | held | blocked | forwards |
/// | expired | forwards | blocked |
/// | released, or closed by the last process that has it | no rule | no rule |
///
/// It is one set element in an nftables table that this socket owns, so `nft flush ruleset` leaves
/// it alone (Linux 5.13). Packet sockets on a blocked port still work. It uses netlink directly,
/// because libnftables ends the process on some errors.
///
/// **Thread**: one at a time. **Errors**: [LinuxException]. A change is in force when its method
/// returns.
public final class BridgeLease implements AutoCloseable {
  private static final int NETLINK_NETFILTER = 12;
  private static final int BATCH_BYTES = 8192;
  private static final int ANSWER_MILLIS = 10_000;

  private final NetlinkSocket socket;
  private final LeaseRules rules;
  private final MemorySegment batch = Arena.ofAuto().allocate(BATCH_BYTES, 8);
  private MemorySegment acquisition = MemorySegment.NULL;

  private BridgeLease(NetlinkSocket socket, String bridge) {
    this.socket = socket;
    this.rules = new LeaseRules(table(bridge));
  }

  /// A lease that is not held, in the network namespace of the calling thread.
  public static BridgeLease open(String bridge) {
    return new BridgeLease(new NetlinkSocket(NETLINK_NETFILTER, 0, "use nftables"), bridge);
  }

  /// Takes over the [#fd] of another process, and closes it with this.
  public static BridgeLease of(Fd fd, String bridge) {
    return new BridgeLease(new NetlinkSocket(fd), bridge);
  }

  /// The name of a bridge's nftables table.
  public static String table(String bridge) {
    return "braid-" + bridge;
  }

  /// Throws unless the kernel would grant a lease. It sends a transaction without its commit.
  public static void checkSupport() {
    try (BridgeLease trial = open("check.of.support")) {
      Stream<NetlinkMessage> rules = trial.rules.create("a", "b", Duration.ofSeconds(1)).stream();
      require(trial.send(Stream.concat(Stream.of(LeaseRules.begin()), rules).toList()));
    }
  }

  /// Sets the ports and the term for [#acquire], so that a failover does not wait for the encoding.
  public void prepare(String uplink, String standby, Duration term) {
    MemorySegment bytes = join(transaction(rules.create(uplink, standby, term)));
    acquisition = Arena.ofAuto().allocate(bytes.byteSize(), 8).copyFrom(bytes);
  }

  /// Takes a lease that is prepared and released.
  public void acquire() {
    require(send(acquisition));
  }

  /// Starts a new term.
  ///
  /// @return false when it is not held any more; [#release] it then
  public boolean renew(Duration term) {
    return found(commit(rules.renew(term)));
  }

  /// Removes all rules, if there are any.
  public void release() {
    boolean _ = found(commit(List.of(rules.delete())));
  }

  /// Whether any process holds the lease of this bridge.
  public boolean held() {
    return send(List.of(rules.lookUp())) == 0;
  }

  private static boolean found(int errno) {
    require(errno == Sys.ENOENT() ? 0 : errno);
    return errno == 0;
  }

  private static void require(int errno) {
    if (errno != 0) {
      throw new LinuxException("nfnetlink", errno, "use nftables on a bridge");
    }
  }

  private int commit(List<NetlinkMessage> changes) {
    return send(transaction(changes));
  }

  private static List<NetlinkMessage> transaction(List<NetlinkMessage> changes) {
    List<NetlinkMessage> all = new ArrayList<>(changes);
    all.addFirst(LeaseRules.begin());
    all.add(LeaseRules.commit());
    return all;
  }

  private MemorySegment join(List<NetlinkMessage> messages) {
    long length = 0;
    for (NetlinkMessage message : messages) {
      MemorySegment bytes = message.finish(1);
      batch.asSlice(length).copyFrom(bytes);
      length += bytes.byteSize();
    }
    return batch.asSlice(0, length);
  }

  private int send(List<NetlinkMessage> messages) {
    return send(join(messages));
  }

  /// @return the first errno of the answers, 0 for none
  private int send(MemorySegment messages) {
    socket.send(messages, "use nftables");
    if (!Poll.readable(socket.fd(), ANSWER_MILLIS)) {
      return Sys.ETIMEDOUT();
    }
    // The kernel queues all answers before send(2) returns.
    int[] errno = {0};
    do {
      socket.receive(
          (header, body) -> {
            if (errno[0] == 0 && nlmsghdr.nlmsg_type(header) == Sys.NLMSG_ERROR()) {
              errno[0] = -nlmsgerr.error(body);
            }
          });
    } while (Poll.readable(socket.fd(), 0));
    return errno[0];
  }

  /// For another process to go on with; stays owned by this.
  public Fd fd() {
    return socket.fd();
  }

  @Override
  public void close() {
    socket.close();
  }
}
