package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec.View;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.NodeYaml;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A running node with TAPs of the kernel: a change is made whole, or nothing of it is and the
/// operator learns why. (The kernel gives no TAP an MTU of 65535: what passes every check and fails
/// all the same.)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
class NodeChangesTest {
  private static final String ID = "bc" + ProcessHandle.current().pid() + "-";

  @TempDir Path dir;

  private Path file;
  private Node node;

  @BeforeEach
  void start() throws IOException {
    file = dir.resolve("braid.yaml");
    write(base());
    node =
        Node.start(
            NodeYaml.located(file),
            new Node.Source(file.toString(), () -> NodeYaml.located(file)),
            () -> {});
  }

  @AfterEach
  void end() {
    node.close();
    assertThat(interfaces()).isEmpty();
  }

  private static String base() {
    return """
    node: alpha
    nics:
      a0: {tap: ID0}
      a1: {tap: ID1}
    bonds:
      bond0: {members: [a0, a1]}
    guests:
      vm1: {socket: vm1.sock, bond: bond0}
    control: node.sock
    state: state.json
    """;
  }

  private void write(String text) throws IOException {
    Files.writeString(file, text.replace("ID", ID));
  }

  private static List<String> interfaces() {
    try (Netlink netlink = new Netlink()) {
      return netlink.links().stream()
          .map(Link::name)
          .filter(name -> name.startsWith(ID))
          .sorted()
          .toList();
    }
  }

  /// All that an operator sees of the wiring, as text to compare.
  private String wiring() {
    NodeView.Status status = node.status();
    return status.guests()
        + "\n"
        + status.bonds().stream().map(bond -> bond.name() + bond.mode() + bond.options()).toList()
        + "\n"
        + status.bonds().stream()
            .map(bond -> bond.members().stream().map(NodeView.Member::name).toList())
            .toList()
        + "\n"
        + status.ports().stream().map(NodeView.Port::name).toList()
        + "\n"
        + node.nics().nics().stream().map(nic -> nic.name() + nic.mtu()).toList()
        + "\n"
        + interfaces()
        + Files.exists(dir.resolve("vm1.sock"))
        + Files.exists(dir.resolve("vm2.sock"));
  }

  private void nothingChangesBy(ThrowingCallable change, String... why) {
    NodeConfig before = node.config();
    String seen = wiring();
    assertThatThrownBy(change).isInstanceOf(RefusedException.class).hasMessageContainingAll(why);
    assertThat(wiring()).isEqualTo(seen);
    assertThat(node.config()).isEqualTo(before);
    assertThat(node.status().warnings()).noneMatch(line -> line.contains("not done"));
  }

  @Test
  void aFileWhoseLastThingCannotBeOpenedChangesNothing() throws IOException {
    write(base().replace("a1: {tap: ID1}", "a1: {tap: ID1}\n  a2: {tap: ID2}\n  a3: {tap: ID3}"));
    try (Tap taken = Tap.open(ID + "3")) {
      assertThat(taken.name()).isEqualTo(ID + "3");
      nothingChangesBy(
          node::reload, "braid.yaml:6: ", "which another process holds. Stop that one");
      assertThat(interfaces()).doesNotContain(ID + "2");
    }
    assertThat(node.reload()).containsExactly("nic a2 added", "nic a3 added");
    assertThat(interfaces()).contains(ID + "2", ID + "3");
  }

  @Test
  void aFileThatFailsHalfWayIsTakenBackWhole() throws IOException {
    write(
        base()
            .replace("a0: {tap: ID0}", "a0: {tap: ID0, mtu: 65535}\n  a2: {tap: ID2}")
            .replace("[a0, a1]}", "[a0, a2], mode: balance-rr}")
            .replace("vm1: {socket: vm1.sock, bond: bond0}", "vm2: {socket: vm2.sock, nic: a2}"));
    nothingChangesBy(
        node::reload, "nic a0: cannot set the MTU of", " to 65535", "Nothing was changed");
    assertThat(node.events().subscribe(256)).isNotNull();
    write(base().replace("vm1.sock, bond", "vm1.sock, mtu: 1400, bond"));
    assertThat(node.reload()).containsExactly("guest vm1 changed");
  }

  @Test
  void viewIsOnOnlyWhereItWasAskedForAndChangesWithoutTheGuestNoticing() throws IOException {
    Map<String, String> socket = Map.of("socket", dir.resolve("vm2.sock").toString());
    assertThat(node.provisioning().addGuest("vm2", socket)).isTrue();
    assertThat(node.config().guests()).allMatch(guest -> guest.view() == View.NEUTRAL);
    for (View view : List.of(View.ON, View.OFF, View.NEUTRAL)) {
      assertThat(node.provisioning().setGuest("vm2", Map.of("view", view.text()))).isTrue();
      assertThat(node.provisioning().addGuest("vm2", socket)).isFalse();
      assertThat(node.config().guest("vm2").orElseThrow().view()).isEqualTo(view);
    }

    List<?> units = List.copyOf(node.wiring.guests());
    write(base().replace("vm1.sock, bond", "vm1.sock, view: on, bond"));
    assertThat(node.reload()).containsExactly("guest vm1 changed");
    assertThat(List.copyOf(node.wiring.guests())).isEqualTo(units);
    assertThat(node.wiring.guests()).filteredOn(guest -> guest.spec().view() == View.ON).hasSize(1);
  }

