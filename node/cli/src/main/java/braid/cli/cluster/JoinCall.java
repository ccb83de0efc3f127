package braid.cli.cluster;

import braid.cli.cluster.JoinMessages.Answer;
import braid.cli.cluster.JoinMessages.Refusal;
import braid.cli.cluster.JoinMessages.Request;
import braid.cli.cluster.JoinMessages.Welcome;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.pki.JoinTls;
import braid.pki.JoinToken;
import braid.port.text.Failures;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/// A joining host's connection to `braid cluster token`. Each failure is a [RefusedException] with
/// its remedy; until [#ask] the token can be used again.
///
/// **Thread**: the caller's.
final class JoinCall implements AutoCloseable {
  private static final int CONNECT_MILLIS = 5_000;
  private static final int ANSWER_MILLIS = 10_000;

  /// A certificate is valid from an hour before it was made.
  private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(30);

  private final String where;
  private final SSLSocket socket;
  private final DataInputStream in;
  private final DataOutputStream out;

  private JoinCall(String where, SSLSocket socket) throws IOException {
    this.where = where;
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
    this.out = new DataOutputStream(socket.getOutputStream());
  }

  /// Connects, and checks that the right host answers and that the two clocks agree.
  ///
  /// @param token says who has to answer
  /// @param at    where
  /// @param time  the present on this host
  static JoinCall open(JoinToken token, InetSocketAddress at, InstantSource time) {
    String where = at.getHostString() + " port " + at.getPort();
    if (at.isUnresolved()) {
      throw new RefusedException(
          Kind.INVALID,
          "no host is called '" + at.getHostString() + "'",
          "Write TOKEN@ADDRESS, or only the token");
    }
    Socket plain = new Socket();
    try {
      plain.connect(at, CONNECT_MILLIS);
      plain.setSoTimeout(ANSWER_MILLIS);
      SSLSocket secure =
          (SSLSocket)
              JoinTls.joining(token.authority())
                  .getSocketFactory()
                  .createSocket(plain, at.getHostString(), at.getPort(), true);
      secure.startHandshake();
      JoinCall call = new JoinCall(where, secure);
      compare(JoinMessages.greeted(call.in), time.instant());
      return call;
    } catch (IOException | RefusedException e) {
      try {
        plain.close();
      } catch (IOException _) {
        // The first failure is the one to tell.
      }
      throw e instanceof IOException failure ? failed(where, failure) : (RefusedException) e;
    }
  }

  private static void compare(Instant there, Instant here) {
    if (Duration.between(there, here).abs().compareTo(CLOCKS_DIFFER) > 0) {
      throw new RefusedException(
          Kind.FAILED,
          "the clocks differ: here it is "
              + here.truncatedTo(ChronoUnit.SECONDS)
              + ", on the other host "
              + there
              + ", and a certificate would not be valid on both",
          "Set the wrong one ('timedatectl set-ntp true'), then use the same token");
    }
  }

  /// This host's address on the way to the other.
  InetAddress localAddress() {
    return socket.getLocalAddress();
  }

  /// Asks to join.
  Welcome ask(Request request) {
    Answer answer;
    try {
      JoinMessages.ask(out, request);
      answer = JoinMessages.answered(in);
    } catch (IOException e) {
      throw failed(where, e);
    }
    return switch (answer) {
      case Welcome welcome -> welcome;
      case Refusal(String why) -> throw new RefusedException(Kind.FAILED, why);
    };
  }

  /// Tells the other host that this one is done.
  void confirm() {
    try {
      JoinMessages.confirm(out);
    } catch (IOException _) {
      // All is written here; the other host says that it has not heard of it.
    }
  }

  private static RefusedException failed(String where, IOException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return new RefusedException(
            Kind.FAILED,
            "what answers at "
                + where
                + " is not where the token comes from: "
                + cause.getMessage(),
            "Take the token that 'braid cluster token' printed last, or correct the host after '@'");
      }
    }
    // not sealed: exceptions
    return switch (failure) {
      case JoinMessages.OtherVersion _ ->
          refused(
              "the host at " + where + " runs another version of braid", "Run the same on both");
      case SocketTimeoutException _ -> silent(where);
      case NoRouteToHostException _ -> silent(where);
      case ConnectException e when String.valueOf(e.getMessage()).contains("refused") ->
          refused(
              "nobody waits at " + where + ": the token was used, or has expired",
              "Run 'braid cluster token' there again, and use the new one while it waits");
      case SSLException _ ->
          refused(
              "what answers at " + where + " is not 'braid cluster token'",
              "Correct the host after '@', or use the --port of 'braid cluster token'");
      case EOFException _ -> cut(where);
      case SocketException e when String.valueOf(e.getMessage()).contains("reset") -> cut(where);
      default ->
          refused(
              "no connection to " + where + ": " + Failures.words(failure),
              "See the network to it");
    };
  }

  private static RefusedException cut(String where) {
    return refused(
        "the host at " + where + " ended the connection",
        "If 'braid cluster token' still waits there, try again; otherwise make a new token");
  }

  private static RefusedException silent(String where) {
    return refused(
        "no answer from " + where,
        "See whether that host is up and lets TCP to this port through its firewall; if it has"
            + " another address here, write TOKEN@ADDRESS");
  }

  private static RefusedException refused(String problem, String remedy) {
    return new RefusedException(Kind.FAILED, problem, remedy);
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException _) {
      // All was said.
    }
  }
}
