package braid.directory.transport;

import braid.directory.transport.AddressBook.Entry;
import braid.port.Clock;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A connection whose handshake is over, in the form of the unconnected socket that JGroups
/// expects. It records when it was last read and written.
///
/// **Thread**: any.
final class PathSocket extends Socket {
  private final Socket plain;
  private final Socket secure;
  private final @Nullable IOException failure;
  private final long madeAt = Clock.SYSTEM.nanos();

  /// A keepalive is being written.
  final AtomicBoolean writing = new AtomicBoolean();

  /// The other node as it last described itself; null for one that knows only one path.
  volatile @Nullable Entry peer;

  /// The other node's process; null like [#peer].
  volatile @Nullable ProcessInfo process;

  /// This node as the other one knows it.
  volatile @Nullable Entry told;

  volatile long readAt = madeAt;
  volatile long writtenAt = madeAt;

  /// When another attempt to replace it may begin.
  volatile long retryAt = madeAt;

  private PathSocket(Socket plain, Socket secure, @Nullable IOException failure)
      throws SocketException {
    super((SocketImpl) null);
    this.plain = plain;
    this.secure = secure;
    this.failure = failure;
  }

  /// @param secure TLS on top of `plain`
  static PathSocket of(Socket plain, Socket secure) throws SocketException {
    plain.setKeepAlive(true);
    plain.setTcpNoDelay(true);
    // Bytes for a dead path must not keep the socket alive.
    plain.setSoLinger(true, 0);
    return new PathSocket(plain, secure, null);
  }

  /// One whose streams throw `failure`, which JGroups then reports like any failed handshake.
  static PathSocket failed(Socket plain, IOException failure) throws SocketException {
    return new PathSocket(plain, plain, failure);
  }

  /// The process of a [#peer].
  ProcessInfo process() {
    return Objects.requireNonNull(process);
  }

  long madeAt() {
    return madeAt;
  }

  private Socket usable() throws IOException {
    if (failure != null) {
      throw failure;
    }
    return secure;
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(usable().getInputStream()) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        readAt = Clock.SYSTEM.nanos();
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(usable().getOutputStream()) {
      @Override
      public void write(byte[] from, int offset, int length) throws IOException {
        out.write(from, offset, length);
        writtenAt = Clock.SYSTEM.nanos();
      }
    };
  }

  /// Closes below TLS, which would wait for a writer that a dead path blocks.
  @Override
  public void close() {
    try {
      plain.close();
    } catch (IOException _) {
      // The descriptor is released all the same.
    }
  }

  @Override
  public boolean isClosed() {
    return plain.isClosed();
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public void bind(SocketAddress ignored) {}

  @Override
  public void connect(SocketAddress ignored, int timeout) {}

  @Override
  public void setKeepAlive(boolean ignored) {}

  @Override
  public void setTcpNoDelay(boolean ignored) {}

  @Override
  public void setSoTimeout(int millis) throws SocketException {
    secure.setSoTimeout(millis);
  }

  @Override
  public int getSoTimeout() throws SocketException {
    return secure.getSoTimeout();
  }

  @Override
  public InetAddress getInetAddress() {
    return plain.getInetAddress();
  }

  @Override
  public int getPort() {
    return plain.getPort();
  }

  @Override
  public InetAddress getLocalAddress() {
    return plain.getLocalAddress();
  }

  @Override
  public int getLocalPort() {
    return plain.getLocalPort();
  }

  @Override
  public SocketAddress getLocalSocketAddress() {
    return plain.getLocalSocketAddress();
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}
