package braid.directory;

import braid.pki.Revocations;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What a node knows of its cluster's membership, kept as `NODE.roster` (JSON) beside its log.
///
/// It is not in the log, because a node has to be removable without a majority.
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
    return RosterFile.read(folder, node).map(RosterFile::roster);
  }
}
