package braid.fabric;

import braid.pki.Revocations;
import braid.port.text.Failures;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.SignatureException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains in one line why a connection failed, and what to do about it.
final class Refusal {
  private Refusal() {}

  /// For an error of Netty or the JDK, before or after the TLS handshake.
  static CloseReason of(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      CloseReason known = known(t);
      if (known != null) {
        return known;
      }
    }
    if (rootOf(failure) instanceof ClosedChannelException) {
      return new CloseReason(FabricEvent.Kind.LOST, "closed during the TLS handshake");
    }
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof SSLException) {
        return refused(tls(root(failure)));
      }
    }
    return new CloseReason(
        FabricEvent.Kind.LOST,
        (failure instanceof IOException ? "the connection was cut: " : "the connection failed: ")
            + Failures.words(rootOf(failure)));
  }

  /// For a connection that could not be made at all.
  static String unreachable(InetSocketAddress at, Throwable failure) {
    String where =
        (at.isUnresolved() ? at.getHostString() : at.getAddress().getHostAddress())
            + " port "
            + at.getPort();
    String words = Failures.words(rootOf(failure));
    if (words.equals(Failures.meaning("ECONNREFUSED"))) {
      return "nobody listens at " + where + " (does braid run there?)";
    }
    if (words.equals(Failures.meaning("ETIMEDOUT"))) {
      return "nothing answers at "
          + where
          + " (is that machine up, and the port open in its firewall?)";
    }
    return where + " cannot be reached: " + words;
  }

  private static @Nullable CloseReason known(Throwable t) {
    // not sealed: exceptions
    return switch (t) {
      case NotSslRecordException _ ->
          refused("the peer does not speak TLS: does another program use the fabric's port?");
      case SslHandshakeTimeoutException _ ->
          new CloseReason(
              FabricEvent.Kind.HUNG, "the TLS handshake took too long, so the peer may hang");
      case CertificateExpiredException e ->
          refused(
              "the peer's certificate has expired ("
                  + e.getMessage()
                  + "): issue a new one as that node's log says");
      case CertificateNotYetValidException e ->
          refused(
              "the peer's certificate is not valid yet ("
                  + e.getMessage()
                  + "): compare the nodes' clocks");
      case Revocations.RevokedException _ ->
          refused("the peer was removed from the cluster: it needs a new token to join again");
      case CertPathValidatorException e when e.getCause() == null -> unknownAuthority();
      case SignatureException _ -> unknownAuthority();
      default -> null;
    };
  }

  private static CloseReason refused(String detail) {
    return new CloseReason(FabricEvent.Kind.REFUSED, detail);
  }

  private static CloseReason unknownAuthority() {
    return refused(
        "the peer's certificate is not of our authority: all nodes need certificates of the same"
            + " CA");
  }

  /// Neither BoringSSL nor the JDK has types for these, only texts.
  private static String tls(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.contains("certification path") || lower.contains("signature check failed")) {
      return unknownAuthority().detail();
    }
    if (lower.contains("certificate chain")
        || lower.contains("did_not_return_a_certificate")
        || lower.contains("certificate_required")) {
      return lower.contains("alert")
          ? "the peer wants a certificate of ours and got none: give this node one"
          : "the peer has no certificate of our authority: give it one of the cluster's CA";
    }
    if (lower.contains("protocol_version")
        || lower.contains("unsupported_protocol")
        || lower.contains("not enabled or supported")
        || lower.contains("not accepted")
        || lower.contains("supported_versions")) {
      return "the peer does not speak TLS 1.3 (" + text + ")";
    }
    if (lower.contains("received fatal alert") || lower.contains("_alert_")) {
      return "the peer refuses our certificate ("
          + lower.substring(lower.indexOf("alert"))
          + "): its log says why";
    }
    return "TLS failed: " + text;
  }

  /// The message of the first cause.
  static String root(Throwable t) {
    Throwable root = rootOf(t);
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }

  private static Throwable rootOf(Throwable t) {
    Throwable root = t;
    for (Throwable cause = root.getCause(); cause != null; cause = root.getCause()) {
      root = cause;
    }
    return root;
  }
}
