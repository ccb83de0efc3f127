package braid.directory;

import braid.directory.transport.MultipathTransport;
import braid.port.thread.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/// JGroups' search for the voters, which ends as soon as nothing more can come of it, and not
/// before.
///
/// While no node leads a group, as when a cluster starts, version 5.4 waits for the whole of
/// [ClusterTimings#join] on each node. That is needed only while a node that shook hands is silent:
/// it may lead a group on a busy machine, and who gives up begins a second one. So:
///
/// - A silent node is asked again. A question is lost if the asked node connects to this one at the
///   same moment, as the members of a group do when a node is back at its old address.
/// - A group's question for other groups is not an answer. Version 5.4 takes it for one, of a node
///   that is starting as well.
/// - Each search waits for the first answers. Version 5.4 does so only in its first one: when all
///   nodes start at once, the others would never find the one that began the group.
/// - A starting node asks all voters at once, so one that is unreachable does not delay it when
///   another one answers.
final class VoterSearch extends TCPPING {
  private static final long LOOK_MILLIS = 10;

  /// The threads that send the first requests of the search on this thread.
  private static final ScopedValue<List<Thread>> SENDERS = ScopedValue.newInstance();

  private final Duration answer;

  /// @param answer time between two questions
  VoterSearch(Duration answer) {
    this.answer = answer;
    // The number of the protocol that it replaces, so that the messages are the same.
    setId(ClassConfigurator.getProtocolId(TCPPING.class));
  }

  @Override
  public void findMembers(List<Address> members, boolean initial, Responses responses) {
    if (!initial) {
      if (getTransport() instanceof MultipathTransport paths) {
        // The transport calls other known nodes when no voter answers. They must form a group too,
        // or they would not learn of a recovery.
        paths.neighbours().forEach(node -> dynamic_hosts.addIfAbsent((PhysicalAddress) node));
      }
      super.findMembers(members, false, responses);
      return;
    }
    List<Thread> senders = new ArrayList<>();
    ScopedValue.where(SENDERS, senders).run(() -> super.findMembers(members, true, responses));
    // The time for an answer begins after the handshakes, which are slow on a busy machine.
    while (!responses.isDone() && senders.stream().anyMatch(Thread::isAlive)) {
      responses.waitFor(LOOK_MILLIS);
    }
    judgeLater(members, responses);
    responses.waitFor(answer.toMillis()); // ends when a leader has answered
  }

  @Override
  protected void sendDiscoveryRequest(Message request) {
    if (SENDERS.isBound()) {
      SENDERS
          .get()
          .add(Threads.task("braid-directory-dial", () -> super.sendDiscoveryRequest(request)));
    } else {
      super.sendDiscoveryRequest(request);
    }
  }

  private void judgeLater(List<Address> members, Responses responses) {
    Future<?> _ =
        timer.schedule(() -> judge(members, responses), answer.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void judge(List<Address> members, Responses responses) {
    if (responses.isDone()) {
      return; // a leader is found, or the caller's time was over
    }
    if (responses.size() < ((TCP) getTransport()).getOpenConnections()) {
      super.findMembers(members, true, responses);
      judgeLater(members, responses);
    } else {
      responses.done();
    }
  }

  @Override
  protected @Nullable Object handle(PingHeader header, Message message) {
    boolean ofGroup = header.type() == PingHeader.GET_MBRS_REQ && !header.initialDiscovery();
    return ofGroup && !is_server ? null : super.handle(header, message);
  }
}
