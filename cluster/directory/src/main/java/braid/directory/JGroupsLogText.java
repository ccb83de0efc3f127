package braid.directory;

import java.io.EOFException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains a line of JGroups' log and what to do about it, in plain words. JGroups numbers its
/// lines (`JGRP000006: ...`); those that explain why nodes do not find each other are known by
/// number, their arguments by position.
final class JGroupsLogText {
  private static final Pattern NUMBERED = Pattern.compile("JGRP(\\d{6}): (.*)", Pattern.DOTALL);

  /// JGroups summarises these and passes them without their arguments.
  private static final Pattern MIXED =
      Pattern.compile("different cluster (.*) \\(our cluster is (.*?)\\)\\. Sender was .*");

  private static final Pattern VERSION =
      Pattern.compile("packet from (\\S+) has different version \\((.*)\\) than ours \\((.*?)\\)");

  /// The probe reports members that cannot be looked up or reached, and a closing channel drops its
  /// tasks. These lines have the exception only in their text.
  private static final Pattern TOLD_ELSEWHERE =
      Pattern.compile(
          "unable to resolve the following host|javax\\.net\\.ssl\\.|java\\.net\\.\\w+Exception"
              + "|EOFException|Stream closed|RejectedExecutionException");

  private static final Pattern TWICE =
      Pattern.compile("join of (\\S+) rejected as it would create a view with duplicate members");

  /// The TLS alert of RFC 7301, which both ends name in their exceptions.
  private static final Pattern NO_COMMON_PROTOCOL = Pattern.compile("no_application_protocol");

  private JGroupsLogText() {}

  /// The meaning of a line.
  ///
  /// @param host the IP address of the other end, empty when that is not known
  /// @param text the fault and, as a second sentence, the remedy
  record Explanation(String host, String text, Cause cause) {}

  /// What a line proves.
  enum Cause {
    /// The other end is a node of braid, but of another cluster or version.
    MIXED,
    /// One end gave up during the handshake. A busy host is enough for that, so it proves nothing
    /// unless it goes on.
    UNFINISHED,
    /// Any other fault.
    OTHER
  }

  /// Explains a line.
  ///
  /// @param format of the line, as given to [String#format]
  /// @param text   the line
  /// @param args   its arguments
  /// @return null when it is ordinary, or reported better elsewhere
  static @Nullable Explanation explain(String format, String text, @Nullable Object[] args) {
    Matcher numbered = NUMBERED.matcher(format);
    int number = numbered.matches() ? Integer.parseInt(numbered.group(1)) : 0;
    Throwable failure =
        Arrays.stream(args)
            .filter(Throwable.class::isInstance)
            .map(Throwable.class::cast)
            .findFirst()
            .orElse(null);
    return switch (number) {
      case 6 -> accepted(from(args), failure);
      case 10 -> version(text);
      case 12, 13 -> mixed(text);
      // The probe finds out why a member cannot be reached.
      case 29, 34, 36 -> null;
      case 15, 26 -> null; // about the machine's sockets and addresses: ours is given, and works
      case 32 -> null; // a node is known and not where: discovery goes on, the view tells the rest
      default -> unnumbered(text, failure);
    };
  }

  private static Explanation twice(String text) {
    Matcher words = TWICE.matcher(text);
    return new Explanation(
        "",
        "a second node calls itself '%s' and is turned away. Give it another name ('node' in its configuration, and a certificate for that name)"
            .formatted(words.find() ? words.group(1) : "?"),
        Cause.OTHER);
  }

  private static @Nullable Explanation unnumbered(String text, @Nullable Throwable failure) {
    if (TWICE.matcher(text).find()) {
      return twice(text);
    }
    boolean elsewhere =
        TOLD_ELSEWHERE.matcher(text).find() || (failure != null && network(failure));
    return elsewhere ? null : explain("", other(text));
  }

