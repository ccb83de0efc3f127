package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.GuestPlan;
import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The guests of the running node.
///
/// @param node answers an operation of the control protocol
public record NodeGuests(BiFunction<String, ObjectNode, JsonNode> node) {
  List<NodeView.Guest> all() {
    return node.apply("guests", Json.object())
        .valueStream()
        .map(each -> Json.read(NodeView.Guest.class, each))
        .toList();
  }

  GuestPlan plan(String name, Map<String, String> settings, String hostInterface) {
    if (node.apply("hello", Json.object())
        .path("operations")
        .valueStream()
        .noneMatch(each -> each.asString().equals("guest.plan"))) {
      throw new RefusedException(
          CONFLICT, "the running node is too old to attach a domain", "Upgrade it first.");
    }
    ObjectNode arguments = arguments(name, settings);
    return Json.read(
        GuestPlan.class,
        node.apply(
            "guest.plan",
            hostInterface.isEmpty() ? arguments : arguments.put("interface", hostInterface)));
  }

  /// Returns false if the guest exists with these settings.
  boolean add(String name, Map<String, String> settings) {
    return node.apply("guest.add", arguments(name, settings)).path("changed").booleanValue(true);
  }

  void remove(String name) {
    JsonNode _ = node.apply("guest.remove", Json.object().put("name", name));
  }

  private static ObjectNode arguments(String name, Map<String, String> settings) {
    return Json.object().put("name", name).set("settings", Json.of(settings));
  }
}
