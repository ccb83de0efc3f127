package braid.pki;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/// All that a host needs to join a cluster, as one word: where to ask, how to know that the right
/// host answers, and the secret that lets it in.
///
/// The word is URL-safe Base64 (RFC 4648, section 5) of
///
/// | bytes | |
/// |---|---|
/// | 1 | version: 1 |
/// | 16 | [#fingerprint] of the cluster's authority |
/// | 16 | secret |
/// | 2 | TCP port |
/// | 4 or 16 | IP address |
/// | 4 | start of the SHA-256 of all that is before |
///
/// @param at        where `braid cluster token` answers
/// @param authority the authority's [#fingerprint]
/// @param secret    32 hexadecimal digits
public record JoinToken(InetSocketAddress at, String authority, String secret) {
  private static final byte VERSION = 1;
  private static final int HALF = 16; // bytes: nobody finds 128 bits by trying
  private static final int CHECK = 4;
  private static final int SHORTEST = 1 + HALF + HALF + 2 + 4 + CHECK;
  private static final int LONGEST = SHORTEST + 12;
  private static final HexFormat HEX = HexFormat.of();

  /// A token with a new secret.
  ///
  /// @param at        where to ask: an IP address, not a name
  /// @param authority of the cluster
  /// @param random    source of the secret
  public static JoinToken make(
      InetSocketAddress at, X509Certificate authority, SecureRandom random) {
    byte[] secret = new byte[HALF];
    random.nextBytes(secret);
    return new JoinToken(at, fingerprint(authority), HEX.formatHex(secret));
  }

  /// The first half of a certificate's SHA-256, in hexadecimal. Nobody can make another
  /// certificate that has the same.
  public static String fingerprint(X509Certificate certificate) {
    try {
      return HEX.formatHex(sha256(certificate.getEncoded()), 0, HALF);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("a certificate that was read can be written", e);
    }
  }

  /// Reads a [#word].
  ///
  /// @throws PkiException when a part of it is missing or changed
  public static JoinToken parse(String word) {
    byte[] bytes = decoded(word);
    int end = bytes.length - CHECK;
    if (bytes.length < SHORTEST
        || bytes.length > LONGEST
        || !Arrays.equals(bytes, end, bytes.length, sha256(Arrays.copyOf(bytes, end)), 0, CHECK)) {
      throw torn();
    }
    if (bytes[0] != VERSION) {
      throw new PkiException(
          "the token",
          "is of another version of braid",
          "Run the same version on all hosts of the cluster");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, end - 1);
    String authority = hex(in, HALF);
    String secret = hex(in, HALF);
    int port = Short.toUnsignedInt(in.getShort());
    byte[] address = new byte[in.remaining()];
    in.get(address);
    try {
      return new JoinToken(
          new InetSocketAddress(InetAddress.getByAddress(address), port), authority, secret);
    } catch (UnknownHostException _) {
      throw torn(); // neither 4 nor 16 bytes
    }
  }

  private static String hex(ByteBuffer in, int count) {
    byte[] bytes = new byte[count];
    in.get(bytes);
    return HEX.formatHex(bytes);
  }

  private static byte[] decoded(String word) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(word);
      // The last letter has bits that mean nothing; all the same it has to be the right one.
      if (encoded(bytes).equals(word)) {
        return bytes;
      }
    } catch (IllegalArgumentException _) {
      // Said below.
    }
    throw torn();
  }

  private static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static PkiException torn() {
    return new PkiException(
        "the token",
        "a part of it is missing or changed",
        "Copy the whole line that 'braid cluster token' printed");
  }

  /// The token as it is pasted: letters, digits, '-' and '_', first a letter. Secret.
  public String word() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(VERSION);
    bytes.writeBytes(HEX.parseHex(authority));
    bytes.writeBytes(HEX.parseHex(secret));
    bytes.write(at.getPort() >> 8);
    bytes.write(at.getPort());
    bytes.writeBytes(at.getAddress().getAddress());
    bytes.write(sha256(bytes.toByteArray()), 0, CHECK);
    return encoded(bytes.toByteArray());
  }

  /// It is the same secret. Takes equally long for every other one.
  ///
  /// @param other any text
  public boolean opens(String other) {
    return MessageDigest.isEqual(
        sha256(secret.getBytes(java.nio.charset.StandardCharsets.UTF_8)),
        sha256(other.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /// Without the secret, which must not get into logs.
  @Override
  public String toString() {
    return "JoinToken[" + at + "]";
  }
}
