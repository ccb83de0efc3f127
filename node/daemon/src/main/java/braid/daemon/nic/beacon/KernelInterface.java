package braid.daemon.nic.beacon;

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
  private final CounterReader counters;

  /// The traffic that the kernel's counters leave out.
  private final PortCounters uncounted;

  /// @param socket on `link`; it stays the caller's
  /// @param nic    the counters of the NIC that leads to `link`
  /// @param wake   wakes the worker, from another thread
  KernelInterface(Link link, PacketSocket socket, PortCounters nic, Runnable wake) {
    this.output = new ProbeOutput(socket);
    this.counters = new CounterReader(link, wake);
    // A bridge's own device does not count what the bridge forwards.
    boolean complete = counters.available() && !link.kind().equals("bridge");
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
  public void readCounters() {
    counters.begin();
  }

  @Override
  public boolean countersRead() {
    return counters.complete();
  }

  @Override
  public long receivedBytes() {
    return counters.receivedBytes() + uncounted.rxBytes.get();
  }

  @Override
  public long receivedFrames() {
    return counters.receivedFrames() + uncounted.rxFrames.get();
  }

  @Override
  public long sentBytes() {
    return counters.sentBytes() + uncounted.txBytes.get();
  }

  @Override
  public void close() {
    counters.close();
  }
}
