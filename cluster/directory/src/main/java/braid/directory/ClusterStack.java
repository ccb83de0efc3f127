package braid.directory;

import braid.directory.transport.MultipathTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/// The JGroups protocol stack of a directory, bottom up, in code instead of XML, so that the
/// compiler checks it.
///
/// | protocol | purpose |
/// |---|---|
/// | TCP or MultipathTransport, with TLS 1.3 | one port; both ends show certificates |
/// | CapabilityFilter | only nodes that speak all of our protocols |
/// | VoterSearch, MERGE3 | finding the voters, at the start and after a cut |
/// | closed connections, or FD_SOCK2 | a process that died |
/// | FD_ALL3, VERIFY_SUSPECT2 | one that hangs, or is cut off |
/// | NAKACK2, UNICAST3, STABLE, BoundedFragments | messages that arrive, in order, up to 16 MiB |
/// | UniqueNames, GMS | the members: views |
/// | ELECTION, RAFT, REDIRECT | one log of ownership, from any node |
///
/// FD_SOCK2 opens a second port, without TLS. So with certificates it is left out, and a death is
/// noticed by the transport's own connections, which every member has to every other.
final class ClusterStack {
  private static final int MESSAGE_MAX = 128 << 10; // a fragment and its headers, with room
  private static final int CONNECT_MILLIS = 500;
  private static final int JOIN_ATTEMPTS = 3;
  private static final int RESEND_MILLIS = 200;

  private ClusterStack() {}

  /// A channel that is not connected yet.
  ///
  /// @param raft     of [#raft]
  /// @param seeds    where to look for the group
  /// @param sockets  with certificates; null: no TLS
  /// @param host     for a node that uses every path; null: it listens at `bind` only
  /// @param malformed gets a node's name and what is wrong with its message
  /// @param unmarked gets the name of a node that [CapabilityFilter] refuses
  static JChannel channel(
      ClusterSettings settings,
      RAFT raft,
      Abstentions abstentions,
      List<Endpoint> seeds,
      @Nullable TlsSockets sockets,
      @Nullable HostAddresses host,
      BiConsumer<String, String> malformed,
      Consumer<String> unmarked)
      throws Exception {
    ClusterTimings timings = settings.timings();
    InetAddress bind = settings.bind().socketAddress().getAddress();
    if (bind == null) {
      throw new IOException("'" + settings.bind().host() + "' is not known");
    }
    List<Protocol> stack = new ArrayList<>();
    stack.add(transport(settings, bind, sockets, host));
    stack.add(new CapabilityFilter(unmarked));
    stack.add(discovery(settings, seeds));
    stack.add(
        new MERGE3()
            .setMinInterval(Math.max(1, timings.merge().toMillis() / 3))
            .setMaxInterval(timings.merge().toMillis()));
    if (sockets == null) {
      stack.add(new FD_SOCK2().setBindAddress(bind));
    }
    FD_ALL3 silence = new FD_ALL3();
    silence.setInterval(timings.heartbeat().toMillis());
    silence.setTimeout(timings.silence().toMillis());
    stack.add(silence);
    stack.add(new VERIFY_SUSPECT2().setTimeout(timings.verify().toMillis()));
    stack.add(new NAKACK2().useMcastXmit(false).logDiscardMessages(false));
    stack.add(new UNICAST3());
    stack.add(new STABLE());
    stack.add(new UniqueNames());
    stack.add(
        new GMS()
            .setJoinTimeout(timings.join().toMillis())
            .setMaxJoinAttempts(JOIN_ATTEMPTS)
            // While the coordinator waits for these, it does not answer a repeated request to join.
            .setViewAckCollectionTimeout(timings.join().toMillis())
            .setLeaveTimeout(timings.join().toMillis())
            .printLocalAddress(false)
            .printPhysicalAddress(false));
    stack.add(new BoundedFragments(malformed));
    stack.add(new VoterElection(abstentions::abstains));
    stack.add(raft);
    stack.add(new REDIRECT());
    JChannel channel = new JChannel(stack).name(settings.node());
    channel.addAddressGenerator(CapabilityFilter::markedAddress);
    return channel;
  }

  private static TCP transport(
      ClusterSettings settings,
      InetAddress bind,
      @Nullable TlsSockets sockets,
      @Nullable HostAddresses host)
      throws IOException {
    TCP tcp;
    if (sockets != null && host != null && !bind.isAnyLocalAddress()) {
      tcp = multipath(settings, bind, sockets, host);
    } else {
      tcp = new TCP();
      if (sockets != null) {
        tcp.setSocketFactory(sockets);
      }
    }
    tcp.setBindAddress(bind);
    tcp.setBindPort(settings.bind().port());
    tcp.setPortRange(0);
    // Its few threads mostly wake for heartbeats, which costs more with virtual threads.
    tcp.useVirtualThreads(false);
    tcp.setSockConnTimeout(CONNECT_MILLIS);
    tcp.setPeerAddrReadTimeout(TlsSockets.HANDSHAKE_MILLIS);
    tcp.setMaxLength(MESSAGE_MAX);
    tcp.logDetails(false);
    // Each sender sends by itself: with one thread for all, each attempt to reach a hanging node
    // would delay the messages for the others by a second.
    tcp.setBundlerType("no-bundler");
    tcp.enableSuspectEvents(sockets != null);
    return tcp;
  }

  private static TCP multipath(
      ClusterSettings settings, InetAddress bind, TlsSockets sockets, HostAddresses host)
      throws IOException {
    Path log = settings.log();
    return new MultipathTransport(
            new MultipathTransport.Settings(
                settings.node(),
                new InetSocketAddress(bind, settings.bind().port()),
                host::listening,
                host::leadsTo,
                sockets::context,
                log == null ? null : log.resolve(settings.node() + ".addresses"),
                Socket::new))
        .onHandshake(sockets::secured);
  }

  private static VoterSearch discovery(ClusterSettings settings, List<Endpoint> seeds) {
    VoterSearch discovery = new VoterSearch(settings.timings().join().dividedBy(4));
    discovery.setPortRange(0);
    // Only the voters' addresses are configured: the others learn each other's from them. Without
    // that, two nodes that are no voters may hear nothing of each other, and suspect each other.
    discovery.returnEntireCache(true);
    // As text: a host name that cannot be looked up now is looked up again later.
    discovery.setValue(
        "initial_hosts_str",
        seeds.stream()
            .map(voter -> voter.host() + "[" + voter.port() + "]")
            .collect(Collectors.joining(",")));
    return discovery;
  }

  /// The log of a new channel.
  ///
  /// @param raft    with the voters, and with a log on disk if the settings have one
  /// @param logName name of the log in memory within this process
  static RAFT raft(ClusterSettings settings, VoterRaft raft, String logName) {
    raft.raftId(settings.node());
    if (settings.log() == null) {
      raft.logClass(InMemoryLog.class.getName()).logPrefix(logName);
    }
    // Not sendCommitsImmediately: with it, the leader of jgroups-raft 1.1.6 and a follower that is
    // behind (after a cut of the network) exchange the commit index endlessly at full speed, and
    // the missing entries are never sent. So followers learn of a commit at the next resend.
    return raft.resendInterval(RESEND_MILLIS);
  }
}