  private static Explanation version(String text) {
    Matcher words = VERSION.matcher(text);
    String who = words.find() ? words.group(1) : "";
    return new Explanation(
        host(who),
        "a node runs another version of JGroups (%s) and is not heard. Run the same version of braid on all nodes"
            .formatted(who.isEmpty() ? "unknown" : words.group(2) + ", here " + words.group(3)),
        Cause.MIXED);
  }

  private static Explanation mixed(String text) {
    Matcher words = MIXED.matcher(text);
    return new Explanation(
        "",
        (words.find()
                ? "it is of cluster '" + words.group(1) + "', this node of '" + words.group(2) + "'"
                : "it is of another cluster than this node")
            + ": they do not mix. Give both the same 'cluster' in 'directory', or take each other"
            + " out of 'members'",
        Cause.MIXED);
  }

  private static @Nullable Explanation explain(String host, @Nullable String text) {
    return text == null ? null : new Explanation(host, text, Cause.OTHER);
  }

  /// The other end of the socket that JGroups passes.
  private static String from(@Nullable Object[] args) {
    return args.length > 1 && args[1] instanceof Socket socket && socket.getInetAddress() != null
        ? socket.getInetAddress().getHostAddress()
        : host(args.length > 1 ? String.valueOf(args[1]) : "another machine");
  }

  /// The address in `/10.0.0.2:7441` or `name/10.0.0.2:7441`, as Java writes sockets' addresses.
  static String host(String who) {
    String address = who.substring(who.indexOf('/') + 1);
    int port = address.lastIndexOf(':');
    return port < 0 ? address : address.substring(0, port);
  }

  private static boolean network(Throwable failure) {
    return failure instanceof SocketException
        || failure instanceof SocketTimeoutException
        || failure instanceof SSLException
        || failure instanceof EOFException;
  }

  /// When two nodes connect to each other at the same time, one of the connections is closed.
  private static boolean quiet(Throwable failure) {
    return failure instanceof SocketException || failure instanceof EOFException;
  }

  /// A peer connected to our port, and failed.
  private static @Nullable Explanation accepted(String who, @Nullable Throwable failure) {
    if (failure == null || quiet(failure)) {
      return null;
    }
    if (NO_COMMON_PROTOCOL.matcher(String.valueOf(failure.getMessage())).find()) {
      return new Explanation(
          who,
          "the node at %s runs a release that is too old for this cluster. %s"
              .formatted(who, CapabilityFilter.REMEDY),
          Cause.MIXED);
    }
    if (unfinished(failure)) {
      return new Explanation(
          who,
          who
              + " connects to the directory's port again and again without finishing the handshake."
              + " See whether that host or this one is overloaded, and whether it is a node of braid",
          Cause.UNFINISHED);
    }
    return explain(who, handshake(who, failure));
  }

  /// This end's time ran out, or the other end closed the connection without a TLS alert.
  private static boolean unfinished(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof SocketTimeoutException
        || (cause != null && (quiet(cause) || unfinished(cause)));
  }

  private static @Nullable String handshake(String who, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return null; // the check of certificates has reported it
      }
    }
    String words = String.valueOf(failure.getMessage());
    if (words.contains("Received fatal alert")) {
      return who
          + " refuses this node's certificate ("
          + words.replaceFirst(".*: ", "").replace('_', ' ')
          + "). Its log says why: another CA than here, or a clock that is wrong";
    }
    if (failure instanceof SSLException && words.matches("(?i).*(unrecognized|plaintext).*")) {
      return who
          + " does not speak TLS at the directory's port. It is not a node of braid; if it should not connect"
          + " here, see what runs there";
    }
    if (failure instanceof SSLException) {
      return "no TLS connection with "
          + who
          + " ("
          + words
          + "). Run 'braid doctor' on both hosts to check their certificates";
    }
    return other(words);
  }

  private static String other(String text) {
    return "a problem in the cluster's directory, which goes on by itself ("
        + text.replaceFirst("^JGRP\\d{6}: ", "")
        + "). If it lasts, compare 'members' and certificates of all nodes";
  }
}
