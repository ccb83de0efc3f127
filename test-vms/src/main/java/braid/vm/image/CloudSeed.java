package braid.vm.image;

import braid.control.Json;
import braid.vm.GuestFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.node.ObjectNode;

/// A seed for cloud-init's data source NoCloud: a directory that QEMU shows as a read-only FAT
/// disk. It makes a login with a password and a key that are new for each seed, adds the
/// LAN's names, and starts `vmexecd` as our own guests do. An image without cloud-init sees only
/// one more disk.
public final class CloudSeed {
  /// The label by which cloud-init finds the disk.
  static final String LABEL = "CIDATA";

  private static final String USER = "tester";

  /// cloud-init runs this early in each boot, and would wait for a child that holds its output.
  /// `vmexecd` starts when logins are permitted. It outlasts the other services in a shutdown, so
  /// that `reboot` can return its status. It is not kept in `/run`, which may forbid programs.
  /// With `Delegate`, systemd does not stop the unit when one of its programs runs out of memory.
  private static final String EACH_BOOT =
      """
      seed=$(mktemp -d /run/seed.XXXXXX) program=/usr/local/sbin/vmexecd
      mount -t vfat -o ro LABEL=%s $seed
      mkdir -p /usr/local/sbin
      cp $seed/vmexecd $program
      chmod 755 $program
      grep -qxF "$(tail -n 1 $seed/hosts)" /etc/hosts || cat $seed/hosts >>/etc/hosts
      umount $seed
      rmdir $seed
      modprobe virtio_console
      if [ -d /run/systemd/system ]; then
        systemd-run --no-block --unit=vmexecd -p DefaultDependencies=no \\
          -p 'After=basic.target systemd-user-sessions.service' -p Restart=always \\
          -p StartLimitIntervalSec=0 -p KillMode=process -p Delegate=yes -E HOME=/root $program
      else
        cd /
        HOME=/root setsid sh -c "while :; do $program; sleep 1; done" </dev/null >/dev/null 2>&1 &
      fi
      """
          .formatted(LABEL);

  private final Path directory;
  private final Path key;
  private final String password = UUID.randomUUID().toString().substring(0, 13);

  /// Writes a seed and its private key.
  ///
  /// @param parent a directory that only this user may enter
  public CloudSeed(Path parent) throws IOException {
    directory = Files.createDirectory(parent.resolve("seed"));
    key = parent.resolve("guest-key");
    KeyPair pair = newKeyPair();
    Files.createFile(
        key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(key, pem(pair));
    Files.writeString(
        directory.resolve("meta-data"),
        "instance-id: braid-" + UUID.randomUUID() + "\nlocal-hostname: guest\n");
    Files.copy(GuestFiles.here().vmexecd(), directory.resolve("vmexecd"));
    Files.copy(GuestFiles.here().lanHosts(), directory.resolve("hosts"));
    Files.writeString(directory.resolve("startup.nsh"), Firmware.searchForLoader());
    // JSON is YAML.
    Files.writeString(
        directory.resolve("user-data"), "#cloud-config\n" + Json.line(settings(pair)) + "\n");
  }

  private ObjectNode settings(KeyPair pair) throws IOException {
    // Debian's image would write all of /etc/hosts at each boot, and so forget the LAN's names.
    ObjectNode settings = Json.object().put("manage_etc_hosts", "localhost");
    ObjectNode user = settings.putArray("users").addObject();
    // Alpine has doas in place of sudo, and no bash.
    user.putArray("doas").add("permit nopass " + USER);
    settings
        .putArray("runcmd")
        .add("[ ! -x /bin/bash ] || usermod -s /bin/bash " + USER + " || true");
    user.put("name", USER)
        .put("shell", "/bin/sh")
        .put("sudo", "ALL=(ALL) NOPASSWD:ALL")
        .put("lock_passwd", false)
        .put("plain_text_passwd", password)
        .putArray("ssh_authorized_keys")
        .add(authorizedKey((RSAPublicKey) pair.getPublic()));
    // Under emulation an RSA host key can take a minute.
    settings.putArray("ssh_genkeytypes").add("ed25519");
    settings.putArray("bootcmd").add(Json.of(List.of("sh", "-c", EACH_BOOT)));
    return settings;
  }

  private static KeyPair newKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      return generator.generateKeyPair();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has RSA", e);
    }
  }

  /// OpenSSH reads an RSA key in PKCS #8.
  private static String pem(KeyPair pair) {
    String label = "PRIVATE KEY";
    String body =
        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(pair.getPrivate().getEncoded());
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /// The format is that of RFC 4253, section 6.6.
  private static String authorizedKey(RSAPublicKey key) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    for (byte[] field :
        List.of(
            "ssh-rsa".getBytes(StandardCharsets.US_ASCII),
            key.getPublicExponent().toByteArray(),
            key.getModulus().toByteArray())) {
      out.writeInt(field.length);
      out.write(field);
    }
    return "ssh-rsa " + Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// Returns the directory, into which more files may be put before QEMU starts.
  Path directory() {
    return directory;
  }

  /// Returns the arguments that give QEMU's guest the seed as a further virtio disk.
  public String[] qemuArguments() {
    return new String[] {
      "-drive",
      "if=virtio,readonly=on,format=raw,file.driver=vvfat,file.label=%s,file.dir=%s"
          .formatted(LABEL, directory.toString().replace(",", ",,"))
    };
  }

  /// Returns a sentence that tells the user how to log in.
  public String login() {
    return "Log in as %s with the password %s, or from a host with the SSH key %s"
        .formatted(USER, password, key);
  }
}
