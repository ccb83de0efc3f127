package braid.cli.cluster;

import braid.cli.cluster.JoinMessages.Answer;
import braid.cli.cluster.JoinMessages.Refusal;
import braid.cli.cluster.JoinMessages.Request;
import braid.cli.cluster.JoinMessages.Welcome;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.daemon.config.HostPort;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.JoinTls;
import braid.pki.JoinToken;
import braid.pki.PemFiles;
import braid.pki.PkiException;
import braid.pki.Revocations;
import braid.pki.SigningRequest;
import braid.pki.Validity;
import braid.port.text.Failures;
import braid.port.thread.Threads;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// Lets one host into a cluster: answers at a port until a host has joined with the token that this
/// makes.
///
/// Anybody may connect. Until the secret is shown a connection costs a little memory and a thread,
/// and of more than [#OPEN_MAX] the oldest makes room.
///
/// **Threads**: one accepts, and each connection has one of its own; [#await] is for the caller's.
final class JoinListener implements AutoCloseable {
  /// Connections at a time.
  static final int OPEN_MAX = 16;

  /// Wrong secrets after which the token is void. Nobody guesses 128 bits; this tells the operator
  /// that somebody tries.
  static final int WRONG_MAX = 20;

  /// A busy host may need many seconds for its first TLS handshake, and to write its files.
  private static final int SILENCE_MILLIS = 60_000;

  /// A cluster, as a new node needs it.
  ///
  /// @param authority signs the certificates
  /// @param trusted   see [NodeTrust#authorities]; the CA can change while a token waits
  /// @param issued    folder with a certificate of each node: these names are taken
  /// @param cluster   its name
  /// @param members   of its directory
  /// @param removed   nodes whose names are free again
  record Host(
      Identity authority,
      Supplier<List<X509Certificate>> trusted,
      Path issued,
      String cluster,
      Map<String, HostPort> members,
      Revocations removed) {}

  /// A host that has its certificate.
  ///
  /// @param node    its name
  /// @param host    its IP address
  /// @param written it has said that its files are written
  record Joined(String node, String host, boolean written) {}

  private final Host host;
  private final InstantSource time;
  private final SecureRandom random = new SecureRandom();
  private final SSLContext tls;
  private final ServerSocket listener;
  private final JoinToken token;
  private final CompletableFuture<Joined> joined = new CompletableFuture<>();

  /// Connections that have not shown the secret, the oldest first.
  private final Deque<Socket> strangers = new ArrayDeque<>();

  private int wrong;
  private boolean used;

  private JoinListener(Host host, ServerSocket listener, Duration life, InstantSource time) {
    this.host = host;
    this.listener = listener;
    this.time = time;
    Instant now = time.instant();
    this.tls =
        JoinTls.host(
            host.authority, new Validity(now, now.plus(life).plus(Duration.ofHours(1))), random);
    this.token =
        JoinToken.make(
            (InetSocketAddress) listener.getLocalSocketAddress(),
            host.authority.certificate(),
            random);
  }

  /// Begins to listen.
  ///
  /// @param host what a new node gets
  /// @param at   an address of this machine; port 0 for any
  /// @param life how long [#await] will wait
  /// @param time the present
  static JoinListener open(Host host, InetSocketAddress at, Duration life, InstantSource time) {
    List<X509Certificate> _ = host.trusted.get(); // fails before there is a token
    try {
      ServerSocket socket = new ServerSocket(at.getPort(), OPEN_MAX, at.getAddress());
      JoinListener listener = new JoinListener(host, socket, life, time);
      Threads.daemon("braid-join", listener::accept).start();
      return listener;
    } catch (IOException e) {
      throw new RefusedException(
          Kind.FAILED,
          "cannot wait at "
              + at.getAddress().getHostAddress()
              + " port "
              + at.getPort()
              + ": "
              + Failures.words(e),
          "Does another 'braid cluster token' wait? End it, or give this one another --port");
    }
  }

  /// What lets a host in, once.
  JoinToken token() {
    return token;
  }

  /// Waits until a host has joined.
  ///
  /// @param life how long
  /// @throws RefusedException when none came, or somebody guessed
  Joined await(Duration life) throws InterruptedException {
    try {
      return joined.get(life.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new RefusedException(
          Kind.FAILED, "no host has joined, and the token has expired", "Make a new one");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        socket.setSoTimeout(SILENCE_MILLIS);
        synchronized (strangers) {
          strangers.removeIf(Socket::isClosed);
          if (strangers.size() == OPEN_MAX) {
            close(strangers.removeFirst());
          }
          strangers.addLast(socket);
        }
        Threads.task("braid-join-" + socket.getPort(), () -> serve(socket));
      } catch (IOException _) {
        // It was closed, or whoever connected is gone already.
      }
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // It is gone.
    }
  }

