package braid.daemon.warmup;

import braid.guest.DmaMemory;
import braid.host.session.VhostUserSession;
import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.UnixSocket;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.IotlbEntry;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserHeader;
import braid.virtio.vhostuser.VhostUserReply;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The front-end of a [GuestRehearsal] that does what QEMU does and our driver does not: split
/// rings, memory added region by region, and addresses that the device has to ask for (IOTLB). One
/// frame goes there and back.
///
/// A running guest stands still while QEMU sets its device up with a node that is back, and with it
/// the guest's other NICs.
///
/// **Thread**: the rehearsal's control thread.
final class QemuRehearsal implements AutoCloseable {
  private static final long FEATURES =
      Features.of(
          Feature.VERSION_1,
          Feature.PROTOCOL_FEATURES,
          Feature.ACCESS_PLATFORM,
          Feature.MRG_RXBUF,
          Feature.EVENT_IDX);

  /// As QEMU, which keeps the configuration space to itself.
  private static final long PROTOCOL =
      VhostUserSession.PROTOCOL & ~ProtocolFeature.of(ProtocolFeature.CONFIG);

  private static final int RECEIVE = 0;
  private static final int TRANSMIT = 1;
  private static final int QUEUE = 4;
  private static final int PAGE = 4096;
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final DmaMemory memory;
  private final UnixSocket socket;
  private final List<UnixSocket> requests = UnixSocket.pair();
  private final EventFd kick = EventFd.create();
  private final EventFd call = EventFd.create();
  private final EventFd unheard = EventFd.create();
  private final Arena arena = Arena.ofConfined();

  private QemuRehearsal(UnixSocket socket, DmaMemory memory) {
    this.socket = socket;
    this.memory = memory;
  }

  /// One session with the device at `path`, whose network must return `frame`.
  ///
  /// @param memory shared; four pages of it are taken
  /// @throws IllegalStateException when the device refuses something, or the frame does not return
  static void run(Path path, DmaMemory memory, byte[] frame) {
    try (QemuRehearsal session = new QemuRehearsal(UnixSocket.connect(path), memory)) {
      session.greet();
      session.carry(frame);
    } catch (ProtocolException e) {
      throw new IllegalStateException("rehearsal: " + e.getMessage(), e);
    }
  }

  private void greet() throws ProtocolException {
    socket.timeouts(PATIENCE, PATIENCE);
    requests.getFirst().timeouts(PATIENCE, PATIENCE);
    VhostUserReply _ = ask(new FrontendMessage.GetProtocolFeatures());
    tell(new FrontendMessage.SetProtocolFeatures(PROTOCOL));
    VhostUserReply _ = ask(new FrontendMessage.GetQueueNum());
    VhostUserReply _ = ask(new FrontendMessage.GetMaxMemSlots());
    tell(new FrontendMessage.SetBackendReqFd(), requests.getLast().fd());
    VhostUserReply _ = ask(new FrontendMessage.GetFeatures());
    tell(new FrontendMessage.SetFeatures(FEATURES));
    MemorySegment all = memory.memory();
    MemoryRegion region = new MemoryRegion(0, all.byteSize(), all.address(), 0);
    tell(new FrontendMessage.AddMemReg(region), memory.file());
  }

  private void carry(byte[] frame) throws ProtocolException {
    DriverQueue receive = queue(RECEIVE, unheard, call);
    DriverQueue transmit = queue(TRANSMIT, kick, unheard);
    MemorySegment in = memory.take(PAGE, PAGE);
    MemorySegment out = memory.take(PAGE, PAGE);
    MemorySegment.copy(frame, 0, out, ValueLayout.JAVA_BYTE, NetHeader.BYTES, frame.length);
    translate(in);
    int _ = receive.addWritable(iova(in), PAGE, 0);
    receive.publish();
    boolean _ = receive.arm();
    tell(new FrontendMessage.SetStatus(DeviceStatus.DRIVER_OK.bits()));

    long[] pieces = {iova(out), iova(out) + NetHeader.BYTES};
    int _ = transmit.add(pieces, new int[] {NetHeader.BYTES, frame.length}, pieces.length, 0, 0);
    transmit.publish();
    kick.signal();
    // Its request for the frame's page, or an earlier one for a ring's.
    ByteBuffer _ = read(requests.getFirst(), VhostUserHeader.BYTES);
    translate(out);
    if (!call.await((int) PATIENCE.toMillis()) || receive.poll() != DriverQueue.TAKEN) {
      throw new IllegalStateException("rehearsal: the frame of a split ring did not come back");
    }
  }

  private DriverQueue queue(int index, EventFd kicked, EventFd called) throws ProtocolException {
    MemorySegment page = memory.take(PAGE, PAGE);
    RingAreas ring = RingFormat.SPLIT.ring(QUEUE, page);
    DriverQueue queue = RingFormat.SPLIT.driver(ring, FEATURES, null);
    tell(new FrontendMessage.SetVringErr(index, true), unheard.fd());
    tell(new FrontendMessage.SetVringEnable(index, true));
    tell(new FrontendMessage.SetVringNum(index, QUEUE));
    tell(new FrontendMessage.SetVringBase(index, 0));
    tell(
        new FrontendMessage.SetVringAddr(
            index,
            0,
            iova(ring.descriptorArea()),
            iova(ring.deviceArea()),
            iova(ring.driverArea()),
            0));
    tell(new FrontendMessage.SetVringKick(index, true), kicked.fd());
    tell(new FrontendMessage.SetVringCall(index, true), called.fd());
    translate(page);
    return queue;
  }

  private long iova(MemorySegment part) {
    return part.address() + memory.iovaDelta();
  }

  private void translate(MemorySegment page) throws ProtocolException {
    int both = IotlbEntry.READ | IotlbEntry.WRITE;
    tell(
        new FrontendMessage.IotlbMsg(
            new IotlbEntry(iova(page), PAGE, page.address(), both, IotlbEntry.Type.UPDATE)));
  }

  private void tell(FrontendMessage message, Fd... fds) throws ProtocolException {
    if (!ask(message, fds).equals(VhostUserReply.ack(true))) {
      throw new IllegalStateException("rehearsal: the device refuses " + message);
    }
  }

  private VhostUserReply ask(FrontendMessage message, Fd... fds) throws ProtocolException {
    byte[] bytes = VhostUserCodec.encode(message, true);
    socket.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes), List.of(fds));
    VhostUserHeader header = VhostUserHeader.parse(read(socket, VhostUserHeader.BYTES));
    return VhostUserCodec.reply(message.request(), header, read(socket, header.size()));
  }

  private ByteBuffer read(UnixSocket from, int bytes) {
    MemorySegment into = arena.allocate(bytes);
    if (from.receiveFully(into, new ArrayList<>()) < bytes) {
      throw new IllegalStateException("rehearsal: the device hung up, or does not answer");
    }
    return ByteBuffer.wrap(into.toArray(ValueLayout.JAVA_BYTE));
  }

  @Override
  public void close() {
    socket.close();
    requests.forEach(UnixSocket::close);
    List.of(kick, call, unheard).forEach(EventFd::close);
    arena.close();
  }
}
