package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
/// While the rules exist, no frame passes between a standby port and any of the `PhysicalLinks`, so
/// an uplink that joins the bridge meanwhile makes no loop.
///
/// **Thread**: one at a time. **Errors**: [LinuxException]. A change is in force when its method
/// returns.
public final class BridgeLease implements AutoCloseable {

  /// The bridge ports that one lease switches together.
  ///
  /// @param uplinks           the uplink, and its VLAN devices that are ports of other bridges
  /// @param standbyVlanPrefix how the names of the standby port's VLAN devices begin
  /// @param standbyMac        the standby port's own address. Frames from this address renew the
  ///                          lease, so the caller must not pass any from the LAN to that port
  public record Ports(
      List<String> uplinks, String standby, String standbyVlanPrefix, long standbyMac) {
    /// Takes a copy of the list.
    public Ports {
      uplinks = List.copyOf(uplinks);
    }
  }

  private record Prepared(
      Ports ports,
      Duration term,
      CarriedRules carried,
      NetlinkBatch acquisition,
      MemorySegment renewal) {}

  private static final String TABLE_PREFIX = "braid-";

  private final NetlinkSocket socket;
  private final LeaseRules rules;
  private @Nullable Prepared prepared;

  private BridgeLease(NetlinkSocket socket, String bridge) {
    this.socket = socket;
    this.rules = new LeaseRules(table(bridge));
  }

  /// A lease that is not held, in the network namespace of the calling thread.
  public static BridgeLease open(String bridge) {
    return new BridgeLease(new NetlinkSocket(Sys.NETLINK_NETFILTER(), 0, "use nftables"), bridge);
  }

  /// Takes over the [#fd] of another process, and closes it with this.
  public static BridgeLease of(Fd fd, String bridge) {
    return new BridgeLease(new NetlinkSocket(fd), bridge);
  }

  /// The name of a bridge's nftables table.
  public static String table(String bridge) {
    return TABLE_PREFIX + bridge;
  }

  /// Whether an nftables table has the name of some lease's.
  public static boolean isTable(String name) {
    return name.startsWith(TABLE_PREFIX);
  }

  /// Throws unless the kernel would grant a lease. It sends a transaction without its commit.
  public static void checkSupport() {
    require(tryOut(CarriedRules.NONE));
  }

  /// Whether the kernel would grant a lease with these rules, found out in the same way.
  public static boolean wouldTake(CarriedRules carried) {
    return tryOut(carried) == 0;
  }

  private static int tryOut(CarriedRules carried) {
    try (BridgeLease trial = open("check.of.support")) {
      Ports ports = new Ports(List.of("a"), "b", "c", 0);
      List<NetlinkMessage> all = trial.rules.create(ports, Duration.ofSeconds(1), carried);
      all.addFirst(LeaseRules.begin());
      trial.makeRoom();
      return trial.send(new NetlinkBatch(all));
    }
  }

  /// The kernel refuses a write that is larger than the socket's buffer.
  private void makeRoom() {
    SocketBuffer.SEND.resize(socket.fd(), 2 * CarriedRules.BYTES_MAX);
  }

  /// Sets the ports, term and rules for [#acquire], so that a failover does not wait for the encoding.
  public void prepare(Ports ports, Duration term, CarriedRules carried) {
    makeRoom();
    byte[] frame = LeaseRules.renewal(ports.standbyMac());
    MemorySegment renewal = Arena.ofAuto().allocate(FrameFile.HEADER_BYTES + frame.length);
    renewal.asSlice(FrameFile.HEADER_BYTES).copyFrom(MemorySegment.ofArray(frame));
    prepared =
        new Prepared(
            ports, term, carried, transaction(rules.create(ports, term, carried)), renewal);
  }

  private Prepared prepared() {
    if (prepared == null) {
      throw new LinuxException("nfnetlink", Sys.EINVAL(), "use a lease that is not prepared");
    }
    return prepared;
  }

  /// Takes a lease that is prepared and released.
  public void acquire() {
    require(send(prepared().acquisition));
  }

  /// Replaces the rules of a lease that is held by the prepared ones in one step, and starts a new
  /// term.
  public void replace() {
    Prepared next = prepared();
    List<NetlinkMessage> changes = deletion();
    changes.addAll(rules.create(next.ports, next.term, next.carried));
    require(send(transaction(changes)));
  }

  /// Starts a new term by a transaction. Each transaction makes `nft` begin again to read the
  /// host's rules, so one that is repeated should be [#renewThrough].
  ///
  /// @return false when it is not held any more; [#release] it then
  public boolean renew(Duration term) {
    return found(send(transaction(rules.renew(term))));
  }

  /// Starts a new term of a prepared lease by a frame through the standby port. It uses [#renew]
  /// only if that had no effect, as when the port is out of its bridge.
  ///
  /// @param standby stays the caller's; it may be closed
  /// @return false when it is not held any more; [#release] it then
  public boolean renewThrough(Tap standby) {
    Prepared lease = prepared();
    MemorySegment frame =
        lease.renewal.asSlice(FrameFile.HEADER_BYTES - standby.writtenHeaderBytes());
    Linux.write(standby.writeFd(), frame.address(), frame.byteSize());
    Duration nearlyAll = lease.term.minus(lease.term.dividedBy(8));
    return remaining().compareTo(nearlyAll) > 0 || renew(lease.term);
  }

  private Duration remaining() {
    Duration[] left = {Duration.ZERO};
    new NetlinkBatch(List.of(rules.lookUp()))
        .send(socket, "use nftables", answer -> left[0] = LeaseRules.remaining(answer));
    return left[0];
  }

  /// Removes all rules, if there are any.
  public void release() {
    found(send(transaction(deletion())));
  }

  /// The kernel is asked, because the process that made the tables may have been another.
  private List<NetlinkMessage> deletion() {
    List<NetlinkMessage> changes = new ArrayList<>(List.of(rules.delete()));
    if (send(new NetlinkBatch(List.of(rules.lookUpNetdev()))) == 0) {
      changes.addFirst(rules.deleteNetdev());
    }
    return changes;
  }

  /// Whether any process holds the lease of this bridge.
  public boolean held() {
    return send(new NetlinkBatch(List.of(rules.lookUp()))) == 0;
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

  private static NetlinkBatch transaction(List<NetlinkMessage> changes) {
    List<NetlinkMessage> all = new ArrayList<>(changes);
    all.addFirst(LeaseRules.begin());
    all.add(LeaseRules.commit());
    return new NetlinkBatch(all);
  }

  private int send(NetlinkBatch batch) {
    return batch.send(socket, "use nftables", _ -> {});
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
