package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.MacAddresses;
import braid.daemon.config.NodeYaml;
import braid.daemon.guest.GuestUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A running node whose NICs are TAPs in one bridge, which is the LAN. The guest `lan` stands for
/// the stations there.
abstract class GuestOnLanFixture {
  static final long MACHINE = 0x5254_0012_3456L;
  static final long CONTAINER = 0x0242_ac11_0002L;
  static final long FIXED = 0x0200_0000_0011L;

  private static final String FILE =
      """
      node: alpha
      nics:
        a0: {tap: ID0, bridge: IDbr}
        p0: {tap: IDp, bridge: IDbr}
      bonds:
        all: {members: [a0]}
      guests:
        vm1: {socket: vm1.sock, bond: all}
        fixed: {socket: fixed.sock, bond: all, mac: "02:00:00:00:00:11", allow: ["02:00:00:00:00:12"]}
        access: {socket: access.sock, bond: all, vlan: 20}
        lan: {socket: lan.sock, nic: p0, anti-spoof: off}
      control: node.sock
      state: state.json
      """
          .replace("ID", "bl" + ProcessHandle.current().pid() + "-");

  @TempDir Path folder;
  Node node;
  TestGuest lan;

  @BeforeEach
  void start() throws IOException {
    Path file = Files.writeString(folder.resolve("braid.yaml"), FILE);
    Node.Source source = new Node.Source(file.toString(), () -> NodeYaml.located(file));
    node = Node.start(NodeYaml.located(file), source, () -> {});
    lan = connect("lan");
  }

  @AfterEach
  void end() {
    lan.close();
    node.close();
  }

  void restart() throws IOException {
    end();
    start();
  }

  TestGuest connect(String guest) {
    return new TestGuest(folder.resolve(guest + ".sock"));
  }

  GuestUnit unit(String name) {
    return node.wiring.guests().stream()
        .filter(guest -> guest.spec().name().equals(name))
        .findAny()
        .orElseThrow();
  }

  void set(Map<String, String> settings) {
    assertThat(node.provisioning().setGuest("vm1", settings)).isTrue();
  }

  void reachesTheLan(TestGuest guest, long source) {
    lan.received(source);
    await()
        .until(() -> {
          guest.send(source);
          return lan.received(source) > 0;
        });
  }

  static String text(long mac) {
    return MacAddresses.text(mac);
  }
}
