package braid.port.wrap;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;

/// Wraps a port and passes every call on; a subclass overrides what it changes.
///
/// **Thread**: a [Port]'s.
public class ThroughPort implements Port {
  private Port inner;

  public ThroughPort(Port inner) {
    this.inner = inner;
  }

  /// The port inside.
  public final Port inner() {
    return inner;
  }

  /// Goes on with another port inside; a command on the worker.
  public final void inner(Port next) {
    inner = next;
  }

  @Override
  public int receive(Frame[] into, int max) {
    return inner.receive(into, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    inner.send(frames, count);
  }

  @Override
  public String name() {
    return inner.name();
  }

  @Override
  public int room() {
    return inner.room();
  }

  @Override
  public int byteRoom() {
    return inner.byteRoom();
  }

  @Override
  public void flush() {
    inner.flush();
  }

  @Override
  public LinkState link() {
    return inner.link();
  }

  @Override
  public boolean arm() {
    return inner.arm();
  }

  @Override
  public long deadline() {
    return inner.deadline();
  }

  @Override
  public int recall(Frame[] into, int max) {
    return inner.recall(into, max);
  }

  @Override
  public int pending() {
    return inner.pending();
  }

  @Override
  public int sinceOldestPending() {
    return Math.max(pending(), inner.sinceOldestPending());
  }

  @Override
  public boolean blocked() {
    return inner.blocked();
  }

  @Override
  public PortCounters counters() {
    return inner.counters();
  }
}
