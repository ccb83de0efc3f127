package braid.directory.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.NodeIdentity;
import braid.pki.PemFiles;
import braid.pki.TlsFiles;
import braid.pki.Validity;
import braid.port.Clock;
import braid.port.pipe.LoopbackPorts;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Channels with two networks on loopback, `127.0.1.x` and `127.0.2.x`, of which the first can
/// fail.
@Tag("extended")
class MultipathTransportTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int SMALL_MTU = 4000;

  @TempDir Path folder;

  private final List<JChannel> channels = new ArrayList<>();
  private final List<Object> received = new CopyOnWriteArrayList<>();
  private final List<Object> suspected = new CopyOnWriteArrayList<>();
  private volatile boolean silent;
  private volatile boolean narrow;

  /// Hosts 1 and 3 have no path to each other.
  private volatile boolean apart;

  /// Runs after each TLS handshake of a node, before it tells its addresses.
  private volatile Runnable secured = () -> {};

  private Identity authority;
  private int port;

  /// On the first network it passes nothing while that is silent, and nothing
  /// from the first long write on while it is narrow.
  private final class FaultySocket extends Socket {
    private final int host;
    private volatile boolean first;
    private volatile boolean across;
    private volatile boolean stuck;

    FaultySocket(int host) {
      this.host = host;
    }

    private boolean dead() {
      return (first && (silent || stuck)) || (across && apart);
    }

    @Override
    public void connect(SocketAddress to, int timeout) throws IOException {
      InetAddress address = ((InetSocketAddress) to).getAddress();
      first = address.getAddress()[2] == 1;
      across = Math.abs(address.getAddress()[3] - host) == 2;
      bind(new InetSocketAddress(address, 0));
      super.connect(to, timeout);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          stuck |= narrow && length > SMALL_MTU;
          if (!dead()) {
            out.write(bytes, offset, length);
          }
        }
      };
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          int count;
          do {
            count = in.read(bytes, offset, length);
          } while (dead() && count >= 0);
          return count;
        }
      };
    }
  }

  /// Records whom the transport suspects.
  private final class Suspicions extends Protocol {
    @Override
    public Object up(Event event) {
      if (event.getType() == Event.SUSPECT) {
        suspected.add(event.getArg());
        return null;
      }
      return super.up(event);
    }
  }

  @BeforeEach
  void authority() throws IOException {
    authority = Certificates.authority("test", Validity.days(Instant.now(), 2), new SecureRandom());
    PemFiles.write(folder, PemFiles.AUTHORITY, authority, false);
    port = LoopbackPorts.reserve();
  }

  @AfterEach
  void close() {
    channels.reversed().forEach(JChannel::close);
  }

  private SSLContext tls(String node) {
    Identity own =
        Certificates.issue(authority, node, Validity.days(Instant.now(), 1), new SecureRandom());
    PemFiles.write(folder, node, own, false);
    return NodeIdentity.load(TlsFiles.in(folder, node), Instant.now()).sslContext(_ -> {});
  }

  /// TLS whose accepting end is delayed after it has sent its addresses, as on a busy machine.
  private static SSLContext delayed(SSLContext tls) throws IOException {
    SSLSocketFactory factory =
        mock(
            SSLSocketFactory.class,
            call ->
                delayed(
                    (SSLSocket)
                        call.getMethod().invoke(tls.getSocketFactory(), call.getArguments())));
    mock(SSLSocket.class).close(); // The first mock takes longer than a handshake may.
    return mock(SSLContext.class, _ -> factory);
  }

  private static SSLSocket delayed(SSLSocket real) throws IOException {
    OutputStream slow =
        new FilterOutputStream(real.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            if (length > SMALL_MTU && !real.getUseClientMode()) {
              Util.sleep(200);
            }
          }
        };
    SSLSocket socket = mock(SSLSocket.class, delegatesTo(real));
    doReturn(slow).when(socket).getOutputStream();
    return socket;
  }

  private JChannel open(String node, int host) throws Exception {
    return open(node, host, tls(node));
  }

  private JChannel open(String node, int host, SSLContext tls) throws Exception {
    List<InetAddress> addresses =
        List.of(InetAddress.ofLiteral("127.0.1." + host), InetAddress.ofLiteral("127.0.2." + host));
    MultipathTransport transport =
        new MultipathTransport(
            new MultipathTransport.Settings(
                node,
                new InetSocketAddress(addresses.getFirst(), port),
                () -> addresses,
                _ -> true,
                () -> tls,
                folder.resolve(node + ".addresses"),
                () -> new FaultySocket(host)));
    transport.setBindAddress(addresses.getFirst()).setBindPort(port).setPortRange(0);
    transport.enableSuspectEvents(true);
    transport.onHandshake(_ -> secured.run());
    TCPPING search = new TCPPING();
    search.setInitialHosts(List.of(new InetSocketAddress("127.0.1.1", port)));
    JChannel channel =
        new JChannel(
            transport,
            new Suspicions(),
            search,
            new NAKACK2().useMcastXmit(false),
            new UNICAST3(),
            new GMS().setJoinTimeout(host == 1 ? 100 : LONG.toMillis()).printLocalAddress(false));
    channels.add(channel);
    channel
        .setDiscardOwnMessages(true)
        .setReceiver(
            new Receiver() {
              @Override
              public void receive(Message message) {
                received.add(message.getObject());
              }
            });
    return channel.name(node).connect("test");
  }

  @Test
  void messagesArriveInOrderWhenThePathInUseFallsSilent() throws Exception {
    JChannel a = open("a", 1, delayed(tls("a")));
    JChannel b = open("b", 2, delayed(tls("b")));
    assertThat(b.getView().size()).isEqualTo(2);

    for (int i = 0; i < 20; i++) {
      silent = i >= 10;
      a.send(b.getAddress(), i);
    }

    await().atMost(LONG).until(() -> received.size() == 20);
    assertThat(received).isEqualTo(IntStream.range(0, 20).boxed().toList());
    assertThat(suspected).as("a connection that is replaced is no sign of a death").isEmpty();
  }

  @Test
  void twoNodesWithoutAPathTalkThroughAThirdUntilTheyHaveOneAgain() throws Exception {
    JChannel a = open("a", 1);
    JChannel b = open("b", 2);
    JChannel c = open("c", 3);

    apart = true;
    for (int i = 0; i < 10; i++) {
      a.send(c.getAddress(), i);
    }
    await().atMost(LONG).until(() -> received.size() == 10);
    c.send(a.getAddress(), 10);
    await().atMost(LONG).until(() -> received.size() == 11);
    assertThat(suspected).isEmpty();

    apart = false;
    b.close();
    a.send(c.getAddress(), 11);
    await().atMost(LONG).until(() -> received.size() == 12);
    assertThat(received).isEqualTo(IntStream.range(0, 12).boxed().toList());
  }

  @Test
  void aPathThatDropsLongPacketsIsPassedOver() throws Exception {
    Files.writeString(
        folder.resolve("b.addresses"), "a " + port + " 127.0.1.1 127.0.1.1 127.0.2.1\n");
    narrow = true;
    JChannel a = open("a", 1);
    JChannel b = open("b", 2);

    b.send(a.getAddress(), "x".repeat(5 * SMALL_MTU));

    await().atMost(LONG).until(() -> received.size() == 1);
    assertThat(b.getView().size()).isEqualTo(2);
  }

  @Test
  void aHandshakeThatOutlastsItsNodeKeepsTheAddressesAndWritesNoFile() throws Exception {
    JChannel a = open("a", 1);
    secured = a::close;
    SSLContext tls = tls("b");
    InetSocketAddress at = new InetSocketAddress("127.0.1.1", port);
    var own = new AddressBook.Entry("b", new InetSocketAddress("127.0.1.2", port), List.of());
    AddressBook book = new AddressBook(null);
    PathHandshake handshake =
        new PathHandshake(
            () -> tls,
            () -> own,
            book,
            new DuplicateCheck(Clock.SYSTEM, () -> own, List.of()),
            _ -> {});

    // A busy machine may miss the handshake's time limit.
    await()
        .atMost(LONG)
        .ignoreExceptions()
        .until(() -> {
          try (Socket plain = new Socket(at.getAddress(), port)) {
            SSLSocket secure = handshake.secure(plain, true);
            secure.setSoTimeout((int) LONG.toMillis());
            return handshake.exchange(plain, secure).peer != null;
          }
        });

    assertThat(book.find(at).orElseThrow().addresses()).hasSize(2);
    assertThat(folder.resolve("a.addresses")).doesNotExist();
  }
}
