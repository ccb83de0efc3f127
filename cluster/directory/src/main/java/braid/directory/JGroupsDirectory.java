package braid.directory;

import braid.directory.generation.LogReport;
import braid.directory.transport.Duplicate;
import braid.directory.transport.MultipathTransport;
import braid.pki.NodeIdentity;
import braid.pki.RefusedPeer;
import braid.port.Clock;
import braid.port.Counter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jgroups.JChannel;
import org.jgroups.MergeView;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a cluster: embedded JGroups and jgroups-raft, no server to install.
///
/// **Theory of operation**. The group's views list the present nodes. Each node tells the others
/// its own NICs ([NicExchange]); they forget them when it leaves the view. All nodes must agree on
/// the owner of a guest's address: each claim goes through Raft's log ([AddressRegistry]),
/// which needs a majority of the voters.
///
/// Without a majority the map is marked as stale and keeps the NICs of missing nodes, publications
/// go on among the present ones, and claims are refused. When the others come back it recovers by
/// itself: the groups merge, those that were apart tell each other their NICs, Raft elects a
/// leader.
///
/// **Trust**: with certificates, only nodes with one of the cluster's authority can connect, unless
/// they were removed ([Membership]). These trust each other's statements: a cluster belongs to one
/// owner.
///
/// **Threads**: one of its own ("braid-directory-NODE") has all state; JGroups' threads only pass
/// events to it.
public final class JGroupsDirectory implements Directory {
  private static final Logger LOG = LoggerFactory.getLogger(JGroupsDirectory.class);

  /// Shortest time between two maps: what changes meanwhile is one change for the watchers.
  private static final Duration BETWEEN_MAPS = Duration.ofMillis(20);

  /// Shortest time between two messages about load only, for each node of the cluster: all together
  /// cause at most a hundred a second.
  private static final Duration LOAD_SHARE = Duration.ofMillis(10);

  private final ClusterSettings settings;
  private final Clock clock;
  private final @Nullable LogFolder folder;
  private final Abstentions abstentions;
  private final DirectoryThread thread;
  private final MapPublisher publisher;
  private final PublishLimiter limiter;
  private final NicTable table;
  private final NicExchange exchange;
  private final AddressRegistry addresses;
  private final RosterKeeper keeper;
  private final LogKeeper logs;
  private final Membership membership;
  private final Notices notices = new Notices(Clock.SYSTEM);
  private final Counter rejected = new Counter("directory_messages_rejected");
  private final Counter refusals = new Counter("directory_certificates_refused");
  private final JoinDiagnosis diagnosis;
  private final Goodbyes goodbyes = new Goodbyes();
  private final @Nullable TlsSockets sockets;
  private @Nullable HostAddresses host;
  private final long incarnation;
  private final GroupPeers peers;
  private final Removals removals;
  private boolean showing;
  private boolean owned = true;
  private volatile @Nullable JChannel channel;
  private volatile @Nullable RaftHandle raft;

  /// Why this machine stays out of the cluster; null while it is the only one of its node.
  private volatile @Nullable Notice keptOut;

  private JGroupsDirectory(
      ClusterSettings settings, Clock clock, @Nullable LogFolder folder, Consumer<String> told) {
    this.peers = new GroupPeers(settings.node(), this::channel);
    this.keeper = new RosterKeeper(settings, peers::tell); // first: it may throw
    this.settings = settings;
    this.clock = clock;
    this.folder = folder;
    this.incarnation = clock.nanos();
    this.thread = new DirectoryThread("braid-directory-" + settings.node());
    this.abstentions = new Abstentions(settings.node(), () -> thread.execute(this::abstained));
    this.publisher = new MapPublisher(thread);
    this.limiter = new PublishLimiter(clock, DirectoryThread.LOAD_GAP.toNanos());
    this.table = new NicTable(settings.voters().size());
    this.exchange = new NicExchange(settings.node(), incarnation, table, peers);
    this.addresses = new AddressRegistry(settings.node(), settings.timings(), clock, new Others());
    this.diagnosis = new JoinDiagnosis(settings, Clock.SYSTEM, told);
    NodeIdentity identity = settings.identity();
    this.sockets = identity == null ? null : new TlsSockets(identity, this::refused);
    Changes changes = new Changes(told);
    this.removals = new Removals(keeper, sockets, thread, settings.timings().claim(), changes);
    this.logs = new LogKeeper(settings.node(), clock, thread, keeper, changes);
    this.membership = new Membership(settings, clock, thread, keeper, changes);
  }

