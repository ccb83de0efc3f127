package braid.relay;

import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.port.thread.Threads;
import braid.virtio.vhostuser.VhostUserRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A front-end and its back-end, and the lanes between them. **Threads**: its lanes' and the
/// relay's.
final class RelayedSession {
  private final Relay relay;
  private final int number;
  private final UnixSocket frontEnd;
  private final UnixSocket backEnd;
  private final List<UnixSocket> channel = new ArrayList<>();
  private final List<Thread> lanes = new ArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);

  RelayedSession(Relay relay, int number, UnixSocket frontEnd, UnixSocket backEnd) {
    this.relay = relay;
    this.number = number;
    this.frontEnd = frontEnd;
    this.backEnd = backEnd;
  }

  /// Passes messages on until one of the two hangs up.
  void run() {
    open(backEnd, frontEnd, Way.ANSWER);
    new Lane(frontEnd, backEnd, Way.REQUEST, this).run();
    channel.forEach(UnixSocket::shutdown);
    try {
      for (Thread lane : lanes) {
        lane.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    channel.forEach(UnixSocket::close);
    frontEnd.close();
    backEnd.close();
    say("ended");
  }

  private void open(UnixSocket from, UnixSocket to, Way way) {
    Thread lane = Threads.daemon("relay " + number + " " + way, new Lane(from, to, way, this));
    lanes.add(lane);
    lane.start();
  }

  /// Before a message goes on: the back-end gets a channel to us instead of the front-end's.
  void prepare(Message message, List<Fd> files) {
    if (message.way() != Way.REQUEST
        || message.id() != VhostUserRequest.SET_BACKEND_REQ_FD.id()
        || files.size() != 1
        || !UnixSocket.isUnixStream(files.getFirst())) {
      return;
    }
    UnixSocket theirs = UnixSocket.of(files.removeFirst());
    List<UnixSocket> pair = UnixSocket.pair();
    UnixSocket ours = pair.getFirst();
    files.add(pair.getLast().fd());
    channel.add(theirs);
    channel.add(ours);
    open(ours, theirs, Way.BACK_END_REQUEST);
    open(theirs, ours, Way.BACK_END_ANSWER);
  }

  /// Waits so long, or until it is over.
  void pause(long millis) {
    try {
      over.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends both sides; any thread.
  void end() {
    over.countDown();
    frontEnd.shutdown();
    backEnd.shutdown();
  }

  Faults faults() {
    return relay.faults();
  }

  /// A message that has come.
  Message message(Way way, int id, int flags, List<Fd> files, byte[] payload) {
    return new Message(
        relay.seconds(),
        number,
        way,
        id,
        flags,
        files.stream().map(FileKind::of).toList(),
        payload);
  }

  void show(Message message, String remark) {
    relay.show(message, remark);
  }

  /// Says something about the connection.
  void say(String text) {
    relay.say(number + " " + text);
  }
}
