package braid.kernel.link;

import braid.kernel.jextract.Sys;
import braid.kernel.net.PacketSocket;
import braid.kernel.sys.Linux;
import braid.port.Frame;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Sends on a packet socket with one system call for each frame, so that the caller learns what the
/// interface's queue has done with it.
///
/// **Thread**: one at a time. No method blocks or allocates.
public final class ProbeOutput {
  private final PacketSocket socket;
  private final MemorySegment result = Arena.ofAuto().allocate(ValueLayout.JAVA_INT);

  /// Sends on `socket`, which stays the caller's.
  public ProbeOutput(PacketSocket socket) {
    this.socket = socket;
  }

  /// Sends a frame that has a plain header and no pieces. It stays the caller's.
  ///
  /// @return false if there was no room for it. Any other failure looks like a loss on the wire
  public boolean send(Frame frame) {
    // The socket's header is shorter. The end of a plain one serves, because it has no flag set.
    int header = socket.writtenHeaderBytes();
    long written = Linux.write(socket.fd(), frame.head() - header, header + frame.headLength());
    return written != -Sys.ENOBUFS() && written != -Sys.EAGAIN();
  }

  /// The kernel's memory for the socket's frames that the NIC has not sent yet, in bytes.
  public long queued() {
    int failure = Linux.ioctl(socket.fd(), Sys.SIOCOUTQ(), result.address());
    return failure < 0 ? 0 : result.get(ValueLayout.JAVA_INT, 0);
  }
}
