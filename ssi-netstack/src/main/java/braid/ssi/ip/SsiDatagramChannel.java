package braid.ssi.ip;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DatagramChannelConfig;
import io.netty.channel.socket.DatagramPacket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Netty's datagram channel on an [IpHost], for the group [SsiEventLoop]. It reads and writes what
/// `NioDatagramChannel` does, but joins no multicast group.
///
/// A write fails, and leaves the channel open, if its datagram exceeds the MTU, has no route, or has
/// found no room in the port for a second. While the channel does not read, it keeps `SO_RCVBUF`
/// bytes of datagrams. It is closed with its host.
@SuppressWarnings("exports") // a program that uses this class requires Netty itself
public final class SsiDatagramChannel extends AbstractChannel implements WithoutGroups {
  private static final ChannelMetadata METADATA = new ChannelMetadata(true);
  private static final long BLOCKED_NANOS = 1_000_000_000;

  /// What a waiting datagram counts beyond its bytes, so that empty ones are bounded too.
  private static final int OVERHEAD_BYTES = 256;

  private final Queue<DatagramPacket> unread = new ArrayDeque<>();
  private final Ip peer = new Ip();
  private final SsiChannelConfig config;
  private volatile Udp.@Nullable Socket socket;
  private volatile @Nullable InetSocketAddress connected;
  private volatile boolean open = true;
  private volatile boolean reading;
  private long unreadBytes;
  private boolean hasRead;
  private boolean blocked;
  private long blockedAt = Long.MAX_VALUE;
  private int written;

  /// Makes a channel that is neither registered nor bound.
  public SsiDatagramChannel() {
    super(null);
    config = new SsiChannelConfig(this, () -> reading = false);
  }

  static UnsupportedOperationException noGroups() {
    return new UnsupportedOperationException("the IP host has no multicast groups. Use a TAP");
  }

  private SsiEventLoop loop() {
    return (SsiEventLoop) eventLoop();
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return loop instanceof SsiEventLoop;
  }

  @Override
  protected void doRegister(ChannelPromise promise) {
    loop().channels.add(this);
    promise.setSuccess();
  }

  @Override
  protected void doDeregister() {
    loop().channels.remove(this);
    // Its socket belongs to this loop's host and worker, so it cannot move to another.
    if (isActive()) {
      closeNow();
    }
  }

  @Override
  protected void doBind(SocketAddress local) throws SocketException {
    if (socket != null) {
      throw new SocketException("the channel is bound already");
    }
    socket = loop().host.udp.bind(resolved(local), new Events());
  }

  private static InetSocketAddress resolved(SocketAddress address) {
    InetSocketAddress inet = (InetSocketAddress) address;
    if (inet.isUnresolved()) {
      throw new UnresolvedAddressException();
    }
    return inet;
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new Operations();
  }

  private final class Operations extends AbstractUnsafe {
    /// Unlike `flush`, it leaves out the writes that the program has not flushed.
    void flushAgain() {
      flush0();
    }

    @Override
    public void connect(SocketAddress to, @Nullable SocketAddress local, ChannelPromise promise) {
      if (!promise.setUncancellable() || !ensureOpen(promise)) {
        return;
      }
      boolean wasActive = isActive();
      try {
        connectTo(resolved(to), local);
      } catch (IOException | RuntimeException e) {
        promise.tryFailure(e);
        closeNow();
        return;
      }
      promise.trySuccess();
      if (!wasActive && isActive()) {
        pipeline().fireChannelActive();
      }
    }
  }

  private void connectTo(InetSocketAddress to, @Nullable SocketAddress local) throws IOException {
    if (local != null || socket == null) {
      doBind(local == null ? new InetSocketAddress(0) : local);
    }
    Udp.Socket bound = Objects.requireNonNull(socket);
    loop().host.udp.source(bound, peer.set(to.getAddress()), to.getPort(), config.isBroadcast());
    bound.peer.set(peer);
    bound.peerPort = to.getPort();
    connected = to;
  }

  @Override
  protected void doDisconnect() {
    Udp.Socket bound = socket;
    if (bound != null) {
      bound.peerPort = 0;
    }
    connected = null;
  }

  void closeNow() {
    unsafe().close(voidPromise());
  }

  @Override
  protected void doClose() {
    open = false;
    Udp.Socket bound = socket;
    if (bound != null) {
      loop().host.udp.unbind(bound);
    }
    unread.forEach(DatagramPacket::release);
    unread.clear();
  }

