package braid.pki;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The certificates of removed nodes.
///
/// This is no CRL: that would need the CA's key, which no node has, and serial numbers, which
/// nobody knows of a node that is dead. It names a node and a time instead, so it also covers
/// certificates that were renewed, and none that is issued later.
///
/// @param cutoffs by node: its certificates whose validity begins at or before this are revoked
public record Revocations(Map<String, Instant> cutoffs) {
  /// No certificate is revoked.
  public static final Revocations NONE = new Revocations(Map.of());

  /// Ends the handshake with a peer whose certificate is revoked.
  public static final class RevokedException extends CertificateException {
    private static final long serialVersionUID = 1;

    RevokedException() {
      super("the node was removed from the cluster");
    }
  }

  /// Copies the map.
  public Revocations {
    cutoffs = Collections.unmodifiableMap(new TreeMap<>(cutoffs));
  }

  /// Revokes all certificates that were issued for a node until now.
  ///
  /// @param newest start of the validity of the newest one that is known; [Instant#MIN] for none.
  ///     It counts where another CA or a wrong clock dates certificates differently
  public static Revocations of(String node, Instant now, Instant newest) {
    Instant issuedNow = now.minus(Validity.CLOCK_DIFFERENCE).truncatedTo(ChronoUnit.SECONDS);
    return new Revocations(Map.of(node, later(issuedNow, newest)));
  }

  /// What either revokes. The order does not matter, so nodes agree without a vote.
  public Revocations and(Revocations other) {
    Map<String, Instant> both = new TreeMap<>(cutoffs);
    other.cutoffs.forEach((node, cutoff) -> both.merge(node, cutoff, Revocations::later));
    return new Revocations(both);
  }

  /// The nodes that were removed after `before`.
  public Set<String> since(Revocations before) {
    Set<String> nodes = new TreeSet<>(cutoffs.keySet());
    nodes.removeIf(node -> Objects.equals(cutoffs.get(node), before.cutoffs.get(node)));
    return nodes;
  }

  /// The certificate is revoked, under any of its names.
  public boolean covers(X509Certificate certificate) {
    Instant from = certificate.getNotBefore().toInstant();
    return SubjectNames.all(certificate).stream()
        .anyMatch(name -> !from.isAfter(cutoffs.getOrDefault(name, Instant.MIN)));
  }

  /// `usual`, begun late enough for a new certificate of this node not to be revoked.
  public Validity clear(String node, Validity usual) {
    Instant first = cutoffs.getOrDefault(node, Instant.MIN).plusSeconds(1);
    return new Validity(later(usual.from(), first), usual.until());
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
