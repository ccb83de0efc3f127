package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class JGroupsLogTextTest {
  private static final String WHO = "/10.0.0.2:7441";

  static Stream<Arguments> causes() {
    return Stream.of(
        accept(new SocketTimeoutException("Read timed out"), "without finishing the handshake"),
        accept(
            new SSLHandshakeException("Remote host terminated the handshake", new EOFException()),
            "without finishing the handshake"),
        accept(
            new SSLHandshakeException(
                "(certificate_unknown) Received fatal alert: bad_certificate"),
            "refuses this node's certificate (bad certificate)"),
        accept(new SSLException("Unsupported or unrecognized SSL message"), "does not speak TLS"),
        accept(new SSLHandshakeException("no common protocol"), "braid doctor"),
        Arguments.of(
            "VersionMismatch", new Object[] {WHO, "9.9.9", "5.4.11"}, "same version of braid"),
        Arguments.of(
            "MsgDroppedDiffCluster",
            new Object[] {"theirs", "ours", WHO},
            "of cluster 'theirs', this node of 'ours'"),
        Arguments.of(
            "BatchDroppedDiffCluster",
            new Object[] {"theirs", "ours", WHO},
            "of cluster 'theirs', this node of 'ours'"));
  }

  private static Arguments accept(Exception failure, String told) {
    return Arguments.of("AcceptError", new Object[] {"us", WHO, failure}, told);
  }

  @ParameterizedTest(name = "{0} -> {2}")
  @MethodSource("causes")
  void aLineOfJGroupsIsToldAsItsCauseAndRemedy(String message, Object[] args, String told) {
    assertThat(told(message, args))
        .contains(told)
        .doesNotContain("JGRP", "Exception", "null", "\n");
  }

  @Test
  void ordinaryEndsAndWhatTheJudgeOfCertificatesToldAreNotToldAgain() {
    for (Exception failure :
        new Exception[] {
          new EOFException(),
          new SocketException("Connection reset"),
          new SSLHandshakeException("PKIX", new CertificateException("not trusted"))
        }) {
      assertThat(told("AcceptError", "us", WHO, failure)).isNull();
    }
  }

  @Test
  void whomWeCannotReachIsLeftToTheProbeThatFindsOutWhy() {
    Exception failure = new ConnectException("Connection refused");
    assertThat(told("SendFailure", "us", WHO, 7, failure, "{}")).isNull();
    assertThat(
            JGroupsLogText.explain(
                "failed handling message",
                "failed handling message",
                new Object[] {new SSLHandshakeException("Received fatal alert: bad_certificate")}))
        .isNull();
  }

  @Test
  void exceptionsInTheTextAreNoNewsEither() {
    for (String line :
        new String[] {
          "failed handling message: javax.net.ssl.SSLHandshakeException: (certificate_unknown)",
          "failed notifying listener TCP of connection close:"
              + " java.util.concurrent.RejectedExecutionException: Task VERIFY_SUSPECT2 (b)",
          "unable to resolve the following hostnames: [gamma.example]"
        }) {
      assertThat(JGroupsLogText.explain(line, line, new Object[0])).isNull();
    }
  }

  @Test
  void whoConnectsIsNamedByItsAddressAlone() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
      assertThat(told("AcceptError", "us", socket, new SocketTimeoutException()))
          .startsWith("127.0.0.1 connects to the directory's port");
    }
  }

  @Test
  void theHostIsKnownWithoutThePort() {
    assertThat(JGroupsLogText.host("/10.0.0.2:7441")).isEqualTo("10.0.0.2");
    assertThat(JGroupsLogText.host("beta/10.0.0.2:7441")).isEqualTo("10.0.0.2");
    assertThat(JGroupsLogText.host("b")).isEqualTo("b");
  }

  @Test
  void whatJGroupsSumsUpComesWithoutArguments() {
    String line =
        String.format(Util.getMessage("MsgDroppedDiffCluster"), "lab", "braid", "b")
            + " (received 7 identical messages from b in the last 60 s)";
    assertThat(text(JGroupsLogText.explain(line, line, new Object[0])))
        .startsWith("it is of cluster 'lab', this node of 'braid': they do not mix. Give both");
  }

  @Test
  void aSecondNodeOfOneNameIsNamed() {
    String line =
        "join of b rejected as it would create a view with duplicate members (current view: [b|1])";
    assertThat(text(JGroupsLogText.explain(line, line, new Object[0])))
        .startsWith("a second node calls itself 'b' and is turned away. Give it another name");
  }

  @Test
  void whatNobodyForesawHasASentenceAroundIt() {
    assertThat(told("HeaderTypeNotKnown", "us", 17))
        .contains("a problem in the cluster's directory", "header type 17 not known", "compare")
        .doesNotContain("JGRP");
    assertThat(text(JGroupsLogText.explain("odd %d", "odd %d", new Object[0])))
        .contains("(odd %d)");
  }

  private static @Nullable String told(String message, Object... args) {
    String format = Util.getMessage(message);
    return text(JGroupsLogText.explain(format, String.format(format, args), args));
  }

  private static @Nullable String text(JGroupsLogText.@Nullable Explanation told) {
    return told == null ? null : told.text();
  }
}