  private void serve(Socket socket) {
    try (socket;
        SSLSocket secure =
            (SSLSocket) tls.getSocketFactory().createSocket(socket, null, socket.getPort(), true)) {
      secure.setUseClientMode(false);
      DataOutputStream out = new DataOutputStream(secure.getOutputStream());
      DataInputStream in = new DataInputStream(secure.getInputStream());
      JoinMessages.greet(out, time.instant());
      Request request = JoinMessages.asked(in);
      Answer answer = judge(request, socket);
      if (answer instanceof Welcome) {
        welcome(request.node(), socket, answer, in, out);
      } else {
        JoinMessages.answer(out, answer);
      }
    } catch (IOException _) {
      // Not a joining host, or one that gave up: nothing has happened.
    }
  }

  /// The token is used up by now: otherwise its owner could get any number of certificates.
  private void welcome(
      String node, Socket socket, Answer answer, DataInputStream in, DataOutputStream out) {
    boolean written = false;
    try {
      JoinMessages.answer(out, answer);
      written = JoinMessages.confirmed(in);
    } catch (IOException _) {
      // Told by 'written'.
    }
    if (!written) {
      forget(node);
    }
    joined.complete(new Joined(node, socket.getInetAddress().getHostAddress(), written));
  }

  private void forget(String node) {
    try {
      Files.deleteIfExists(PemFiles.certificate(host.issued, node));
    } catch (IOException _) {
      // Then the next attempt says that the name is taken, and which file to remove.
    }
  }

  private synchronized Answer judge(Request request, Socket socket) {
    if (wrong >= WRONG_MAX) {
      return new Refusal(
          "this token is void, because somebody tried many wrong ones. Run 'braid cluster token'"
              + " again");
    }
    if (!token.opens(request.secret())) {
      if (++wrong == WRONG_MAX) {
        joined.completeExceptionally(
            new RefusedException(
                Kind.FAILED,
                "the token is void after "
                    + WRONG_MAX
                    + " attempts with a wrong secret, the last one from "
                    + socket.getInetAddress().getHostAddress(),
                "See what runs there, then make a new one"));
      }
      return new Refusal(
          "this token is an old one: another was made after it. Take the newest, or run 'braid"
              + " cluster token' again");
    }
    if (used) {
      return new Refusal(
          "another host has joined with this token: it works once. Make one for each host with"
              + " 'braid cluster token'");
    }
    synchronized (strangers) {
      strangers.remove(socket);
    }
    try {
      Welcome welcome = admit(request);
      used = true;
      return welcome;
    } catch (PkiException e) {
      return new Refusal(String.valueOf(e.getMessage()));
    }
  }

  private Welcome admit(Request request) {
    String node = request.node();
    Certificates.checkNodeName(node);
    Path issued = PemFiles.certificate(host.issued, node);
    boolean removed =
        Files.exists(issued) && host.removed.covers(PemFiles.readCertificates(issued).getFirst());
    if (host.members.containsKey(node) || (Files.exists(issued) && !removed)) {
      throw new PkiException(
          "node '" + node + "'",
          "is in the cluster already",
          "Give this host another name with --node. If it replaces that node, first run 'braid"
              + " cluster remove "
              + node
              + "' and make a new token, or remove "
              + issued
              + " on the host that made the token");
    }
    List<X509Certificate> authorities = host.trusted.get();
    X509Certificate certificate =
        Certificates.issue(
            host.authority,
            node,
            SigningRequest.provenKey(request.request()),
            host.removed.clear(node, validity()),
            random);
    PemFiles.write(issued, certificate, removed);
    return new Welcome(certificate, authorities, host.cluster, host.members);
  }

  private Validity validity() {
    Validity usual = Validity.days(time.instant(), Certificates.NODE_DAYS);
    Instant last = host.authority.certificate().getNotAfter().toInstant();
    return usual.until().isAfter(last) ? new Validity(usual.from(), last) : usual;
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException _) {
      // The process ends, and the port with it.
    }
    synchronized (strangers) {
      strangers.forEach(JoinListener::close);
    }
  }
}
