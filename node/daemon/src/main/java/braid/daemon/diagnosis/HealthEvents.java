package braid.daemon.diagnosis;

import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.control.health.Condition;
import braid.control.health.Health;

/// Publishes what comes and goes of a node's conditions.
public record HealthEvents(EventHub events) implements Health.Listener {
  @Override
  public void raised(Condition now) {
    events.publish(
        new NodeEvent.ConditionRaised(
            now.kind(), now.subject(), now.level(), now.text(), now.remedy()));
  }

  @Override
  public void cleared(Condition before) {
    events.publish(
        new NodeEvent.ConditionCleared(
            before.kind(), before.subject(), before.level(), before.text()));
  }
}
