package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.directory.generation.Generations;
import braid.pki.Revocations;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/// The content of `NODE.roster`. A stored file may have only the fields of the [Roster].
///
/// @param writer      the node that wrote it; an operator may have copied it from there
/// @param generation  of the log that the voters belong to
/// @param votersSince when the node saw the voters change, ms since 1970; 0 for never
record RosterFile(Roster roster, String writer, long generation, long votersSince) {
  /// As [Roster#read].
  static Optional<RosterFile> read(Path folder, String node) {
    Path file = file(folder, node);
    try {
      Map<?, ?> json = JsonFields.parse(Files.readAllBytes(file));
      Roster roster =
          new Roster(
              Set.copyOf(JsonFields.words(json, "configured")),
              Set.copyOf(JsonFields.words(json, "voters")),
              readAddresses(json, "addresses"),
              readRevocations(json));
      return Optional.of(
          json.containsKey("generation")
              ? new RosterFile(
                  roster,
                  JsonFields.get(json, "node", String.class),
                  Generations.checked(JsonFields.get(json, "generation", Long.class)),
                  JsonFields.get(json, "voters_since", Long.class))
              : new RosterFile(roster, node, 0, 0));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      throw new DirectoryException(
          Reason.UNUSABLE,
          file
              + " cannot be read: "
              + Failures.words(e)
              + ". It lists the voters and the removed nodes: check its owner, or replace it by the"
              + " same file of another node",
          e);
    }
  }

  /// Replaces the file, whole or not at all, and returns when it is on the disk.
  void write(Path folder) throws IOException {
    byte[] bytes =
        JsonFields.bytes(json -> {
          json.writeStringProperty("node", writer)
              .writeNumberProperty("generation", generation)
              .writeNumberProperty("voters_since", votersSince);
          writeNames(json, "configured", new TreeSet<>(roster.configured()));
          writeNames(json, "voters", roster.voters());
          writeAddresses(json, "addresses", roster.addresses());
          writeRevocations(json, roster.revocations());
        });
    FileReplacement replacement = new FileReplacement(file(folder, writer));
    Files.deleteIfExists(replacement.temporary());
    replacement.replace(bytes);
  }

  private static Path file(Path folder, String node) {
    return folder.resolve(node + ".roster");
  }

  private static Map<String, Endpoint> readAddresses(Map<?, ?> json, String field) {
    Map<String, Endpoint> addresses = new TreeMap<>();
    Map<?, ?> texts = JsonFields.get(json, field, Map.class);
    for (String name : names(texts)) {
      addresses.put(name, Endpoint.parse(JsonFields.get(texts, name, String.class)));
    }
    return addresses;
  }

  private static void writeAddresses(
      JsonGenerator json, String field, Map<String, Endpoint> addresses) {
    json.writeObjectPropertyStart(field);
    addresses.forEach((name, at) -> json.writeStringProperty(name, at.toString()));
    json.writeEndObject();
  }

  private static void writeNames(JsonGenerator json, String field, Set<String> names) {
    json.writeArrayPropertyStart(field);
    names.forEach(json::writeString);
    json.writeEndArray();
  }

  /// The field `removed`: names with their cutoffs in seconds since 1970.
  static void writeRevocations(JsonGenerator json, Revocations revocations) {
    json.writeObjectPropertyStart("removed");
    revocations
        .cutoffs()
        .forEach((name, at) -> json.writeNumberProperty(name, at.getEpochSecond()));
    json.writeEndObject();
  }

  /// @throws IllegalArgumentException when the field `removed` is malformed
  static Revocations readRevocations(Map<?, ?> json) {
    Map<?, ?> removed = JsonFields.get(json, "removed", Map.class);
    Map<String, Instant> cutoffs = new TreeMap<>();
    try {
      for (String name : names(removed)) {
        cutoffs.put(name, Instant.ofEpochSecond(JsonFields.get(removed, name, Long.class)));
      }
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("a time in 'removed' is out of range", e);
    }
    return new Revocations(cutoffs);
  }

  private static List<String> names(Map<?, ?> object) {
    return object.keySet().stream().map(String::valueOf).toList();
  }
}
