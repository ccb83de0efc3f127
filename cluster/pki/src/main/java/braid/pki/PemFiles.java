package braid.pki;

import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import braid.port.text.ShellWord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Certificates and keys as PEM files (RFC 7468), which OpenSSL, Netty and most tools read.
///
/// In a folder, the authority is `ca.pem` and `ca.key`, a node is `NODE.pem` and `NODE.key`. Keys
/// are PKCS #8, readable by their owner only; a file is complete or does not exist.
public final class PemFiles {
  /// File name of an authority, without its ending.
  public static final String AUTHORITY = "ca";

  /// The second one is OpenSSL's old label (RFC 7468, section 5.1).
  private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE");

  private static final String CERTIFICATE = ".pem";
  private static final String KEY = ".key";
  private static final int LINE = 64; // RFC 7468, section 2
  private static final int SIZE_MAX = 1 << 20; // many times the largest bundle of a system

  /// OpenSSL may write a certificate's description before it.
  private static final int START_BYTES = 16 << 10;

  private static final Pattern BEGIN = Pattern.compile("(?m)^-----BEGIN [A-Z0-9 ]+-----");

  private PemFiles() {}

  /// Where the certificate called `name` is in `folder`.
  public static Path certificate(Path folder, String name) {
    return folder.resolve(name + CERTIFICATE);
  }

  /// Where the key of `name` is in `folder`.
  public static Path key(Path folder, String name) {
    return folder.resolve(name + KEY);
  }

  /// Writes `name.pem` and `name.key`; makes the folder.
  ///
  /// @param folder   where to
  /// @param name     [#AUTHORITY], or the node's name
  /// @param identity what to write
  /// @param replace  false: an existing file is an error, and nothing is written
  public static void write(Path folder, String name, Identity identity, boolean replace) {
    Path certificate = certificate(folder, name);
    Path key = key(folder, name);
    if (!replace) {
      refuseExisting(certificate);
      refuseExisting(key);
    }
    try {
      Files.createDirectories(folder);
      // Both are on the disk before either counts, so that a failure leaves no new key with an old
      // certificate.
      String keyText = pem("PRIVATE KEY", identity.key().getEncoded());
      try (FileReplacement newKey = draft(key, keyText, "rw-------", replace);
          FileReplacement newCertificate =
              draft(certificate, pem(identity.certificate()), "rw-r--r--", replace)) {
        commit(newKey, replace);
        commit(newCertificate, replace);
      }
    } catch (IOException e) {
      throw unwritable(folder, e);
    }
  }

  /// Writes one certificate.
  ///
  /// @param file        where to
  /// @param certificate what
  /// @param replace     false: an existing file is an error
  public static void write(Path file, X509Certificate certificate, boolean replace) {
    writeCertificates(file, List.of(certificate), replace);
  }

  /// Writes several certificates into one file, in their order.
  ///
  /// @param replace false: an existing file is an error
  public static void writeCertificates(
      Path file, List<X509Certificate> certificates, boolean replace) {
    try {
      StringBuilder text = new StringBuilder();
      for (X509Certificate certificate : certificates) {
        text.append(pem(certificate));
      }
      try (FileReplacement next = draft(file, text.toString(), "rw-r--r--", replace)) {
        commit(next, replace);
      }
    } catch (IOException e) {
      throw unwritable(file, e);
    }
  }

  /// Reads `name.pem` and `name.key` of a folder.
  public static Identity read(Path folder, String name) {
    return new Identity(
        readCertificates(certificate(folder, name)).getFirst(), readKey(key(folder, name)));
  }

  /// All certificates of a file, in its order; at least one.
  public static List<X509Certificate> readCertificates(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory reader = CertificateFactory.getInstance("X.509");
      for (PemBlock block : PemBlock.all(text(file))) {
        if (CERTIFICATES.contains(block.label())) {
          found.add(
              (X509Certificate)
                  reader.generateCertificate(new ByteArrayInputStream(block.bytes())));
        }
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw damaged(file, "certificate", e);
    }
    if (found.isEmpty()) {
      throw new PkiException(
          file.toString(), "holds no certificate", "Give a PEM file (-----BEGIN CERTIFICATE-----)");
    }
    return found;
  }

