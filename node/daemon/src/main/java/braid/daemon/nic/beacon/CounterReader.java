package braid.daemon.nic.beacon;

import braid.kernel.link.InterfaceCounter;
import braid.kernel.net.Link;
import braid.port.thread.Threads;
import java.util.concurrent.locks.LockSupport;

/// Reads an interface's counters for the worker, on a thread of its own.
///
/// Each read runs the NIC's driver, which may read dozens of registers (igb, e1000e) or wait for a
/// DMA transfer (r8169). So each interface has a thread, and a slow one delays no other.
///
/// **Thread**: the worker, once it has been made. No method waits or allocates.
final class CounterReader implements AutoCloseable {
  private final InterfaceCounter rxBytes;
  private final InterfaceCounter rxPackets;
  private final InterfaceCounter txBytes;
  private final Runnable done;
  private final Thread thread;
  private volatile boolean asked;
  private volatile boolean closed;

  // Published by the write that clears `asked`.
  private long receivedBytes;
  private long receivedFrames;
  private long sentBytes;

  /// Starts the thread.
  ///
  /// @param done called on that thread after each reading
  CounterReader(Link link, Runnable done) {
    this.rxBytes = InterfaceCounter.open(link, "rx_bytes");
    this.rxPackets = InterfaceCounter.open(link, "rx_packets");
    this.txBytes = InterfaceCounter.open(link, "tx_bytes");
    this.done = done;
    this.thread = Threads.daemon("braid-counters", this::serve);
    thread.start();
  }

  /// Whether sysfs shows the interface. Otherwise the counters stay 0.
  boolean available() {
    return rxBytes.available();
  }

  /// Begins a reading.
  void begin() {
    asked = true;
    LockSupport.unpark(thread);
  }

  /// Whether the last reading is complete, and its values may be used.
  boolean complete() {
    return !asked;
  }

  long receivedBytes() {
    return receivedBytes;
  }

  long receivedFrames() {
    return receivedFrames;
  }

  long sentBytes() {
    return sentBytes;
  }

  private void serve() {
    try (rxBytes;
        rxPackets;
        txBytes) {
      while (!closed) {
        if (asked) {
          read();
          asked = false;
          done.run();
        }
        LockSupport.park(this);
      }
    }
  }

  private void read() {
    long before = receivedBytes;
    receivedBytes = rxBytes.read();
    if (receivedBytes != before) {
      receivedFrames = rxPackets.read();
    }
    sentBytes = txBytes.read();
  }

  /// Lets the thread end, which closes the files.
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
