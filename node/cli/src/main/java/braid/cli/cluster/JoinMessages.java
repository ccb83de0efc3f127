package braid.cli.cluster;

import braid.daemon.config.HostPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What a joining host and `braid cluster token` say to each other, over TLS:
///
/// | | |
/// |---|---|
/// | greeting → | version, time |
/// | ← [Request] | secret, name, request for a certificate |
/// | [Answer] → | the certificate and the cluster's settings, or why not |
/// | ← a byte | all is written |
///
/// Everything that is read has a limit.
final class JoinMessages {
  /// The two hosts do not speak the same version.
  static final class OtherVersion extends IOException {
    private static final long serialVersionUID = 1L;

    OtherVersion() {
      super("another version");
    }
  }

  private static final int VERSION = 0x42524A01; // "BRJ", 1
  private static final int BYTES_MAX = 8 << 10; // many times a certificate of ours
  private static final int MEMBERS_MAX = 9;
  private static final int WRITTEN = 1;

  private JoinMessages() {}

  /// A host wants to join.
  ///
  /// @param secret  of the token
  /// @param node    its name; unchecked
  /// @param request for a certificate, DER; unchecked
  @SuppressWarnings("ArrayRecordComponent")
  record Request(String secret, String node, byte[] request) {}

  /// The answer to a [Request].
  sealed interface Answer {}

  /// It may.
  ///
  /// @param certificate of the new node
  /// @param authorities that it is to trust; the first has signed it
  /// @param cluster     the cluster's name
  /// @param members     of its directory
  record Welcome(
      X509Certificate certificate,
      List<X509Certificate> authorities,
      String cluster,
      Map<String, HostPort> members)
      implements Answer {}

  /// It may not.
  ///
  /// @param why a line for the operator, with the remedy
  record Refusal(String why) implements Answer {}

  static void greet(DataOutputStream out, Instant now) throws IOException {
    out.writeInt(VERSION);
    out.writeLong(now.getEpochSecond());
    out.flush();
  }

  /// The time on the other host.
  static Instant greeted(DataInputStream in) throws IOException {
    if (in.readInt() != VERSION) {
      throw new OtherVersion();
    }
    return Instant.ofEpochSecond(in.readLong());
  }

  static void ask(DataOutputStream out, Request request) throws IOException {
    out.writeUTF(request.secret);
    out.writeUTF(request.node);
    write(out, request.request);
    out.flush();
  }

  static Request asked(DataInputStream in) throws IOException {
    return new Request(in.readUTF(), in.readUTF(), bytes(in));
  }

  static void answer(DataOutputStream out, Answer answer) throws IOException {
    switch (answer) {
      case Refusal(String why) -> {
        out.writeBoolean(false);
        out.writeUTF(why);
      }
      case Welcome welcome -> {
        out.writeBoolean(true);
        write(out, List.of(welcome.certificate));
        write(out, welcome.authorities);
        out.writeUTF(welcome.cluster);
        out.writeByte(welcome.members.size());
        for (Map.Entry<String, HostPort> member : welcome.members.entrySet()) {
          out.writeUTF(member.getKey());
          out.writeUTF(member.getValue().host());
          out.writeShort(member.getValue().port());
        }
      }
    }
    out.flush();
  }

  static Answer answered(DataInputStream in) throws IOException {
    if (!in.readBoolean()) {
      return new Refusal(in.readUTF().replaceAll("\\p{Cntrl}", "?"));
    }
    X509Certificate certificate = certificates(in).getFirst();
    List<X509Certificate> authorities = certificates(in);
    String cluster = in.readUTF();
    Map<String, HostPort> members = new LinkedHashMap<>();
    int count = in.readUnsignedByte();
    if (count > MEMBERS_MAX) {
      throw new IOException(count + " members");
    }
    for (int i = 0; i < count; i++) {
      members.put(in.readUTF(), new HostPort(in.readUTF(), in.readUnsignedShort()));
    }
    return new Welcome(certificate, authorities, cluster, members);
  }

  static void confirm(DataOutputStream out) throws IOException {
    out.writeByte(WRITTEN);
    out.flush();
  }

  static boolean confirmed(DataInputStream in) throws IOException {
    return in.readByte() == WRITTEN;
  }

  /// Writes one field with as many as fit.
  private static void write(DataOutputStream out, List<X509Certificate> certificates)
      throws IOException {
    ByteArrayOutputStream field = new ByteArrayOutputStream();
    try {
      for (X509Certificate certificate : certificates) {
        byte[] encoded = certificate.getEncoded();
        if (field.size() == 0 || field.size() + encoded.length <= BYTES_MAX) {
          field.write(encoded);
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    write(out, field.toByteArray());
  }

  /// Reads a field with at least one.
  private static List<X509Certificate> certificates(DataInputStream in) throws IOException {
    ByteArrayInputStream field = new ByteArrayInputStream(bytes(in));
    List<X509Certificate> all = new ArrayList<>();
    try {
      do {
        all.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(field));
      } while (field.available() > 0);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    return all;
  }

  private static void write(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    int count = in.readUnsignedShort();
    if (count > BYTES_MAX) {
      throw new IOException(count + " bytes are too many");
    }
    byte[] bytes = new byte[count];
    in.readFully(bytes);
    return bytes;
  }
}
