package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import braid.pki.NodeIdentity;
import braid.pki.TlsFiles;
import braid.port.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Directories with several addresses, all on loopback: `127.0.NETWORK.HOST`.
@Tag("extended")
class SeveralAddressesTest {
  @TempDir Path folder;

  private final Map<String, JGroupsDirectory> nodes = new HashMap<>();
  private final List<String> troubles = new CopyOnWriteArrayList<>();
  private int port;

  /// A host that reaches only the networks on which it has an address.
  private static final class Host implements HostAddresses {
    volatile List<InetAddress> addresses;

    Host(String... addresses) {
      has(addresses);
    }

    void has(String... now) {
      addresses = Stream.of(now).map(InetAddress::ofLiteral).toList();
    }

    @Override
    public List<InetAddress> listening() {
      return addresses;
    }

    @Override
    public boolean leadsTo(InetAddress other) {
      return addresses.stream().anyMatch(own -> own.getAddress()[2] == other.getAddress()[2]);
    }
  }

  @BeforeEach
  void authority() throws IOException {
    port = Cluster.freePort().port();
    Cluster.authority(folder);
    List.of("a", "b", "c").forEach(node -> Cluster.certify(folder, node));
  }

  @AfterEach
  void close() {
    nodes.values().forEach(JGroupsDirectory::close);
  }

  /// @param voter where this node is told to look for `a`
  /// @param host  null for a node with one address, whose transport is that of older versions
  private void open(String node, String bind, String voter, Host host) {
    ClusterSettings settings =
        new ClusterSettings(
            "test",
            node,
            new Endpoint(bind, port),
            Map.of("a", new Endpoint(voter, port)),
            folder.resolve("log-" + node),
            NodeIdentity.load(TlsFiles.in(folder, node), Instant.now()),
            ClusterTimings.DEFAULT);
    JGroupsDirectory directory =
        JGroupsDirectory.open(settings, Clock.sinceEpoch(), troubles::add, host);
    nodes.put(node, directory);
    directory.publish(List.of(Nics.nic(node, "e0")));
  }

  private void awaitAllNics() {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            nodes.values().stream().allMatch(each -> each.map().nics().size() == nodes.size()));
  }

  /// Nobody listens at the addresses by which the nodes are known, so none of them can be of use.
  @Test
  void aTriangleWithASubnetForEachCableIsOneGroup() {
    open("a", "127.0.9.1", "127.0.9.1", new Host("127.0.1.1", "127.0.2.1"));
    open("b", "127.0.9.2", "127.0.1.1", new Host("127.0.1.2", "127.0.3.2"));
    open("c", "127.0.9.3", "127.0.2.1", new Host("127.0.2.3", "127.0.3.3"));

    awaitAllNics();
    assertThat(nodes.get("c").claim(0x020000000001L).join().node()).isEqualTo("c");
  }

  @Test
  void aNodeOfATriangleThatStartsWithOneCableJoinsThroughItsNeighbour() {
    open("a", "127.0.9.1", "127.0.9.1", new Host("127.0.1.1", "127.0.2.1"));
    open("b", "127.0.9.2", "127.0.1.1", new Host("127.0.1.2", "127.0.3.2"));
    open("c", "127.0.9.3", "127.0.2.1", new Host("127.0.2.3", "127.0.3.3"));
    awaitAllNics();
    nodes.remove("c").close();

    open("c", "127.0.9.3", "127.0.9.1", new Host("127.0.3.3"));

    awaitAllNics();
    assertThat(nodes.get("c").claim(0x020000000001L).join().node()).isEqualTo("c");
  }

  @Test
  void aNodeWithOneAddressWorksBesideNodesWithSeveral() {
    open("a", "127.0.1.1", "127.0.1.1", new Host("127.0.1.1", "127.0.2.1"));
    open("b", "127.0.1.2", "127.0.1.1", null);
    open("c", "127.0.1.3", "127.0.1.1", new Host("127.0.1.3", "127.0.2.3"));

    awaitAllNics();
    assertThat(troubles).noneMatch(line -> line.contains("version"));
  }

  @Test
  void aNodeThatStartsWithoutItsFirstNetworkFindsTheOthersByAnAddressThatWasAddedLater()
      throws IOException {
    Host a = new Host("127.0.1.1");
    open("a", "127.0.1.1", "127.0.1.1", a);
    open("b", "127.0.1.2", "127.0.1.1", new Host("127.0.1.2", "127.0.2.2"));
    awaitAllNics();
    a.has("127.0.2.1");
    Path book = folder.resolve("log-b/b.addresses");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> Files.readString(book).contains("127.0.2.1"));

    nodes.remove("b").close();
    open("b", "127.0.1.2", "127.0.1.1", new Host("127.0.2.2"));

    awaitAllNics();
  }

  @Test
  void theOnlyVoterIsFoundAfterItHasRestartedWithAnotherAddress() {
    open("a", "127.0.1.1", "127.0.1.1", new Host("127.0.1.1"));
    open("b", "127.0.1.2", "127.0.1.1", new Host("127.0.1.2"));
    awaitAllNics();
    nodes.remove("a").close();

    open("a", "127.0.1.1", "127.0.1.1", new Host("127.0.1.7"));

    awaitAllNics();
  }

  @Test
  void aDamagedFileOfAddressesIsWrittenAnew() throws IOException {
    Path book = Files.createDirectories(folder.resolve("log-b")).resolve("b.addresses");
    Files.writeString(book, "a seventy nowhere\n");
    open("a", "127.0.1.1", "127.0.1.1", new Host("127.0.1.1", "127.0.2.1"));
    open("b", "127.0.1.2", "127.0.1.1", new Host("127.0.1.2"));

    awaitAllNics();
    assertThat(book).hasContent("a " + port + " 127.0.1.1 127.0.1.1 127.0.2.1");
  }

  @Test
  void aNodesAddressesTravelWithItsNics() {
    NodeAddress address = new NodeAddress(new Endpoint("fd00::1", 7440), "eth1", 9000, true, 0);
    Publication sent =
        new Publication("a", 1, 1, List.of(Nics.nic("a", "e0").with(List.of(address))));

    assertThat(Publication.parse(sent.bytes())).isEqualTo(sent);
    assertThatIllegalArgumentException()
        .as("a name would be looked up")
        .isThrownBy(() -> new NodeAddress(new Endpoint("beta", 7440), "eth1", 1500, false, 0));
  }
}