  @Test
  void whoMayConnectChangesWithoutTheGuestNoticing() throws IOException {
    Path socket = dir.resolve("vm1.sock");
    try (TestGuest guest = new TestGuest(socket)) {
      await().until(() -> node.status().guests().getFirst().attached());
      write(base().replace("vm1.sock,", "vm1.sock, socket-group: daemon, socket-mode: 600,"));
      assertThat(node.reload()).containsExactly("guest vm1 changed");
      PosixFileAttributes file = Files.readAttributes(socket, PosixFileAttributes.class);
      assertThat(file.group()).hasToString("daemon");
      assertThat(PosixFilePermissions.toString(file.permissions())).isEqualTo("rw-------");
      write(base().replace("vm1.sock,", "vm1.sock, socket-group: qemus,"));
      nothingChangesBy(node::reload, "braid.yaml:8: ", "has no such group");
      assertThat(node.status().guests().getFirst().attached()).isTrue();
      assertThat(guest.up()).isTrue();
    }
    // The next front-end finds the new socket served.
    try (TestGuest _ = new TestGuest(socket)) {
      await().until(() -> node.status().guests().getFirst().attached());
    }
  }

  @Test
  void aGuestThatMovesToANewBondKeepsItsLink() throws IOException {
    await().until(() -> node.status().bonds().getFirst().up());
    // A front-end that takes no news of the link, as QEMU's, is hung up when it goes.
    try (SocketChannel frontEnd = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      frontEnd.connect(UnixDomainSocketAddress.of(dir.resolve("vm1.sock")));
      assertThat(answer(frontEnd)).isEqualTo(20);
      write(
          base()
              .replace("[a0, a1]}", "[a0]}\n  bond1: {members: [a1]}")
              .replace("vm1.sock, bond: bond0", "vm1.sock, bond: bond1"));
      assertThat(node.reload()).contains("bond bond1 added", "guest vm1 changed");
      assertThat(node.reload()).as("all that followed is done").isEmpty();
      assertThat(answer(frontEnd)).isEqualTo(20);
    }
  }

  /// Asks for the features.
  ///
  /// @return bytes of the answer, -1 when the socket was hung up
  private static int answer(SocketChannel frontEnd) throws IOException {
    ByteBuffer question =
        ByteBuffer.allocate(12).order(ByteOrder.nativeOrder()).putInt(1).putInt(1).putInt(0);
    assertThat(frontEnd.write(question.flip())).isEqualTo(12);
    return frontEnd.read(ByteBuffer.allocate(64));
  }

  @Test
  void aNicThatCannotBePluggedInLeavesNothingBehind() {
    nothingChangesBy(
        () -> node.addNic(new NodeView.NicSpec("a2", Map.of("tap", ID + "2", "mtu", "65535"))),
        "cannot set the MTU",
        "Nothing was changed");
    nothingChangesBy(
        () ->
            node.addNic(
                new NodeView.NicSpec(
                    "a2", Map.of("tap", ID + "2", "bridge", ID + "b", "uplink", "nosuch7"))),
        "there is no such interface");
    nothingChangesBy(
        () -> node.addNic(new NodeView.NicSpec("a2", Map.of("tap", ID + "0"))),
        "two NICs use the TAP");
    nothingChangesBy(
        () -> node.addNic(new NodeView.NicSpec("a2", Map.of("tap", ID + "2", "bonds", "bond9"))),
        "there is no bond 'bond9'");
    nothingChangesBy(
        () -> node.addNic(new NodeView.NicSpec("a2", Map.of("tap", "lo"))), "that is not a TAP");
    node.addNic(new NodeView.NicSpec("a2", Map.of("tap", ID + "2", "bonds", "bond0")));
    assertThat(node.config().bond("bond0").orElseThrow().members()).hasSize(3);
  }

  @Test
  void optionsOfABondAreOneChange() {
    nothingChangesBy(
        () -> node.setOptions("bond0", Map.of("hold", "1s", "primary", "zz")), "not a member");
    nothingChangesBy(
        () -> node.setOptions("bond0", Map.of("arp-target", "10.0.0.1", "arp-missed", "0")),
        "'arp-missed'");
    nothingChangesBy(() -> node.setMode("bond0", "best"), "Choose one of");
    nothingChangesBy(() -> node.setActive("bond0", "zz"), "no member 'zz'");
    node.setMode("bond0", "balance-rr");
    nothingChangesBy(
        () -> node.setActive("bond0", "a0"), "in mode balance-rr, which uses all members alike");
    node.setMode("bond0", "active-backup");
    node.setOptions("bond0", Map.of("arp-target", "10.0.0.1", "arp-interval", "1s"));
    assertThat(node.status().bonds().getFirst().options())
        .containsEntry("monitors", "carrier+ccm+arp")
        .containsEntry("arp-target", "10.0.0.1")
        .containsEntry("arp-interval", "1s");
    node.setOptions("bond0", Map.of("arp-target", ""));
    assertThat(node.status().bonds().getFirst().options())
        .containsEntry("monitors", "carrier+ccm")
        .doesNotContainKey("arp-target");
  }

  @Test
  void aSecondNodeWithTheSameThingsDoesNotStart() throws IOException {
    Path other = dir.resolve("other.yaml");
    Files.writeString(other, Files.readString(file).replace("node.sock", "other.sock"));
    assertThatThrownBy(() ->
            Node.start(NodeYaml.located(other), new Node.Source(other.toString(), null), () -> {}))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(other + ":3: the TAP of nic 'a0' is " + ID + "0")
        .hasMessageContaining("another process holds");
    assertThat(interfaces()).containsExactly(ID + "0", ID + "1");
    assertThat(dir.resolve("vm1.sock")).exists();
  }

  @Test
  void aRefusedFileIsAnEventWithItsReason() throws IOException {
    write("nicz: {}\n");
    nothingChangesBy(node::reload, "braid.yaml:1: unknown key 'nicz'");
    node.reloadQuietly();
    assertThat(new NodeEvent.ConfigRefused("f", "why").warning()).isTrue();
  }
}
