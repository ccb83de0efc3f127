package braid.cli.libvirt;

import braid.control.Json;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The result of `attach` or `detach`.
///
/// @param guests     the node's names for the interfaces concerned
/// @param changed    the definition or the node was changed
/// @param difference a unified diff of the definition in a dry run; otherwise empty
/// @param notes      what was done and what comes next, in sentences
public record DomainReport(
    String domain, List<String> guests, boolean changed, String difference, List<String> notes) {
  /// For people.
  public String text() {
    return difference + String.join("\n", notes);
  }

  /// For programs.
  public JsonNode json() {
    return Json.object()
        .put("domain", domain)
        .put("changed", changed)
        .put("difference", difference)
        .set("guests", Json.of(guests))
        .set("notes", Json.of(notes));
  }
}