  /// The private key of a file: PKCS #8, or OpenSSL's own form (`EC PRIVATE KEY`).
  ///
  /// A key that every user of the machine can read is refused, because it is no longer secret.
  public static PrivateKey readKey(Path file) {
    String text = text(file);
    try {
      refuseReadableByAll(file);
      for (PemBlock block : PemBlock.all(text)) {
        PrivateKey key =
            switch (block.label()) {
              case "PRIVATE KEY" -> key(block.bytes());
              case "ENCRYPTED PRIVATE KEY" -> throw encrypted(file);
              case "EC PRIVATE KEY", "RSA PRIVATE KEY" -> OpenSslKey.read(file, text);
              default -> null; // curve parameters, certificates beside the key
            };
        if (key != null) {
          return key;
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw e instanceof PkiException known ? known : damaged(file, "key", e);
    }
    throw new PkiException(
        file.toString(), "holds no private key", "Give a PEM file (-----BEGIN PRIVATE KEY-----)");
  }

  /// The JDK needs the kind of the key first, which only the key itself contains.
  private static PrivateKey key(byte[] pkcs8) throws GeneralSecurityException {
    for (String algorithm : List.of("EC", "RSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (InvalidKeySpecException _) {
        // Another kind.
      }
    }
    return KeyFactory.getInstance("EdDSA").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  static PkiException encrypted(Path file) {
    return new PkiException(
        file.toString(),
        "the key is encrypted, and a node cannot ask for a passphrase",
        "Decrypt it: openssl pkey -in " + ShellWord.of(file) + " -out plain.key");
  }

  private static String text(Path file) {
    try {
      if (Files.size(file) > SIZE_MAX) {
        throw new PkiException(
            file.toString(), "is longer than " + SIZE_MAX + " bytes", "Give a PEM file");
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException _) {
      throw new PkiException(
          file.toString(),
          "no such file",
          "Correct the path, or make the file as 'braid certs --help' shows");
    } catch (java.nio.file.AccessDeniedException _) {
      throw new PkiException(
          file.toString(), "may not be read", "Let the user that runs Braid read it");
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static void refuseReadableByAll(Path file) throws IOException {
    // The file store is asked last, because the JDK does not find it in a chroot.
    if (Files.getFileAttributeView(file, PosixFileAttributeView.class) != null
        && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)
        && Files.getFileStore(file).supportsFileAttributeView("posix")) {
      throw new PkiException(
          file.toString(),
          "everybody on this machine can read this key",
          "chmod 600 " + ShellWord.of(file));
    }
  }

  /// Refuses to use a key or a certificate as the output file of something else.
  ///
  /// @throws PkiException if `output` is a PEM file
  public static void refuseAsOutput(Path output) {
    if (!Files.isRegularFile(output)) {
      return;
    }
    String start;
    try (InputStream in = Files.newInputStream(output)) {
      start = new String(in.readNBytes(START_BYTES), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return; // writing it will say what is wrong
    }
    // A capture may have such text in a frame.
    if (start.indexOf(0) < 0 && BEGIN.matcher(start).find()) {
      throw new PkiException(
          output.toString(), "holds a key or a certificate", "Name another file for the output");
    }
  }

  private static void refuseExisting(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw exists(file);
    }
  }

  private static PkiException exists(Path file) {
    return new PkiException(
        file.toString(), "exists", "Choose another folder, or give --force to replace it");
  }

  private static PkiException unreadable(Path file, IOException cause) {
    PkiException failure =
        new PkiException(
            file.toString(),
            "cannot be read: " + Failures.words(cause),
            "Correct the path: it names a PEM file");
    failure.initCause(cause);
    return failure;
  }

  private static PkiException damaged(Path file, String what, Exception cause) {
    PkiException failure =
        new PkiException(
            file.toString(),
            "the " + what + " in it cannot be read",
            "The file is damaged or is not a PEM file: copy it again");
    failure.initCause(cause);
    return failure;
  }

  private static PkiException unwritable(Path where, IOException cause) {
    PkiException failure =
        new PkiException(
            where.toString(),
            "cannot be written: " + Failures.words(cause),
            "Choose a folder that you may write to");
    failure.initCause(cause);
    return failure;
  }

  /// The next content of a file, with its access rights from the start.
  private static FileReplacement draft(Path file, String text, String rights, boolean replace)
      throws IOException {
    FileAttribute<Set<PosixFilePermission>> attribute =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights));
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || Files.isDirectory(file)) {
      throw new IOException(file + " is a directory");
    }
    Path temporary = Files.createTempFile(folder, "." + file.getFileName(), null, attribute);
    FileReplacement replacement = new FileReplacement(file, temporary);
    try {
      Files.setPosixFilePermissions(temporary, attribute.value());
      replacement.write(text.getBytes(StandardCharsets.US_ASCII));
      if (replace) {
        inherit(file, temporary);
      }
      return replacement;
    } catch (IOException | RuntimeException e) {
      replacement.close();
      throw e;
    }
  }

  private static void commit(FileReplacement draft, boolean replace) throws IOException {
    try {
      if (replace) {
        draft.commit();
      } else {
        Files.createLink(draft.file(), draft.temporary()); // unlike a rename, never replaces
      }
    } catch (FileAlreadyExistsException _) {
      throw exists(draft.file());
    }
  }

  /// Whoever could read the old file can read the new one: a node's user, perhaps by its group.
  private static void inherit(Path old, Path made) throws IOException {
    if (Files.notExists(old)) {
      return;
    }
    PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
    PosixFileAttributeView view = Files.getFileAttributeView(made, PosixFileAttributeView.class);
    PosixFileAttributes now = view.readAttributes();
    Set<PosixFilePermission> rights = EnumSet.copyOf(before.permissions());
    if (!now.permissions().contains(PosixFilePermission.OTHERS_READ)) {
      rights.remove(PosixFilePermission.OTHERS_READ); // a key
    }
    try {
      if (!now.group().equals(before.group())) {
        view.setGroup(before.group());
      }
      if (!now.owner().equals(before.owner())) {
        view.setOwner(before.owner());
      }
      view.setPermissions(rights);
    } catch (FileSystemException _) {
      // Only root can give a file to others. It belongs to this user then, who may read it.
    }
  }

  private static String pem(X509Certificate certificate) throws IOException {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static String pem(String label, byte[] der) {
    String body = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
