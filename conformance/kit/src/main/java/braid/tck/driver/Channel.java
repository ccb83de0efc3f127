package braid.tck.driver;

import braid.kernel.socket.UnixSocket;
import braid.tck.wire.FrontEnd;
import braid.tck.wire.MessageSocket;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The back-end's own requests: it misses a translation, or its configuration has changed.
///
/// A miss is answered with one page, read and write. One thread, the driver's.
public final class Channel implements AutoCloseable {
  private static final int IOTLB = 1;
  private static final int MISS = 1;
  private static final int UPDATE = 2;
  private static final int PATIENCE_MILLIS = 1000;
  private static final long PAGE = 4096;
  private static final int READ_WRITE = 3;

  private final Session driver;

  /// Addresses of the pages whose translations were sent; at most those of [DriverMemory].
  private final Set<Long> answered = new HashSet<>();

  private @Nullable MessageSocket socket;
  private int misses;
  private int requests;

  Channel(Session driver) {
    this.driver = driver;
  }

  void open(FrontEnd link) {
    List<UnixSocket> pair = UnixSocket.pair();
    driver.must(Request.SET_BACKEND_REQ_FD, new byte[0], pair.getLast().fd());
    pair.getLast().close();
    socket = new MessageSocket(pair.getFirst(), PATIENCE_MILLIS);
    socket.quick();
  }

  /// Answers what has come.
  void serve() {
    MessageSocket open = socket;
    WireMessage message = open == null ? null : open.next();
    while (open != null && message != null) {
      message.closeFds();
      requests++;
      if (message.request() == IOTLB) {
        miss(message.data());
      }
      if ((message.flags() & Request.NEED_REPLY) != 0) {
        int flags = Request.VERSION | Request.REPLY;
        open.send(message.request(), flags, new PayloadBytes().u64(0).done(), List.of());
      }
      message = open.next();
    }
  }

  /// 0 iova u64 | 8 size u64 | 16 user address u64 | 24 permissions u8 | 25 type u8.
  private void miss(ByteBuffer data) {
    long offset = driver.memory().offset(data.getLong(0) & -PAGE);
    if (data.get(25) != MISS || offset < 0) {
      return;
    }
    misses++;
    answered.add(data.getLong(0) & -PAGE);
    byte[] update =
        new PayloadBytes()
            .u64(data.getLong(0) & -PAGE)
            .u64(PAGE)
            .u64(driver.memory().user(offset))
            .u64(READ_WRITE | UPDATE << 8)
            .done();
    // Its answer comes when it comes: whoever waits for another one goes past it.
    driver.link().send(Request.IOTLB_MSG, update);
  }

  /// Requests of any kind that were served.
  public int requests() {
    return requests;
  }

  /// Translations that the device asked for.
  public int misses() {
    return misses;
  }

  /// Whether the device has asked for the page of this I/O virtual address, since
  /// [#forgetAnswers].
  public boolean answered(long address) {
    return answered.contains(address & -PAGE);
  }

  /// Discards the requests that have come and are not answered, as QEMU does while a device is
  /// stopped, and begins anew to note which pages the device asks for.
  public void forgetAnswers() {
    MessageSocket open = socket;
    if (open != null) {
      for (WireMessage message = open.next(); message != null; message = open.next()) {
        message.closeFds();
      }
    }
    answered.clear();
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.close();
    }
  }
}
