package braid.fabric;

import braid.port.Pump;
import java.util.ArrayList;
import java.util.List;

/// All connections of a fabric whose bytes the worker carries. The worker's.
final class WorkerWires implements Pump {
  private static final CloseReason CLOSED =
      new CloseReason(FabricEvent.Kind.LOST, "the fabric was closed");

  private final List<WorkerWire> wires = new ArrayList<>();
  private final List<WorkerSide> others;
  private boolean closed;

  /// @param others workers that get the connections of further [SessionQueues]
  WorkerWires(List<WorkerSide> others) {
    this.others = others;
  }

  /// From now on the worker moves its bytes.
  void add(WorkerWire wire) {
    if (closed) {
      wire.end(CLOSED);
      return;
    }
    wire.begin();
    wires.add(wire);
  }

  int size() {
    return wires.size();
  }

  @Override
  public int pump() {
    int moved = 0;
    for (int i = wires.size() - 1; i >= 0; i--) {
      WorkerWire wire = wires.get(i);
      if (wire.turn()) {
        moved++;
      }
      if (wire.ended()) {
        wires.remove(i);
      } else if (!others.isEmpty() && wire instanceof SocketWire socket) {
        int worker = socket.queue() % (others.size() + 1);
        if (worker > 0) {
          wires.remove(i);
          socket.moveTo(others.get(worker - 1));
        }
      }
    }
    return moved;
  }

  @Override
  public boolean arm() {
    boolean more = false;
    for (int i = 0; i < wires.size(); i++) {
      more |= wires.get(i).arm();
    }
    return more;
  }

  @Override
  public long deadline() {
    long at = Long.MAX_VALUE;
    for (int i = 0; i < wires.size(); i++) {
      at = Math.min(at, wires.get(i).deadline());
    }
    return at;
  }

  /// Ends all at once.
  void close() {
    closed = true;
    wires.forEach(wire -> wire.end(CLOSED));
    wires.clear();
  }
}
