package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class TlsSocketsTest {
  @TempDir Path folder;

  @BeforeEach
  void authority() {
    Cluster.authority(folder);
  }

  /// A new one each time.
  private NodeIdentity identity(String node) throws IOException {
    Files.deleteIfExists(PemFiles.certificate(folder, node));
    Files.deleteIfExists(PemFiles.key(folder, node));
    Cluster.certify(folder, node);
    return NodeIdentity.load(TlsFiles.in(folder, node), Instant.now());
  }

  /// A connection, and what each end has seen of the other.
  private record Pair(SSLSocket near, SSLSocket far) implements AutoCloseable {
    Certificate client() throws IOException {
      return far.getSession().getPeerCertificates()[0];
    }

    Certificate server() throws IOException {
      return near.getSession().getPeerCertificates()[0];
    }

    void talk() throws IOException {
      near.getOutputStream().write(1);
      assertThat(far.getInputStream().read()).isEqualTo(1);
      far.getOutputStream().write(2);
      assertThat(near.getInputStream().read()).isEqualTo(2);
    }

    @Override
    public void close() throws IOException {
      near.close();
      far.close();
    }
  }

  private static Pair connect(TlsSockets from, ServerSocket to) throws Exception {
    Socket near = from.createSocket("near");
    near.connect(to.getLocalSocketAddress());
    Pair made = new Pair((SSLSocket) near, (SSLSocket) to.accept());
    Thread far =
        Thread.ofVirtual()
            .start(() -> {
              try {
                made.far.startHandshake();
              } catch (IOException _) {
                // The near end fails too.
              }
            });
    made.near.startHandshake();
    far.join();
    return made;
  }

  @Test
  void eachConnectionShowsTheCertificateOfItsTime() throws Exception {
    NodeIdentity a = identity("a");
    NodeIdentity b = identity("b");
    TlsSockets near = new TlsSockets(a, _ -> {});
    TlsSockets far = new TlsSockets(b, _ -> {});
    try (ServerSocket server = far.createServerSocket("far")) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (Pair old = connect(near, server)) {
        old.talk();
        assertThat(old.client()).isEqualTo(a.chain().getFirst());
        assertThat(old.server()).isEqualTo(b.chain().getFirst());
        NodeIdentity nextA = identity("a");
        near.renew(nextA);
        NodeIdentity nextB = identity("b");
        far.renew(nextB);
        try (Pair fresh = connect(near, server)) {
          fresh.talk();
          assertThat(fresh.client()).isEqualTo(nextA.chain().getFirst());
          assertThat(fresh.server()).isEqualTo(nextB.chain().getFirst());
        }
        old.talk();
      }
    }
  }
}
