package braid.cli;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import braid.control.EventHub;
import braid.control.Json;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.daemon.Node;
import braid.kernel.process.Supervisor;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class SupervisionTest {
  @Test
  void theWatchdogIsFedWithoutTheStatusUntilSomethingHappens() throws InterruptedException {
    Supervisor supervisor = mock();
    Node node = mock();
    when(node.status()).thenReturn(Json.read(NodeView.Status.class, Json.object()));
    when(node.ready()).thenReturn(true);
    EventHub hub = new EventHub(InstantSource.system());
    try (EventHub.Reader events = hub.subscribe(0);
        Supervision supervision = Supervision.of(supervisor, node)) {
      int periods = Supervision.STATUS_PERIODS + 1;
      for (int i = 0; i < periods; i++) {
        supervision.report(events);
      }
      verify(node, times(2)).status();
      verify(supervisor, times(periods)).alive();

      when(node.ready()).thenReturn(false);
      hub.publish(new NodeEvent.GuestAttached("vm1"));
      hub.close(); // This passes the event on.
      supervision.report(events);
      verify(node, times(3)).status();
      verify(supervisor, times(periods)).alive();
    }
  }
}
