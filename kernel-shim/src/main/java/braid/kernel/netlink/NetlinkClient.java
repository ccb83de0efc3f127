package braid.kernel.netlink;

import braid.kernel.LinuxException;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.nlmsgerr;
import braid.kernel.jextract.nlmsghdr;
import java.lang.foreign.MemorySegment;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Sends requests on a netlink socket and collects their answers.
///
/// **Thread**: any; one request at a time. **Errors**: [LinuxException] when the kernel refuses.
public final class NetlinkClient implements AutoCloseable {
  /// The superclass of the exported `Netlink`. Through [NetlinkClient#of], every package of this
  /// module can send requests on the socket of a `Netlink`, which needs no public method for that.
  public abstract static class Owner {
    private final NetlinkClient client;

    /// The subclass must close `client`.
    protected Owner(NetlinkClient client) {
      this.client = client;
    }
  }

  /// An answer in several datagrams has fewer than that.
  private static final int DATAGRAMS_MAX = 100_000;

  private static final int ANSWER_MILLISECONDS_MAX = 10_000;
  private static final int DUMPS_MAX = 20;

  private final NetlinkSocket socket;
  private int sequence;

  /// Takes over a socket that listens to no multicast group.
  public NetlinkClient(NetlinkSocket socket) {
    this.socket = socket;
  }

  /// The client of `owner`, which remains responsible for closing it.
  public static NetlinkClient of(Owner owner) {
    return owner.client;
  }

  /// Lets the kernel filter a dump by the attributes of its request.
  public void checkStrictly() {
    socket.checkStrictly();
  }

  /// Collects a dump, and repeats it if a change interrupted it. On a host that never stops
  /// changing the last one counts.
  public <C> C list(
      NetlinkMessage message, String tried, Supplier<C> empty, BiConsumer<C, MemorySegment> add) {
    for (int attempt = 1; ; attempt++) {
      C found = empty.get();
      Answer answer = request(message, tried, (_, body) -> add.accept(found, body));
      if (!answer.interrupted || attempt == DUMPS_MAX) {
        return found;
      }
    }
  }

  /// Gives `each` the bodies of an answer, and stops at the end of the datagram that exceeds
  /// `most`. After such a stop this socket takes no other dump.
  ///
  /// @return whether the answer was complete
  public boolean read(
      NetlinkMessage message, String tried, int most, Consumer<MemorySegment> each) {
    return request(message, tried, most, (_, body) -> each.accept(body)).complete;
  }

  /// Asks for a change, and returns when it is made.
  ///
  /// @throws LinuxException when the kernel refuses
  public void request(NetlinkMessage message, String tried) {
    request(message, tried, (_, _) -> {});
  }

  private Answer request(NetlinkMessage message, String tried, NetlinkSocket.Receiver things) {
    return request(message, tried, Integer.MAX_VALUE, things);
  }

  private synchronized Answer request(
      NetlinkMessage message, String tried, int most, NetlinkSocket.Receiver things) {
    int mine = ++sequence;
    socket.send(message.finish(mine), tried);
    Answer answer = new Answer(mine, tried, things);
    for (int i = 0; i < DATAGRAMS_MAX && !answer.complete && answer.count <= most; i++) {
      if (!Poll.readable(socket.fd(), ANSWER_MILLISECONDS_MAX)) {
        throw new LinuxException("recv", Sys.ETIMEDOUT(), tried);
      }
      socket.receive(answer);
    }
    if (answer.error != 0) {
      throw new LinuxException(
          "rtnetlink", answer.error, answer.words.isEmpty() ? tried : tried + answer.words);
    }
    return answer;
  }

  /// Collects messages until the acknowledgement or the end of the list.
  private static final class Answer implements NetlinkSocket.Receiver {
    private final int sequence;
    private final String tried;
    private final NetlinkSocket.Receiver things;
    private boolean complete;
    private boolean interrupted;
    private int count;
    private int error;
    private String words = "";

    Answer(int sequence, String tried, NetlinkSocket.Receiver things) {
      this.sequence = sequence;
      this.tried = tried;
      this.things = things;
    }

    @Override
    public void message(MemorySegment header, MemorySegment body) {
      if (nlmsghdr.nlmsg_seq(header) != sequence) {
        return;
      }
      interrupted |= NetlinkMessage.interrupted(header);
      int type = nlmsghdr.nlmsg_type(header) & 0xffff;
      if (type == Sys.NLMSG_DONE()) {
        complete = true;
      } else if (type == Sys.NLMSG_ERROR()) {
        complete = true;
        error = -nlmsgerr.error(body);
        if ((nlmsghdr.nlmsg_flags(header) & Sys.NLM_F_ACK_TLVS()) != 0) {
          String said =
              NetlinkMessage.string(
                  NetlinkMessage.find(body.asSlice(nlmsgerr.sizeof()), Sys.NLMSGERR_ATTR_MSG()));
          words = said.isEmpty() ? "" : " (kernel: " + said + ")";
        }
      } else {
        count++;
        things.message(header, body);
      }
    }

    @Override
    public String toString() {
      return tried;
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
