package braid.host.session;

import braid.host.SentLedger;
import braid.host.SpreadDevice;
import braid.host.memory.GuestMemory;
import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.FrontendMessage.SetInflightFd;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The guest's ledger ([SentLedger]) in memory that the front-end keeps for the next back-end
/// (vhost-user "Inflight I/O tracking"). Without such a front-end it is in a file of ours, which
/// may not be where the next back-end starts.
///
/// Only back-ends read the buffer. Its layout is the ledger's, not the one that the specification
/// suggests for devices that finish chains in any order.
///
/// **Thread**: the session's control thread.
final class InflightBuffer implements AutoCloseable {
  private final SpreadDevice device;
  private @Nullable MemFd made;
  private @Nullable Kept used;

  /// What the front-end has sent, and where it is mapped.
  private record Kept(SetInflightFd message, Fd file, Mapping mapping) {
    void close() {
      mapping.close();
      file.close();
    }
  }

  InflightBuffer(SpreadDevice device) {
    this.device = device;
  }

  /// GET_INFLIGHT_FD: makes an empty one.
  ///
  /// @return the file; stays owned by this
  Fd make() {
    closeMade();
    MemFd memory = MemFd.create("braid-inflight", GuestMemory.PAGE);
    made = memory;
    return memory.fd();
  }

  /// What goes with it.
  static VhostUserReply describe(int queues, int queueSize) {
    return new VhostUserReply.Inflight(GuestMemory.PAGE, 0, queues, queueSize);
  }

  /// SET_INFLIGHT_FD: rings that start from now on go on where it says, and note there where they
  /// are.
  ///
  /// @throws ProtocolException when it is not one that [#make] made, here or in another process
  void use(SetInflightFd buffer, List<Fd> files) throws ProtocolException {
    Fd file = files.getFirst();
    // A file that shrinks would take its pages from under the worker.
    boolean ours =
        file.cannotShrink()
            && file.size() == GuestMemory.PAGE
            && buffer.mmapSize() == GuestMemory.PAGE
            && buffer.mmapOffset() == 0;
    if (!ours) {
      throw new ProtocolException(
          "VHOST_USER_SET_INFLIGHT_FD", "not a buffer from GET_INFLIGHT_FD: " + file.target());
    }
    Mapping mapping = Mapping.shared(file, 0, GuestMemory.PAGE);
    device.borrow(SentLedger.within(mapping.segment()));
    Kept before = used;
    used = new Kept(buffer, files.removeFirst(), mapping);
    if (before != null) {
      before.close();
    }
  }

  /// Another back-end goes on with the session: it gets the buffer too.
  void tell(SessionReplay to) {
    if (used != null) {
      to.send(used.message, used.file);
    }
  }

  private void closeMade() {
    if (made != null) {
      made.close();
      made = null;
    }
  }

  /// The rings have stopped.
  @Override
  public void close() {
    closeMade();
    if (used != null) {
      device.borrow(null);
      used.close();
      used = null;
    }
  }
}
