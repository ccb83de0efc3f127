package braid.daemon.diagnosis.drill;

import braid.daemon.bond.BondUnit;
import braid.daemon.config.MacAddresses;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.port.Cable;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.vswitch.SwitchPortConfig;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Asks as a guest does: from a port of a bond's switch, with a link-local address. The methods of
/// [Pump] are the worker's.
final class BondProbe implements GatewayProbe, Pump {
  private final NodeThreads threads;
  private final SwitchUsers users;
  private final String end;
  private final long mac;
  private final int target;
  private final Port port;
  private final ControlFrames frames = ControlFrames.of(16);
  private final Frame[] batch = new Frame[Cable.BATCH];
  private final Semaphore replies = new Semaphore(0);

  /// @param node this node's name
  BondProbe(NodeThreads threads, String node, BondUnit bond, int target) {
    this.threads = threads;
    this.users = bond.switchUsers();
    this.end = "(drill)@" + bond.spec().name();
    this.mac = MacAddresses.of(node + end);
    this.target = target;
    this.port = threads.call(() -> users.plug(end, SwitchPortConfig.guest(mac), _ -> {}));
    threads.run(() -> threads.worker().add(this));
  }

  @Override
  public int target() {
    return target;
  }

  @Override
  public boolean answered(Duration patience) {
    threads.run(this::ask);
    return GatewayProbe.await(replies, patience);
  }

  private void ask() {
    replies.drainPermits();
    Frame frame = frames.pool().take();
    if (frame != null) {
      ArpProbe.request(frame, mac, ArpProbe.linkLocalSender(mac), 0, target);
      batch[0] = frame;
      port.send(batch, 1);
    }
  }

  @Override
  public int pump() {
    int got = port.receive(batch, batch.length);
    for (int i = 0; i < got; i++) {
      if (GatewayProbe.isReply(batch[i], target, mac)) {
        replies.release();
      }
      batch[i].release();
    }
    return got;
  }

  @Override
  public boolean arm() {
    return port.arm();
  }

  @Override
  public long deadline() {
    return port.deadline();
  }

  @Override
  public void close() {
    threads
        .worker()
        .submit(() -> {
          threads.worker().remove(this);
          users.unplug(end);
        });
    threads.later(() -> frames.retire(threads));
  }
}
