package braid.daemon.nic.beacon;

import braid.kernel.link.InterfaceCounter;
import braid.kernel.link.ProbeOutput;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.port.Frame;
import braid.port.PortCounters;
import braid.ssi.beacon.HostInterface;

/// The send queue and the counters of a Linux interface.
///
/// **Thread**: the worker, once it has been made.
final class KernelInterface implements HostInterface, AutoCloseable {
  private final ProbeOutput output;
  private final InterfaceCounter receivedBytes;
  private final InterfaceCounter receivedFrames;
  private final InterfaceCounter sentBytes;

  /// The traffic that the kernel's counters leave out.
  private final PortCounters uncounted;

  /// @param socket on `link`; it stays the caller's
  /// @param nic    the counters of the NIC that leads to `link`
  KernelInterface(Link link, PacketSocket socket, PortCounters nic) {
    this.output = new ProbeOutput(socket);
    this.receivedBytes = InterfaceCounter.open(link, "rx_bytes");
    this.receivedFrames = InterfaceCounter.open(link, "rx_packets");
    this.sentBytes = InterfaceCounter.open(link, "tx_bytes");
    // A bridge's own device does not count what the bridge forwards.
    boolean complete = receivedBytes.available() && !link.kind().equals("bridge");
    this.uncounted = complete ? new PortCounters() : nic;
  }

  @Override
  public boolean send(Frame frame) {
    return output.send(frame);
  }

  @Override
  public long queued() {
    return output.queued();
  }

  @Override
  public long receivedBytes() {
    return receivedBytes.read() + uncounted.rxBytes.get();
  }

  @Override
  public long receivedFrames() {
    return receivedFrames.read() + uncounted.rxFrames.get();
  }

  @Override
  public long sentBytes() {
    return sentBytes.read() + uncounted.txBytes.get();
  }

  @Override
  public void close() {
    receivedBytes.close();
    receivedFrames.close();
    sentBytes.close();
  }
}