  private final class Events implements Udp.Receiver {
    @Override
    public void datagram(IpPacket packet, int fromPort, int offset, int bytes) {
      boolean waits = !reading || !unread.isEmpty();
      if (waits && unreadBytes >= config.getReceiveBufferSize()) {
        loop().host.out.counters.socketFull.add(1);
        return;
      }
      byte[] scratch = loop().scratch;
      packet.frame.read(offset, scratch, 0, bytes);
      ByteBuf content = alloc().buffer(bytes).writeBytes(scratch, 0, bytes);
      var sender = new InetSocketAddress(packet.source.toInet(), fromPort);
      DatagramPacket datagram = new DatagramPacket(content, localAddress(), sender);
      if (waits) {
        unread.add(datagram);
        unreadBytes += bytes + OVERHEAD_BYTES;
      } else {
        deliver(datagram);
      }
    }

    @Override
    public void batchEnded() {
      endReading();
    }

    @Override
    public void refused() {
      pipeline().fireExceptionCaught(new PortUnreachableException(connected + " has no socket"));
    }

    @Override
    public void hostClosed() {
      if (eventLoop().inEventLoop()) {
        closeNow();
      } else {
        loop().runForEndedWorker(SsiDatagramChannel.this::closeNow);
      }
    }
  }

  private void deliver(DatagramPacket datagram) {
    reading = config.isAutoRead();
    hasRead = true;
    pipeline().fireChannelRead(datagram);
  }

  private void endReading() {
    if (hasRead) {
      hasRead = false;
      pipeline().fireChannelReadComplete();
    }
  }

  @Override
  protected void doBeginRead() {
    reading = true;
    if (!unread.isEmpty()) {
      eventLoop().execute(this::readWaiting);
    }
  }

  private void readWaiting() {
    while (reading && !unread.isEmpty()) {
      DatagramPacket datagram = unread.remove();
      unreadBytes -= datagram.content().readableBytes() + OVERHEAD_BYTES;
      deliver(datagram);
    }
    endReading();
  }

  @Override
  protected Object filterOutboundMessage(Object message) {
    Object content = message instanceof AddressedEnvelope<?, ?> it ? it.content() : message;
    if (content instanceof ByteBuf) {
      return message;
    }
    throw new UnsupportedOperationException(
        "cannot write a " + content.getClass().getName() + ". Write a DatagramPacket or a ByteBuf");
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer buffer) {
    for (Object message = buffer.current(); message != null; message = buffer.current()) {
      try {
        if (!send(message)) {
          waitForRoom();
          return;
        }
        blockedAt = Long.MAX_VALUE;
        written++;
        buffer.remove();
      } catch (IOException | RuntimeException e) {
        buffer.remove(e);
      }
    }
    blockedAt = Long.MAX_VALUE;
  }

  private void waitForRoom() throws SocketException {
    long now = loop().worker.clock().nanos();
    blockedAt = Math.min(blockedAt, now);
    if (now - blockedAt >= BLOCKED_NANOS) {
      loop().host.out.counters.noRoom.add(1);
      throw new SocketException("the port has had no room for a second. See the stack's problems");
    }
    if (!blocked) {
      blocked = true;
      loop().blocked.add(this);
    }
  }

  /// Goes on with the flushed writes, and returns how many have found room.
  int writeAgain() {
    blocked = false;
    written = 0;
    ((Operations) unsafe()).flushAgain();
    return written;
  }

  private boolean send(Object message) throws SocketException {
    SocketAddress to = connected;
    Object content = message;
    if (message instanceof AddressedEnvelope<?, ?> envelope) {
      to = envelope.recipient() == null ? to : envelope.recipient();
      content = envelope.content();
    }
    if (to == null) {
      throw new NotYetConnectedException();
    }
    InetSocketAddress recipient = resolved(to);
    ByteBuf data = (ByteBuf) content;
    Udp udp = loop().host.udp;
    Udp.Socket bound = Objects.requireNonNull(socket);
    int port = recipient.getPort();
    Ip from = udp.source(bound, peer.set(recipient.getAddress()), port, config.isBroadcast());
    int bytes = data.readableBytes();
    udp.checkLength(peer, bytes);
    byte[] scratch = loop().scratch;
    data.getBytes(data.readerIndex(), scratch, 0, bytes);
    return udp.send(from, bound.port, peer, port, scratch, bytes, config.getTrafficClass());
  }

  @Override
  protected @Nullable SocketAddress localAddress0() {
    Udp.Socket bound = socket;
    return bound == null ? null : new InetSocketAddress(bound.address.toInet(), bound.port);
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return connected;
  }

  @Override
  public InetSocketAddress localAddress() {
    return (InetSocketAddress) super.localAddress();
  }

  @Override
  public @Nullable InetSocketAddress remoteAddress() {
    return connected;
  }

  @Override
  public DatagramChannelConfig config() {
    return config;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open && socket != null;
  }

  @Override
  public boolean isConnected() {
    return connected != null;
  }
}
