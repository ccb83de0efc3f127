package braid.daemon.wiring.pernic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.wiring.pernic.DeviceChoice.Device;
import braid.daemon.wiring.pernic.DeviceChoice.Nic;
import braid.daemon.wiring.pernic.DeviceChoice.Substitute;
import braid.daemon.wiring.pernic.DeviceChoice.Use;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A guest with devices for the NICs a, b and c, of which the machine lacks the last at first.
class DeviceChoiceTest {
  private final Map<String, Nic> nics = new LinkedHashMap<>();
  private final Map<String, Use> uses = new LinkedHashMap<>();
  private Optional<Substitute> substitute = Optional.empty();

  DeviceChoiceTest() {
    for (String name : List.of("a", "b", "c")) {
      nic(name, true, true);
      uses.put(name, name.equals("c") ? Use.ABSENT : Use.READY);
    }
  }

  private void nic(String name, boolean usable, boolean settled, Integer... missing) {
    nics.put(name, new Nic(name, usable, settled, List.of(missing)));
  }

  /// Each device is named as its own NIC.
  private String leadsTo(String device) {
    return substitute.filter(it -> it.device().equals(device)).map(Substitute::nic).orElse(device);
  }

  private DeviceChoice choice() {
    List<Device> devices = new ArrayList<>();
    uses.forEach((name, use) -> devices.add(new Device(name, name, leadsTo(name), use)));
    return new DeviceChoice(devices, nics);
  }

  private String step() {
    substitute = choice().substitute();
    return leadsTo("a") + leadsTo("b") + leadsTo("c");
  }

  private void strand() {
    nic("a", false, false);
    assertThat(step()).isEqualTo("abc");
    nic("b", false, false);
    assertThat(step()).isEqualTo("acc");
  }

  @Test
  void aDeviceReturnsOnlyAfterItsOwnNicsHoldTime() {
    strand();
    nic("a", true, true);
    nic("b", true, false);
    assertThat(step()).isEqualTo("acc");
    nic("b", true, true);
    assertThat(step()).isEqualTo("abc");
  }

  @Test
  void aDeviceReturnsWhenTheSubstitutesOwnDeviceIsReady() {
    strand();
    uses.put("c", Use.WAITING);
    assertThat(step()).isEqualTo("acc");
    uses.put("c", Use.READY);
    assertThat(step()).isEqualTo("abc");
  }

  @Test
  void theSubstituteOutlastsARebootButNotAnUnplug() {
    strand();
    uses.replaceAll((_, _) -> Use.ABSENT);
    assertThat(step()).isEqualTo("acc");
    assertThat(choice().withoutDevice()).isEmpty();
    uses.put("a", Use.READY);
    assertThat(step()).isEqualTo("cbc");
    assertThat(choice().withoutDevice()).containsExactly("b", "c");
  }

  @Test
  void aMachineThatBootsKeepsItsDevicesWhereTheyAre() {
    nic("a", false, false);
    uses.put("b", Use.WAITING);
    assertThat(step()).isEqualTo("abc");
  }

  @Test
  void aMachineThatWasHungUpGetsALinkAgain() {
    uses.put("a", Use.HUNG_UP);
    uses.put("b", Use.HUNG_UP);
    strand();
  }

  @Test
  void theDeviceOfARemovedNicIsLedFirst() {
    nics.remove("a");
    nic("b", false, false);
    assertThat(step()).isEqualTo("cbc");
  }

  @Test
  void aNicThatLacksAVlanIsUsedLast() {
    nic("b", true, true, 20);
    assertThat(choice().usedLast("b")).isTrue();
    nic("a", false, false);
    assertThat(step()).isEqualTo("acc");
    nic("c", false, false);
    assertThat(step()).isEqualTo("abc");
    assertThat(choice().usedLast("b")).isFalse();
  }

  @Test
  void aRunningGuestAlwaysReachesANicThatLacksFewestVlans() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      String name = List.of("a", "b", "c", "d").get(random.nextInt(4));
      switch (random.nextInt(4)) {
        case 0 -> nics.remove(name);
        case 1 -> uses.replace(name, random.nextBoolean() ? Use.READY : Use.ABSENT);
        case 2 -> nic(name, random.nextBoolean(), random.nextBoolean());
        default -> nic(name, random.nextBoolean(), random.nextBoolean(), 20);
      }
      assertThat(step()).as("a choice is stable").isEqualTo(step());
      List<String> reached =
          uses.keySet().stream()
              .filter(it -> uses.get(it) == Use.READY)
              .map(this::leadsTo)
              .toList();
      assertThat(reached).doesNotHaveDuplicates();
      List<Nic> usable = nics.values().stream().filter(Nic::usable).toList();
      if (!reached.isEmpty() && !usable.isEmpty()) {
        int fewest = usable.stream().mapToInt(nic -> nic.missing().size()).min().orElseThrow();
        assertThat(usable)
            .anyMatch(nic -> reached.contains(nic.name()) && nic.missing().size() == fewest);
      }
    }
  }
}
