package braid.daemon.diagnosis.drill;

import braid.daemon.datapath.CheckPort;
import braid.daemon.runtime.NodeThreads;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.monitor.ArpProbe;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Asks through one member of a bond, whether or not the bond uses it. It has an address of its own
/// for that member, so no address moves in the LAN.
final class StandbyProbe implements GatewayProbe {
  private final NodeThreads threads;
  private final CheckPort member;
  private final FramePool pool;
  private final long mac;
  private final int target;
  private final Semaphore replies = new Semaphore(0);

  /// @param member no other check may use it meanwhile
  /// @param pool   the worker's
  StandbyProbe(NodeThreads threads, CheckPort member, FramePool pool, long mac, int target) {
    this.threads = threads;
    this.member = member;
    this.pool = pool;
    this.mac = mac;
    this.target = target;
    threads.run(() -> member.listen(mac, this::heard));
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
    Frame frame = pool.take();
    if (frame != null) {
      ArpProbe.request(frame, mac, ArpProbe.linkLocalSender(mac), 0, target);
      member.offer(frame);
      member.flush();
    }
  }

  private void heard(Frame frame) {
    if (GatewayProbe.isReply(frame, target, mac)) {
      replies.release();
    }
  }

  /// The member goes on hiding late replies from its bond.
  @Override
  public void close() {
    threads.worker().submit(() -> member.listen(mac, _ -> {}));
  }
}
