package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.pki.NodeIdentity;
import braid.pki.Revocations;
import braid.pki.TlsFiles;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A peer whose certificate is revoked loses its session and gets no new one, whichever end it is.
class RemovedPeerTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"AUTO, a", "AUTO, b", "NIO, a"})
  void isDisconnectedAndRefused(TransportKind transport, String removed) {
    Pki pki = new Pki(directory, "braid");
    TlsFiles borrower = pki.issue("a");
    TlsFiles lender = pki.issue("b");
    try (TestNode b = TestNode.patient("b", lender, transport, true).serve();
        TestNode a = TestNode.patient("a", borrower, transport, false)) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.exchange(a, b, plug, 100);
      TestNode stays = removed.equals("a") ? b : a;

      stays.fabric.renew(
          NodeIdentity.load(removed.equals("a") ? lender : borrower, Instant.now())
              .refusing(Revocations.of(removed, Instant.now(), Instant.MIN)));

      assertThat(stays.awaitEvent(FabricEvent.Kind.REFUSED).detail()).contains("was removed");
      TestNode.eventually(() -> !a.connected(plug));
    }
  }
}
