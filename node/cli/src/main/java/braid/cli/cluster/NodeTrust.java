package braid.cli.cluster;

import braid.pki.PemFiles;
import braid.pki.PkiException;
import braid.pki.TlsFiles;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/// Checks that the cluster accepts the certificates of the CA that `braid cluster token` signs
/// with. The evidence is that this host's node trusts that CA and has a certificate of it.
///
/// @param node   the files of this host's node
/// @param folder of the signing CA
record NodeTrust(TlsFiles node, Path folder) {
  /// Reads the CAs that a new node must trust: the signing one first, then the others that this
  /// node trusts. While the CA is being changed, some nodes have certificates of each.
  ///
  /// @throws PkiException when the cluster may refuse a certificate of `signer`
  List<X509Certificate> authorities(X509Certificate signer) {
    List<X509Certificate> trusted = PemFiles.readCertificates(node.ca());
    if (trusted.stream().noneMatch(ca -> ca.getPublicKey().equals(signer.getPublicKey()))) {
      throw new PkiException(
          folder.toString(),
          "the cluster does not trust this CA, which is not in " + node.ca(),
          "Give 'braid cluster token' the folder of the present CA with --ca");
    }
    try {
      PemFiles.readCertificates(node.certificate()).getLast().verify(signer.getPublicKey());
    } catch (GeneralSecurityException _) {
      throw new PkiException(
          folder.toString(),
          "this CA did not issue " + node.certificate() + ", so other nodes may not trust it",
          "Finish the change of the CA first, or give 'braid cluster token' the other CA with --ca");
    }
    return Stream.concat(Stream.of(signer), trusted.stream()).distinct().toList();
  }
}
