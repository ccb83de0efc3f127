package braid.pki;

import braid.port.text.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The remedy for a node's certificate that expires or does not fit. It looks at the file system,
/// so it may run on any thread except a worker.
final class Renewal {
  /// Where `braid cluster init` puts the CA on a host with the package.
  private static final Path PACKAGED_AUTHORITY = Path.of("/etc/braid/ca");

  private Renewal() {}

  /// One sentence without a full stop, whose command is complete for this host.
  ///
  /// @param authorities those that the node trusts, of which a new certificate must outlive none
  static String advice(
      TlsFiles files, String node, List<X509Certificate> authorities, Instant now) {
    long days =
        authorities.stream()
            .mapToLong(one -> Duration.between(now, one.getNotAfter().toInstant()).toDays() - 1)
            .filter(left -> left > 0)
            .min()
            .orElse(0);
    if (days == 0) {
      return "The CA expires too; /usr/share/doc/braid/cluster.md says how to change it";
    }
    Path certificate = files.certificate().toAbsolutePath().normalize();
    Path key = files.key().toAbsolutePath().normalize();
    Path folder = Objects.requireNonNull(certificate.getParent());
    Optional<Path> authority =
        Stream.of(
                folder.resolve(PemFiles.AUTHORITY), files.ca().toAbsolutePath().resolveSibling(""))
            .filter(each -> Files.exists(PemFiles.key(each, PemFiles.AUTHORITY)))
            .findFirst();
    boolean usualNames =
        certificate.equals(PemFiles.certificate(folder, node))
            && key.equals(PemFiles.key(folder, node));
    boolean inPlace = usualNames && authority.isPresent();
    String command =
        "braid certs issue --ca %s --node %s --out %s --force"
            .formatted(
                ShellWord.of(authority.orElse(PACKAGED_AUTHORITY)),
                ShellWord.of(node),
                ShellWord.of(inPlace ? folder : node));
    String lead =
        authority
            .filter(ca -> isUntrusted(ca, authorities))
            .map(ca ->
                "This node does not trust the CA in "
                    + ca
                    + ", so put the present one there and run")
            .orElse("Run");
    String run =
        lead + " '" + command + (days < Certificates.NODE_DAYS ? " --days " + days : "") + "'";
    return inPlace
        ? run
        : "%s%s, and copy %s/%3$s.* over %s here"
            .formatted(
                run,
                authority.isPresent() ? "" : " on the CA's host",
                node,
                usualNames ? "those in " + folder : certificate + " and " + key);
  }

  /// A former CA may have stayed in its folder. The node's user often cannot read that folder.
  private static boolean isUntrusted(Path folder, List<X509Certificate> authorities) {
    try {
      X509Certificate ca =
          PemFiles.readCertificates(PemFiles.certificate(folder, PemFiles.AUTHORITY)).getFirst();
      return authorities.stream().noneMatch(one -> one.getPublicKey().equals(ca.getPublicKey()));
    } catch (PkiException _) {
      return false;
    }
  }
}
