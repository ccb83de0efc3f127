package braid.bench;

import braid.fabric.FabricPort;
import braid.fabric.PeerInfo;
import braid.fabric.SessionHandler;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Pump;
import braid.port.Worker;

/// Takes every frame and releases it; those that ask for it go back ([FabricSource#PING]).
final class FabricSink implements Pump {
  private final FabricPort port;
  private final Frame[] batch = new Frame[64];
  private final Frame[] back = new Frame[64];
  private boolean polls;

  private FabricSink(FabricPort port) {
    this.port = port;
  }

  /// Plugs one into each session.
  ///
  /// @param worker that runs them
  record Sinks(Worker worker) implements SessionHandler {
    @Override
    public void opened(FabricPort session, PeerInfo peer) {
      session.announce(LinkState.UP);
      worker.add(new FabricSink(session));
    }

    @Override
    public void closed(FabricPort session, PeerInfo peer, String reason) {}
  }

  @Override
  public int pump() {
    int got = port.receive(batch, batch.length);
    int returned = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = batch[i];
      if (frame.u16(12) == FabricSource.PING) {
        polls = frame.u8(FabricSource.POLL_AT) == 1;
        back[returned++] = frame;
      } else {
        frame.release();
      }
    }
    if (returned > 0) {
      port.send(back, returned);
    }
    port.flush();
    return polls ? 1 : got;
  }

  @Override
  public boolean arm() {
    return port.arm();
  }

  @Override
  public long deadline() {
    return port.deadline();
  }
}
