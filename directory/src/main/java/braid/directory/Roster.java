package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.pki.Revocations;
import braid.port.Failures;
import braid.port.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/// What a node knows of its cluster's membership, kept as `NODE.roster` (JSON) beside its log.
///
/// It is not in the log, because snapshots of older nodes would drop it, and because a node has to
/// be removable without a majority.
///
/// @param configured  the voters that the configuration named at the last start
/// @param voters      the present voters, sorted
/// @param addresses   of the voters' directories, as far as known
/// @param revocations the certificates of removed nodes
public record Roster(
    Set<String> configured,
    Set<String> voters,
    Map<String, Endpoint> addresses,
    Revocations revocations) {
  /// Most names of removed nodes.
  static final int REMOVED_MAX = 16_384;

  /// Copies the collections.
  public Roster {
    configured = Set.copyOf(configured);
    voters = Collections.unmodifiableSet(new TreeSet<>(voters));
    addresses = Map.copyOf(addresses);
  }

  /// Reads a node's roster, whether the node runs or not.
  ///
  /// @param folder of its log
  /// @return empty if this version has never run as that node
  /// @throws DirectoryException `UNUSABLE` when it cannot be read
  public static Optional<Roster> read(Path folder, String node) {
    Path file = file(folder, node);
    try {
      Map<?, ?> json = JsonFields.parse(Files.readAllBytes(file));
      Map<String, Endpoint> addresses = new TreeMap<>();
      Map<?, ?> texts = JsonFields.get(json, "addresses", Map.class);
      for (String name : names(texts)) {
        addresses.put(name, Endpoint.parse(JsonFields.get(texts, name, String.class)));
      }
      return Optional.of(
          new Roster(
              Set.copyOf(JsonFields.words(json, "configured")),
              Set.copyOf(JsonFields.words(json, "voters")),
              addresses,
              readRevocations(json)));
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
  void write(Path folder, String node) throws IOException {
    byte[] bytes =
        JsonFields.bytes(
            json -> {
              writeNames(json, "configured", new TreeSet<>(configured));
              writeNames(json, "voters", voters);
              json.writeObjectPropertyStart("addresses");
              addresses.forEach((name, at) -> json.writeStringProperty(name, at.toString()));
              json.writeEndObject();
              writeRevocations(json, revocations);
            });
    FileReplacement replacement = new FileReplacement(file(folder, node));
    Files.deleteIfExists(replacement.temporary());
    replacement.replace(bytes);
  }

  private static Path file(Path folder, String node) {
    return folder.resolve(node + ".roster");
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
