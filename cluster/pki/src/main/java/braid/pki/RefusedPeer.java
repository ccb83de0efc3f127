package braid.pki;

/// A peer whose certificate was refused.
///
/// @param name   common name in that certificate, which is not proven
/// @param host   its host, empty when that is not known
/// @param reason what is wrong with its certificate and, as a second sentence, the remedy
public record RefusedPeer(String name, String host, String reason) {
  /// In one line.
  @Override
  public String toString() {
    return "node '"
        + name
        + "'"
        + (host.isEmpty() ? "" : " at " + host)
        + " is kept out: "
        + reason;
  }
}
