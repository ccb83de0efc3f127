package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NodeYaml;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes of one machine whose NICs are in one bridge.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
class SharedBridgeTest {
  private static final String ID = "bs" + ProcessHandle.current().pid() + "-";
  private static final String BRIDGE = ID + "br";

  @TempDir Path dir;

  private final Netlink netlink = new Netlink();

  @AfterEach
  void end() {
    netlink.link(BRIDGE).ifPresent(link -> netlink.delete(link.index()));
    netlink.close();
  }

  private Node start(String name) throws IOException {
    Path file = dir.resolve(name + ".yaml");
    Files.writeString(
        file,
        """
        node: NAME
        nics: {n0: {tap: IDNAME, bridge: IDbr}}
        guests: {vm1: {socket: NAME.vm1, nic: n0}}
        control: NAME.sock
        """
            .replace("ID", ID)
            .replace("NAME", name));
    return Node.start(NodeYaml.located(file), new Node.Source(name, null), () -> {});
  }

  private boolean inBridge(String tap) {
    Link bridge = netlink.requireLink(BRIDGE);
    return netlink.link(ID + tap).filter(link -> link.master() == bridge.index()).isPresent();
  }

  @Test
  void theBridgeStaysUntilTheLastOfThemEndsWhoeverMadeIt() throws IOException {
    try (Node _ = start("b")) {
      try (Node _ = start("a")) {
        assertThat(inBridge("a")).isTrue();
        assertThat(inBridge("b")).isTrue();
      }
      assertThat(inBridge("b")).isTrue();
    }
    assertThat(netlink.link(BRIDGE)).isEmpty();

    Node first = start("a");
    try (Node _ = start("b")) {
      first.close();
      assertThat(inBridge("b")).as("made by the other, which has ended").isTrue();
      assertThat(netlink.link(ID + "a")).isEmpty();
    }
    assertThat(netlink.link(BRIDGE)).isEmpty();
  }

  /// A random address, as a bond or a veth has, may be higher than the TAP's usual one.
  @Test
  void aBridgeKeepsTheAddressThatItTookFromAPort() throws IOException {
    long high = 0xfeff_ff00_0001L;
    assertThat(netlink.createBridge(BRIDGE)).isTrue();
    try (Tap port = Tap.open(ID + "p")) {
      netlink.setMac(netlink.requireLink(port.name()).index(), high);
      netlink.join(port.name(), BRIDGE);
      try (Node _ = start("a")) {
        assertThat(inBridge("a")).isTrue();
        assertThat(netlink.requireLink(BRIDGE).mac()).isEqualTo(high);
      }
    }
  }
}
