package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Level;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A guest whose frames a running node keeps dropping is named in a warning, and its remedy works.
@Tag("real")
@Tag("extended")
class CutOffGuestTest extends GuestOnLanFixture {
  private static final long STATION = 0x0200_0000_0077L;

  private Optional<Condition> condition(String kind) {
    return node.status().conditions().stream().filter(each -> each.kind().equals(kind)).findAny();
  }

  private Condition warning(String kind, Runnable traffic) {
    Condition found =
        await()
            .until(
                () -> {
                  traffic.run();
                  return condition(kind);
                },
                Optional::isPresent)
            .orElseThrow();
    assertThat(found.level()).isEqualTo(Level.WARNING);
    return found;
  }

  private void follow(Condition warning) {
    Matcher command =
        Pattern.compile("'braid guests set (\\S+) mac=(\\S+) allow=(\\S+)'")
            .matcher(warning.remedy());
    assertThat(command.find()).as(warning.remedy()).isTrue();
    Map<String, String> settings = Map.of("mac", command.group(2), "allow", command.group(3));
    assertThat(node.provisioning().setGuest(command.group(1), settings)).isTrue();
    assertThat(condition(warning.kind())).isEmpty();
  }

  private static ByteBuffer broadcast(long source, int type, int bytes) {
    return put(put(ByteBuffer.allocate(bytes), -1), source).putShort((short) type);
  }

  private static ByteBuffer put(ByteBuffer frame, long mac) {
    return frame.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void aContainerWithAnAddressOfItsOwn(String transparent) {
    set(Map.of("transparent", transparent));
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
      Condition warning = warning("guest-address", () -> machine.send(CONTAINER));
      assertThat(warning.text()).contains("guest vm1", text(CONTAINER));

      follow(warning);

      reachesTheLan(machine, CONTAINER);
      reachesTheLan(machine, MACHINE);
    }
  }

  @Test
  void aPerNicMachineWithItsOldAddress() {
    set(Map.of("transparent", "on", "per-nic", "on"));
    try (TestGuest machine = connect("vm1")) {
      follow(warning("guest-address", () -> machine.send(MACHINE)));
      reachesTheLan(machine, MACHINE);
    }
  }

  @Test
  void anAddressInsideArpIsAddedToThoseThatAreAllowed() {
    ByteBuffer arp = broadcast(FIXED, 0x0806, 60).putLong(0x0001_0800_0604_0001L);
    byte[] frame = put(arp, CONTAINER).putInt(0x0a00_0005).array();
    try (TestGuest machine = connect("fixed")) {
      follow(warning("guest-address", () -> machine.send(frame)));
      assertThat(unit("fixed").spec().allow()).containsExactly(FIXED + 1, CONTAINER);
    }
  }

  @Test
  void addressesThatOthersUseAreNeverAdvised() {
    try (TestGuest machine = connect("vm1")) {
      reachesTheLan(machine, MACHINE);
      Condition warning =
          warning(
              "guest-address",
              () -> {
                lan.send(STATION);
                machine.send(STATION);
                machine.send(FIXED);
              });
      assertThat(warning.text()).contains(text(STATION), text(FIXED), "another guest");
      assertThat(warning.remedy()).doesNotContain("allow", "anti-spoof", "mac=");
    }
    await().until(() -> condition("guest-address").isEmpty());
  }

  @Test
  void aGuestWithoutAntiSpoofingThatUsesAnothersAddress() {
    set(Map.of("anti-spoof", "off"));
    try (TestGuest machine = connect("vm1");
        TestGuest owner = connect("fixed")) {
      reachesTheLan(owner, FIXED);
      assertThat(warning("guest-address", () -> machine.send(FIXED)).line())
          .contains("guest vm1", text(FIXED), "another guest")
          .doesNotContain("allow");
    }
  }

  @Test
  void aRefusedGuestIsNotAdvisedToTakeTheAddress() {
    try (TestGuest machine = connect("vm1")) {
      await()
          .until(() -> {
            machine.send(FIXED);
            return condition("guest-refused").isPresent();
          });
      Condition fault = condition("guest-refused").orElseThrow();
      assertThat(fault.level()).isEqualTo(Level.FAULT);
      assertThat(fault.remedy()).doesNotContain("'mac'");
    }
  }

  @Test
  void tagsAtAnAccessPort() {
    byte[] tagged = broadcast(MACHINE, 0x8100, 64).putInt(0x001e_88b5).array();
    try (TestGuest machine = connect("access")) {
      assertThat(warning("guest-vlan", () -> machine.send(tagged)).line())
          .contains("guest access", text(MACHINE), "VLAN 30", "'vlan'");
    }
  }

  @Test
  void aGuestThatTakesNoFramesUntilItResumes() {
    try (TestGuest machine = connect("fixed")) {
      Runnable burst =
          () -> {
            for (int i = 0; i < 30; i++) {
              lan.send(STATION);
            }
          };
      assertThat(warning("guest-stalled", burst).text()).contains("guest fixed", text(FIXED));

      await()
          .until(() -> {
            lan.send(STATION);
            return machine.received(STATION) > 0 && condition("guest-stalled").isEmpty();
          });
    }
  }

  @Test
  void anAddedDeviceThatIsUsedWithoutTheFrontEnd() {
    set(Map.of("transparent", "on"));
    try (TestGuest added = connect("vm1@2")) {
      assertThat(warning("lasting-drops", () -> added.send(added.offered())).line())
          .contains("guest vm1:2", text(added.offered()), "first interface");
    }
  }

  @Test
  void framesAboveTheMtuOfTheReceiver() {
    byte[] large = broadcast(MACHINE, 0x88b5, 1814).array();
    try (TestGuest machine = connect("vm1");
        TestGuest _ = connect("fixed")) {
      assertThat(warning("lasting-drops", () -> machine.send(large)).line())
          .contains("guest fixed", text(FIXED), "'mtu'");
    }
  }

  @Test
  void framesAboveTheMtuOfTheNicNameTheirSender() throws Exception {
    String veth = "bv" + ProcessHandle.current().pid();
    ip("link add " + veth + " up type veth peer name " + veth + "p");
    try {
      ip("link set " + veth + "p up");
      node.provisioning().addNic(new NodeView.NicSpec("wire", Map.of("packet", veth)));
      Map<String, String> settings = Map.of("nic", "wire", "socket", folder + "/big.sock");
      assertThat(node.provisioning().addGuest("big", settings)).isTrue();
      byte[] large = broadcast(MACHINE, 0x88b5, 1814).array();
      try (TestGuest machine = connect("big")) {
        assertThat(warning("lasting-drops", () -> machine.send(large)).line())
            .contains("port wire", "guest big", text(MACHINE), "1800 bytes");
      }
    } finally {
      ip("link del " + veth);
    }
  }

  private static void ip(String arguments) throws Exception {
    assertThat(new ProcessBuilder(("ip " + arguments).split(" ")).start().waitFor()).isZero();
  }

  @Test
  void anInvalidSourceAddress() {
    try (TestGuest machine = connect("fixed")) {
      assertThat(warning("lasting-drops", () -> machine.send(0)).text())
          .contains("guest fixed", "tx_drop_source_invalid");
    }
  }
}