  /// Joins the cluster, or begins it: returns when this node knows the others. Takes up to three
  /// times [ClusterTimings#join], and waits until the others have forgotten an earlier process of
  /// this node.
  ///
  /// @param settings where and with whom
  /// @param clock    counts from 1970-01-01 ([Clock#sinceEpoch])
  /// @throws DirectoryException `DUPLICATE_NODE` when a running process has this name, `UNUSABLE`
  ///     when the address or the roster cannot be used; for the log see [#abstention]
  public static JGroupsDirectory open(ClusterSettings settings, Clock clock) {
    return open(settings, clock, text -> LOG.warn("directory: " + text));
  }

  /// The same, with a listener for refused nodes.
  ///
  /// @param told gets the fault and the remedy in one line, few of each kind; any thread
  public static JGroupsDirectory open(
      ClusterSettings settings, Clock clock, Consumer<String> told) {
    return open(settings, clock, told, null);
  }

  /// The same for a node that listens at several addresses, and reaches others by any of theirs.
  ///
  /// @param host null for one that listens at `bind` only; not used without certificates
  public static JGroupsDirectory open(
      ClusterSettings settings, Clock clock, Consumer<String> told, @Nullable HostAddresses host) {
    LogFolder log = LogFolder.hold(settings);
    JGroupsDirectory directory;
    try {
      directory = new JGroupsDirectory(settings, clock, log, told);
    } catch (DirectoryException e) {
      Optional.ofNullable(log).ifPresent(LogFolder::close);
      throw e;
    }
    directory.host = host;
    JGroupsLog.install(directory.diagnosis::heard);
    try {
      if (directory.thread.call(directory.removals::admitted).join()) {
        new JoinAttempts(settings, clock, directory.thread).join(directory::connect);
      }
      directory.thread.every(JoinDiagnosis.AGAIN, directory::repairMembership);
      directory.thread.every(JoinDiagnosis.AGAIN, directory.diagnosis::ask);
      directory.thread.every(JoinDiagnosis.AGAIN, directory.exchange::repair);
      return directory;
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private void connect(int attempt) throws Exception {
    String logName = settings.cluster() + "-" + settings.node() + "-" + incarnation + "-" + attempt;
    VoterRaft voter = new VoterRaft(keeper, folder, addresses.stateMachine(), abstentions, logs);
    logs.follow(voter);
    RAFT log = ClusterStack.raft(settings, voter, logName);
    JChannel joining =
        ClusterStack.channel(
            settings,
            log,
            abstentions,
            keeper.seeds(),
            sockets,
            host,
            this::malformedMessage,
            diagnosis::unmarked);
    if (joining.getProtocolStack().getTransport() instanceof MultipathTransport paths) {
      paths.onDuplicate(duplicate -> thread.execute(() -> duplicate(duplicate)));
    }
    try {
      raft = new RaftHandle(joining, addresses.stateMachine());
      joining.setDiscardOwnMessages(true).setReceiver(new FromGroup());
      channel = joining;
      joining.connect(settings.cluster());
    } catch (Exception e) {
      channel = null;
      joining.close();
      throw e.getCause() instanceof SecurityException refused ? refused : e;
    }
    // So that the caller finds a map of the group, not an empty one.
    thread
        .call(() -> {
          entered(joining.getView());
          return joining;
        })
        .join();
  }

  @Override
  public void publish(Collection<NicRecord> nics) {
    Publication.check(settings.node(), nics);
    List<NicRecord> copy = List.copyOf(nics);
    thread.execute(() -> {
      limiter.offer(copy);
      tell();
    });
  }

  @Override
  public NicMap map() {
    return publisher.map();
  }

  @Override
  public Watch watch(Consumer<NicMap> watcher) {
    return publisher.watch(watcher);
  }

  @Override
  public CompletableFuture<Ownership> claim(long mac) {
    CompletableFuture<Ownership> result = thread.pending();
    thread.execute(() -> addresses.claim(mac, result));
    return result;
  }

  @Override
  public CompletableFuture<Void> release(long mac) {
    CompletableFuture<Long> result = thread.pending();
    thread.execute(() -> addresses.release(mac, result));
    return result.thenAccept(_ -> {});
  }

  @Override
  public Optional<Ownership> owner(long mac) {
    return addresses.owner(mac);
  }

  @Override
  public void attached(Set<Long> macs) {
    Set<Long> copy = Set.copyOf(macs);
    thread.execute(() -> addresses.attached(copy));
  }

  @Override
  public boolean revoked(Ownership granted) {
    return addresses.revoked(granted);
  }

  @Override
  public boolean departed(String node) {
    return goodbyes.departed(node);
  }

  @Override
  public Optional<String> missing(String node) {
    return diagnosis.why(node);
  }

  @Override
  public boolean majorityUnreachable() {
    Set<String> voters = keeper.roster().voters();
    return voters.stream().filter(voter -> !diagnosis.isSilent(voter)).count() <= voters.size() / 2;
  }

  @Override
  public Optional<String> refusedNode() {
    return diagnosis.refusedNode();
  }

  @Override
  public Optional<String> abstention() {
    return abstentions.own();
  }

  @Override
  public void send(String node, Notice notice) {
    thread.execute(() -> peers.tellIfPresent(node, Notices.message(notice)));
  }

  @Override
  public List<Notice> notices() {
    Notice own = keptOut;
    return own == null ? notices.all() : List.of(own);
  }

  private void noticeForAll(Notice notice) {
    notices.add(notice);
    peers.members().forEach(node -> peers.tellIfPresent(node, Notices.message(notice)));
  }

  private void duplicate(Duplicate duplicate) {
    if (duplicate.here()) {
      keptOut = new Notice(Notice.Topic.KEPT_OUT, duplicate.node(), duplicate.text());
      goOnAlone("another machine runs as this node");
    } else {
      noticeForAll(new Notice(Notice.Topic.DUPLICATE_NODE, duplicate.node(), duplicate.text()));
    }
  }

  @Override
  public void renew(NodeIdentity identity) {
    if (sockets != null) {
      sockets.renew(identity);
      diagnosis.renew(identity);
    }
  }

  /// For changes of the voters, and the removal of nodes.
  public Membership membership() {
    return membership;
  }

  /// How many invalid messages of other nodes were discarded.
  public long rejectedMessages() {
    return rejected.get();
  }

  /// How many handshakes ended because the other end's certificate was refused.
  public long refusedCertificates() {
    return refusals.get();
  }

  @Override
  public void close() {
    thread.close(() -> {});
    JChannel joined = channel;
    if (joined != null) {
      Goodbyes.say(joined);
      joined.close();
    }
    if (folder != null) {
      folder.close();
    }
  }

  /// Null while the node is not in the group.
  @Nullable JChannel channel() {
    return channel;
  }

  private void refused(RefusedPeer peer) {
    thread.execute(() -> refusals.add(1));
    diagnosis.refused(peer);
  }

  /// The group has changed; on the directory's thread.
  private void entered(View view) {
    if (channel == null || keptOut != null) {
      return; // it comes late
    }
    Set<String> arrivals = peers.enter(view, table::forget);
    Set<String> members = peers.members();
    abstentions.retain(members);
    tellAbstention(arrivals);
    count(arrivals);
    keeper.members(members, arrivals);
    logs.comparison().members(members, arrivals);
    thread.once(JoinDiagnosis.SETTLING, diagnosis::ask);
    // After a merge, JGroups no longer repeats a lost message to all, not even within one part.
    exchange.members(members, view instanceof MergeView ? members : arrivals);
    limiter.gap(
        Math.max(DirectoryThread.LOAD_GAP.toNanos(), LOAD_SHARE.toNanos() * members.size()));
    showNow();
  }

  /// The members or the voters have changed: finds out whether there is a majority.
  private void count(Set<String> arrivals) {
    if (keptOut != null) {
      return;
    }
    Set<String> voters = keeper.roster().voters();
    Set<String> members = peers.members();
    long present = members.stream().filter(voters::contains).count();
    String reason =
        present > voters.size() / 2
            ? null
            : "no majority: " + present + " of " + voters.size() + " members";
    if (reason == null) {
      peers.forgetAbsent(); // the table forgets the others too
    }
    table.expect(voters.size());
    table.members(members, reason, now());
    addresses.members(members, arrivals, reason == null ? tooManyAbstain(voters) : reason);
    diagnosis.members(members);
  }

  /// Why the present voters are no majority; null when they are.
  private @Nullable String tooManyAbstain(Set<String> voters) {
    List<String> present = voters.stream().filter(peers.members()::contains).toList();
    List<String> abstaining = present.stream().filter(abstentions::abstains).toList();
    return present.size() - abstaining.size() > voters.size() / 2
        ? null
        : "no majority: the log is unusable on " + String.join(", ", abstaining);
  }

  /// This node has begun or ceased to abstain.
  private void abstained() {
    abstentions
        .own()
        .ifPresentOrElse(
            why -> LOG.warn("directory: this node does not vote, because " + why),
            () -> LOG.info("directory: the log is usable again"));
    if (channel != null && !peers.members().isEmpty()) {
      tellAbstention(peers.members());
      count(Set.of());
    }
  }

  private void tellAbstention(Set<String> nodes) {
    for (String node : nodes) {
      peers.tell(node, abstentions.message());
    }
  }

  private Instant now() {
    return Instant.EPOCH.plusNanos(clock.nanos());
  }

  private void locateVoters() {
    keeper.locateVoters(new ChannelMembers(channel)::address);
    diagnosis.voters(keeper.roster().addresses());
  }

  private void repairMembership() {
    if (channel != null && keptOut == null) {
      locateVoters(); // one may have been absent, or has another address
      logs.comparison().repair();
      keeper.repair();
      abstentions
          .own()
          .ifPresent(_ -> tellAbstention(peers.members())); // it may have come before a view
      new ChannelMembers(channel).recoverElection();
    }
  }

  private void goOnAlone(String reason) {
    peers.leave();
    Set<String> members = peers.members();
    table.members(members, null, now()); // a current map forgets the others
    table.members(members, reason, now());
    addresses.members(members, Set.of(), reason);
    diagnosis.voters(Map.of());
    showNow();
  }

  /// Sends the publication that is due, and schedules the next call.
  private void tell() {
    List<NicRecord> due = limiter.take();
    if (due != null) {
      exchange.publish(due);
      show();
    }
    long later = limiter.dueNanos();
    if (later >= 0) {
      thread.once(Duration.ofNanos(later), this::tell);
    }
  }

  /// The map may have changed: shows it soon.
  private void show() {
    if (!showing) {
      showing = true;
      thread.once(BETWEEN_MAPS, this::showNow);
    }
  }

  private void showNow() {
    showing = false;
    if (owned) {
      owned = false;
      table.owners(addresses.owners());
    }
    publisher.show(table.map());
  }

  private void heard(@Nullable String sender, byte[] bytes) {
    if (keptOut != null) {
      return; // it comes late
    }
    try {
      if (sender != null && bytes.length > 0 && bytes[0] == Holders.KIND) {
        addresses.heard(sender, bytes);
      } else if (sender != null && bytes.length > 0 && bytes[0] == RosterKeeper.KIND) {
        keeper.heard(sender, bytes);
        removals.enforce();
      } else if (sender != null && bytes.length > 0 && bytes[0] == Abstentions.KIND) {
        abstentions.heard(sender, bytes);
        if (channel != null && !peers.members().isEmpty()) {
          count(Set.of());
        }
      } else if (sender != null && bytes.length > 0 && bytes[0] == LogReport.KIND) {
        logs.comparison().heard(sender, bytes);
      } else if (bytes.length > 0 && bytes[0] == Notices.KIND) {
        notices.heard(bytes);
      } else {
        exchange.heard(sender, NicNews.parse(bytes));
      }
      show();
    } catch (IllegalArgumentException e) {
      malformedMessage(String.valueOf(sender), String.valueOf(e.getMessage()));
    }
  }

  private void malformedMessage(String sender, String why) {
    thread.execute(() -> rejected.add(1));
    diagnosis.malformedMessage(sender, why);
  }

  /// What [AddressRegistry] needs; on the directory's thread.
  private final class Others implements AddressRegistry.Environment {
    @Override
    public void report(String node, byte[] message) {
      peers.tell(node, message);
    }

    @Override
    public CompletableFuture<byte[]> append(byte[] command) throws Exception {
      RaftHandle log = raft;
      if (log == null) {
        throw new IOException("the directory is starting");
      }
      return log.setAsync(command, 0, command.length);
    }

    @Override
    public void after(Duration delay, Runnable task) {
      thread.once(delay, task);
    }

    @Override
    public void ownersChanged() {
      owned = true;
      show();
    }
  }

  /// What [Membership], [LogKeeper] and [Removals] need; on the directory's thread.
  private final class Changes implements Membership.Group, LogKeeper.Group, Removals.Group {
    private final Consumer<String> told;

    Changes(Consumer<String> told) {
      this.told = told;
    }

    @Override
    public void send(String node, byte[] message) {
      peers.tellIfPresent(node, message);
    }

    @Override
    public void votersChanged() {
      locateVoters();
      if (channel != null && !peers.members().isEmpty()) {
        count(Set.of());
        show();
      }
    }

    @Override
    public void warn(String text) {
      told.accept(text);
    }

    @Override
    public Optional<String> unfitToVote() {
      return Optional.ofNullable(keptOut)
          .map(Notice::text)
          .or(() -> abstentions.own().filter(_ -> !logs.logIsUnreadable()));
    }

    @Override
    public MemberProbe probe() {
      return diagnosis.probe();
    }

    @Override
    public void recover() throws IOException {
      logs.recover();
    }

    @Override
    public ChannelMembers members() {
      return new ChannelMembers(channel);
    }

    @Override
    public CompletableFuture<?> barrier() {
      CompletableFuture<Long> result = thread.pending();
      addresses.barrier(result);
      return result;
    }

    @Override
    public void revoke(String node) {
      removals.revoke(node, now());
    }

    @Override
    public boolean removed() {
      return removals.removed();
    }

    @Override
    public void forget(Set<String> nodes) {
      nodes.forEach(table::forget); // a stale map would keep their NICs
      show();
    }

    @Override
    public void leave() {
      JChannel joined = channel;
      channel = null;
      if (joined != null) {
        joined.close();
      }
      goOnAlone("this node was removed from the cluster; 'braid cluster leave' tidies up");
    }
  }

  /// Called by JGroups' threads.
  private final class FromGroup implements Receiver {
    @Override
    public void viewAccepted(View view) {
      goodbyes.viewChanged(view);
      thread.execute(() -> entered(view));
    }

    @Override
    public void receive(Message message) {
      byte[] bytes =
          Arrays.copyOfRange(
              message.getArray(), message.getOffset(), message.getOffset() + message.getLength());
      String sender = Utils.extractRaftId(message.getSrc());
      if (sender == null || !goodbyes.heard(message.getSrc(), bytes)) {
        thread.execute(() -> heard(sender, bytes));
      }
    }
  }
}
