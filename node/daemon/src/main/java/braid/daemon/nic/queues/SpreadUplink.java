package braid.daemon.nic.queues;

import braid.daemon.runtime.NodeThreads;
import braid.nic.UplinkPort;
import braid.port.LinkState;
import braid.port.PortCounters;
import braid.port.flow.MultiQueuePort;
import java.util.List;

/// The queues of an interface as one port of the first worker. The other workers' queues end in
/// [#giveBack].
final class SpreadUplink extends MultiQueuePort implements UplinkPort {
  private final NodeThreads threads;
  private final UplinkPort first;
  private final List<WorkerQueue> others;
  private boolean givenBack;

  SpreadUplink(NodeThreads threads, UplinkPort first, List<WorkerQueue> others) {
    super(first, new PortCounters());
    this.threads = threads;
    this.first = first;
    this.others = others;
    counters().include(first.counters());
    for (WorkerQueue queue : others) {
      counters().include(queue.port().counters());
      counters().include(queue.channel().counters());
      add(others.indexOf(queue) + 1, queue.channel());
    }
    spread(_ -> true);
  }

  @Override
  public void begin() {
    for (WorkerQueue queue : others) {
      threads.worker().add(queue.channel().returns());
      queue.begin();
    }
  }

  @Override
  public void setLink(LinkState state) {
    first.setLink(state);
    others.forEach(queue -> queue.worker().worker().submit(() -> queue.port().setLink(state)));
  }

  @Override
  public boolean gone() {
    return first.gone();
  }

  @Override
  public int outstanding() {
    return first.outstanding()
        + others.stream().mapToInt(queue -> queue.channel().outstanding()).sum();
  }

  @Override
  public void close() {
    for (WorkerQueue queue : others) {
      queue.channel().flush();
      remove(queue.channel());
    }
    first.close();
  }

  @Override
  public void giveBack() {
    if (givenBack) {
      return;
    }
    givenBack = true;
    for (WorkerQueue queue : others) {
      queue.close();
      threads.run(() -> {
        threads.worker().remove(queue.channel().returns());
        queue.channel().returns().pump();
      });
    }
  }
}
