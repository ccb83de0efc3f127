package braid.directory.transport;

import braid.directory.table.BoundedMaps;
import braid.port.Clock;
import braid.port.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;

/// Carries messages through a third node when two nodes have no path to each other, as in a
/// triangle whose host has one cable left.
///
/// A sender without a path tries a few of its neighbours. A node that receives a relayed message
/// answers through the same neighbour, for as long as such messages keep coming. Nothing is relayed
/// twice, and messages may be lost, repeated or reordered: JGroups copes with that.
///
/// | bytes | what |
/// |---|---|
/// | `ff fe`, or `ff fd` | to be forwarded, or forwarded; neither is a version of JGroups |
/// | u8 4 or 16, address, u16 port | identity of the receiver, or of the original sender |
/// | the rest | the message |
///
/// **Thread**: any.
final class MessageRelay {
  private static final short FORWARD = (short) 0xfffe;
  private static final short FORWARDED = (short) 0xfffd;
  private static final int TRIED_MAX = 3;

  /// Messages that wait for the connection to their receiver; further ones are dropped.
  private static final int WAITING_MAX = 256;

  /// Two heartbeats, and less than the silence after which a node is suspected.
  private static final Duration ROUTE_LIFETIME = Duration.ofMillis(1200);

  /// The transport, in which nodes are known by their identities.
  interface Neighbours {
    /// The nodes that can relay, and whose connections work.
    List<Address> all();

    /// Sends on the connection to a neighbour; may block, and loses the message on an error.
    void send(Address neighbour, byte[] message);

    /// Gives JGroups a message as if it came from `sender`.
    void deliver(Address sender, byte[] message, int offset);
  }

  private final Neighbours neighbours;

  /// The neighbour through which each node was last heard.
  private final Map<Address, Address> routes =
      BoundedMaps.expiring(AddressBook.NODES_MAX, Clock.SYSTEM, _ -> ROUTE_LIFETIME);

  private final Semaphore waiting = new Semaphore(WAITING_MAX);

  MessageRelay(Neighbours neighbours) {
    this.neighbours = neighbours;
  }

  /// The nodes whose messages have lately come through a neighbour.
  Set<Address> relayed() {
    return routes.keySet();
  }

  /// Sends through the neighbour that brings the messages of `node`.
  ///
  /// @return false when there is none
  boolean sendByRoute(Address node, byte[] data, int offset, int length) {
    Address via = routes.get(node);
    if (via == null || !neighbours.all().contains(via)) {
      return false;
    }
    neighbours.send(via, wrap(FORWARD, node, data, offset, length));
    return true;
  }

  /// Sends through some neighbours, which may not reach `node` either.
  ///
  /// @return false when there are none
  boolean sendByAny(Address node, byte[] data, int offset, int length) {
    List<Address> others = new ArrayList<>(neighbours.all());
    others.remove(node);
    Collections.shuffle(others);
    byte[] message = wrap(FORWARD, node, data, offset, length);
    others.stream().limit(TRIED_MAX).forEach(via -> sendLater(via, message));
    return !others.isEmpty();
  }

  /// Forwards or delivers a message of a neighbour.
  ///
  /// @return false when it is not a relay's
  /// @throws IOException when it is malformed
  boolean receive(Address neighbour, byte[] message) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(message);
    short kind = message.length > Short.BYTES ? in.getShort() : 0;
    if (kind != FORWARD && kind != FORWARDED) {
      return false;
    }
    int bytes = in.get() & 0xff;
    int at = in.position();
    int offset = at + bytes + Short.BYTES;
    if (offset > message.length) {
      throw new IOException("a relayed message of " + message.length + " bytes");
    }
    Address node =
        new IpAddress(
            InetAddress.getByAddress(Arrays.copyOfRange(message, at, at + bytes)),
            in.getChar(at + bytes));
    if (kind == FORWARDED) {
      routes.put(node, neighbour);
      neighbours.deliver(node, message, offset);
    } else if (neighbours.all().contains(node)) {
      sendLater(node, wrap(FORWARDED, neighbour, message, offset, message.length - offset));
    }
    return true;
  }

  /// A receiver that hangs must not hold up the caller's other messages.
  private void sendLater(Address neighbour, byte[] message) {
    if (waiting.tryAcquire()) {
      Threads.task(
          "braid-directory-relay",
          () -> {
            try {
              neighbours.send(neighbour, message);
            } finally {
              waiting.release();
            }
          });
    }
  }

  private static byte[] wrap(short kind, Address node, byte[] data, int offset, int length) {
    IpAddress identity = (IpAddress) node;
    byte[] address = identity.getIpAddress().getAddress();
    return ByteBuffer.allocate(Short.BYTES + 1 + address.length + Short.BYTES + length)
        .putShort(kind)
        .put((byte) address.length)
        .put(address)
        .putChar((char) identity.getPort())
        .put(data, offset, length)
        .array();
  }
}
