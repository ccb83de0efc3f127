package braid.daemon.cluster;

import braid.control.ClusterEvent;
import braid.control.EventHub;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.control.health.Certificate;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.pki.NodeIdentity;
import braid.pki.PkiException;
import braid.pki.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// This node's certificate files: notices new ones and gives them to all that connects to other
/// nodes. Connections that are open go on with the old ones. Files that cannot be used are
/// reported, and the old ones stay in use.
///
/// **Thread**: the control thread, except [#judge] and [#view].
final class CertificateWatch {
  /// Time between two looks at the files.
  static final long LOOK_MILLIS = 60_000;

  private final TlsFiles files;
  private final String node;
  private final InstantSource time;
  private final EventHub events;
  private final Consumer<NodeIdentity> users;

  /// The files as they were when they were last read, and at the last look.
  private List<Map<String, Object>> read;

  private List<Map<String, Object>> seen = List.of();
  private volatile NodeIdentity identity;
  private volatile String refusal = "";

  /// Reads the files for the first time.
  ///
  /// @param node  this node's name
  /// @param users gets each new identity
  /// @throws PkiException when they cannot be used
  CertificateWatch(
      TlsFiles files,
      String node,
      InstantSource time,
      EventHub events,
      Consumer<NodeIdentity> users) {
    this.files = files;
    this.node = node;
    this.time = time;
    this.events = events;
    this.users = users;
    this.read = state();
    this.identity = NodeIdentity.load(files, node, time.instant());
  }

  /// What connections made now show.
  NodeIdentity identity() {
    return identity;
  }

  /// Reads the files if they have changed.
  void look() {
    List<Map<String, Object>> now = state();
    // Perhaps they are being copied, one after the other: then the next look is right.
    boolean settled = now.equals(seen);
    seen = now;
    try {
      renew(now);
    } catch (PkiException e) {
      refusal = settled ? String.valueOf(e.getMessage()) : refusal;
    }
  }

  /// The same, on request of an operator.
  ///
  /// @return what has changed, in a line
  /// @throws RefusedException when the new files cannot be used
  Optional<String> reload() {
    try {
      return renew(state());
    } catch (PkiException e) {
      refusal = String.valueOf(e.getMessage());
      throw new RefusedException(RefusedException.Kind.INVALID, refused());
    }
  }

  private Optional<String> renew(List<Map<String, Object>> now) {
    if (now.equals(read)) {
      return Optional.empty();
    }
    NodeIdentity before = identity;
    NodeIdentity next = before.successor(files, node, time.instant());
    read = now;
    refusal = "";
    if (next.chain().equals(before.chain()) && next.authorities().equals(before.authorities())) {
      return Optional.empty();
    }
    identity = next;
    users.accept(next);
    ClusterEvent renewed =
        new ClusterEvent.CertificateRenewed(files.certificate().toString(), next.expires());
    events.publish(renewed);
    return Optional.of(renewed.text());
  }

  /// Changes with each write, rename, and change of rights.
  private List<Map<String, Object>> state() {
    return Stream.of(files.ca(), files.certificate(), files.key())
        .map(CertificateWatch::state)
        .toList();
  }

  private static Map<String, Object> state(Path file) {
    try {
      return Files.readAttributes(file, "unix:ino,size,ctime");
    } catch (IOException _) {
      return Map.of(); // reading it will tell why
    }
  }

  private String refused() {
    return "the new certificate is refused, and the old one stays in use: " + refusal;
  }

  /// This node's certificate and the CA's; any thread.
  List<NodeView.CertificateFile> view() {
    NodeIdentity own = identity;
    return List.of(view(files.certificate(), own.chain()), view(files.ca(), own.authorities()));
  }

  private static NodeView.CertificateFile view(Path file, List<X509Certificate> all) {
    Instant first =
        all.stream()
            .map(one -> one.getNotAfter().toInstant())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    return new NodeView.CertificateFile(file.toString(), first);
  }

  /// What is wrong with them; any thread.
  List<Condition> judge(Instant now) {
    List<Condition> found = new ArrayList<>();
    NodeIdentity own = identity;
    judge(own.chain(), files.certificate(), () -> own.renewal(files, node, now), now, found);
    judge(
        own.authorities(),
        files.ca(),
        () -> "Change the CA as /usr/share/doc/braid/cluster.md describes",
        now,
        found);
    if (!refusal.isEmpty()) {
      found.add(
          Condition.of(
              Kind.CERTIFICATE_REFUSED, files.certificate().toString(), Level.WARNING, refused()));
    }
    return found;
  }

  private static void judge(
      List<X509Certificate> all,
      Path file,
      Supplier<String> remedy,
      Instant now,
      List<Condition> found) {
    for (X509Certificate one : all) {
      Instant from = one.getNotBefore().toInstant();
      Instant until = one.getNotAfter().toInstant();
      // Making the remedy looks for files, which a healthy node should not do at each check.
      if (new Certificate(file.toString(), from, until, "").judge(now).isPresent()) {
        new Certificate(file.toString(), from, until, remedy.get())
            .judge(now)
            .ifPresent(found::add);
      }
    }
  }
}
