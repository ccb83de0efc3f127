package braid.daemon.guest;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import braid.daemon.config.GuestSpec;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.ssi.guard.GuardPort;
import braid.ssi.guard.LanStations;
import braid.ssi.guard.NodeAddresses;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.pool.AliasAddress;
import braid.ssi.pool.SharedLoad;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Three devices of one guest, each on a switch of its own, in virtual time.
class DevicePortTest {
  private static final long MS = 1_000_000;
  private static final long GUEST = 0x0200_0000_0001L;
  private static final long ALLOWED = 0x0200_0000_00aaL;
  private static final long STRANGER = 0x0200_0000_0fffL;
  private static final int BYTES = 1250;

  private final SimClock clock = new SimClock(1_000 * MS);
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(16, 2048), 64), 2048, 0);
  private final DeviceGroups groups = new DeviceGroups();

  private final class Device {
    final GuestSpec spec;
    final Switch hub;
    final DevicePort inner;
    final Port port;

    Device(GuestSpec spec) {
      this.spec = spec;
      hub = new Switch("switch", SwitchConfig.DEFAULT, clock);
      hub.carrier(LinkState.UP);
      var addresses =
          new SourceAddresses(new NodeAddresses(), mock(SourceAddresses.Guest.class), 0, 0);
      Port end = hub.attach(spec.name(), GuestUnit.endOf(spec, List.of(DevicePort.ownMac(spec))));
      inner = new DevicePort(end, hub, new SharedLoad(), groups.of(GUEST), spec, addresses, clock);
      port = new GuardPort(inner, new LanStations(hub, clock), addresses, 0, clock);
    }

    boolean sends(long source) {
      return passes(broadcast(source), port, hub.uplink());
    }

    boolean receives(long source) {
      return passes(broadcast(source), hub.uplink(), port);
    }
  }

  private List<Device> devices(String more) {
    return GuestSpec.option(
            "vm=/vm.sock,bond=all,mac=02:00:00:00:00:01,allow=02:00:00:00:00:aa,per-nic=on,"
                + "devices=lan+b/lan+c/lan"
                + more)
        .devices("a")
        .stream()
        .map(Device::new)
        .toList();
  }

  private static ByteBuffer putMac(ByteBuffer into, long mac) {
    return into.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  private static ByteBuffer header(long source, int type) {
    return putMac(putMac(ByteBuffer.allocate(BYTES), Ethernet.BROADCAST), source)
        .putShort((short) type);
  }

  private static byte[] broadcast(long source) {
    return header(source, 0x88b5).array();
  }

  private static byte[] arp(long source, long stated) {
    return putMac(header(source, Ethernet.TYPE_ARP).putLong(0x0001_0800_0604_0001L), stated)
        .array();
  }

  private boolean passes(byte[] bytes, Port in, Port out) {
    Frame[] one = {Objects.requireNonNull(pool.take())};
    one[0].plainHeader();
    one[0].write(bytes);
    in.send(one, 1);
    boolean came = out.receive(one, 1) == 1;
    if (came) {
      one[0].release();
    }
    return came;
  }

  @Test
  void aDeviceSendsFromTheSharedAddressesAndItsOwnAndFromNoOther() {
    List<Device> all = devices("");
    for (Device device : all) {
      clock.advance(100 * MS);
      assertThat(device.sends(ALLOWED)).isTrue();
      assertThat(device.sends(STRANGER)).isFalse();
      for (Device other : all) {
        assertThat(device.sends(other.spec.deviceMac("a"))).isTrue();
        assertThat(device.sends(DevicePort.ownMac(other.spec))).isEqualTo(other.equals(device));
      }
    }
  }

  private static long alias(long host, GuestSpec device) {
    return AliasAddress.of(host, AliasAddress.key(DevicePort.ownMac(device)));
  }

  @Test
  void theGuestsAliasesArePermittedAndNoOtherGuests() {
    List<Device> all = devices("");
    GuestSpec other =
        GuestSpec.option("b=/b.sock,bond=all,mac=02:00:00:00:00:02,per-nic=on,devices=lan+b/lan")
            .devices("a")
            .getLast();
    for (Device device : all) {
      for (long host : List.of(GUEST, ALLOWED)) {
        long alias = alias(host, device.spec);
        assertThat(passes(arp(alias, alias), device.port, device.hub.uplink())).isTrue();
        assertThat(device.hub.contains(alias)).isTrue();
      }
      assertThat(device.sends(alias(STRANGER, device.spec))).isFalse();
      assertThat(device.sends(alias(other.perNic().guestMac(), other))).isFalse();
    }
  }

  @Test
  void theKernelsNicReceivesForTheAliasesOfAReleasedDevice() {
    List<Device> all = devices(",transparent=on");
    Device kernel = all.getFirst();
    long alias = alias(GUEST, all.getLast().spec);
    assertThat(all.getLast().sends(alias)).isTrue();
    all.getLast().inner.release();

    Frame[] one = {Objects.requireNonNull(pool.take())};
    Ethernet.write(one[0], BYTES, alias, STRANGER, Ethernet.TYPE_IPV4);
    kernel.hub.uplink().send(one, 1);
    assertThat(kernel.port.receive(one, 1)).isOne();
    assertThat(one[0].mac(Ethernet.DESTINATION)).isEqualTo(GUEST);
    assertThat(kernel.hub.contains(alias(GUEST, all.get(1).spec))).as("never used").isFalse();
  }

  @Test
  void anAliasOutlastsAResetAndFollowsItsGuestUntilThatUsesItAgain() {
    List<Device> all = devices("");
    long alias = alias(GUEST, all.getLast().spec);
    assertThat(all.getFirst().sends(GUEST)).isTrue();
    assertThat(all.getLast().sends(alias)).isTrue();

    all.forEach(device -> device.inner.release());
    assertThat(all).as("it may run on another host now").noneMatch(it -> it.hub.contains(alias));

    for (Device active : List.of(all.getFirst(), all.get(1))) {
      assertThat(active.sends(GUEST)).isTrue();
      assertThat(all.stream().filter(it -> it.hub.contains(alias))).containsExactly(active);
      clock.advance(200 * MS);
    }
    assertThat(all.getLast().sends(alias)).isTrue();
    assertThat(all.getFirst().sends(GUEST)).isTrue();
    assertThat(all.stream().filter(it -> it.hub.contains(alias))).containsExactly(all.getLast());
  }

  @Test
  void anAliasLeavesADeviceThatLosesItsLink() {
    List<Device> all = devices("");
    long alias = alias(GUEST, all.getLast().spec);
    assertThat(all.getFirst().sends(GUEST)).isTrue();
    assertThat(all.getLast().sends(alias)).isTrue();
    all.getLast().inner.abandonAliases();
    assertThat(all.stream().filter(it -> it.hub.contains(alias))).containsExactly(all.getFirst());
    assertThat(all.get(1).sends(alias)).as("the guest may move it at once").isTrue();
  }

  @Test
  void aGuestThatUsesAllItsAliasesOnOneDeviceKeepsItsOwnAddresses() {
    String nics = IntStream.range(0, 13).mapToObj(i -> "+n" + i + "/lan").collect(joining());
    Device device = devices(nics).getFirst();
    List<Long> aliases = List.copyOf(device.spec.aliases().keySet());
    assertThat(aliases).hasSize(17 * 16);
    assertThat(aliases.stream().filter(device::sends)).hasSize(64 - 1 - 17);
    assertThat(device.spec.sharedMacs()).allMatch(device::sends);
    clock.advance(1000 * MS);
    assertThat(device.sends(aliases.getLast())).as("in place of an idle one").isTrue();
  }

  @Test
  void theKernelsNicAlwaysSendsAndGetsReleasedAddressesBack() {
    List<Device> all = devices(",transparent=on");
    Device kernel = all.getFirst();
    Device remote = all.getLast();
    assertThat(all)
        .extracting(one -> one.spec.perNic().nic("a"))
        .containsExactly("", "a/lan", "b/lan", "c/lan");
    assertThat(kernel.sends(GUEST)).isTrue();
    assertThat(remote.sends(GUEST)).isTrue();
    assertThat(passes(broadcast(GUEST), kernel.port, remote.hub.uplink())).isTrue();
    assertThat(kernel.receives(GUEST)).isFalse();
    List<Long> announced = new ArrayList<>();
    kernel.hub.onUnannounced((_, now) -> announced.add(now));

    remote.inner.release();

    assertThat(all).filteredOn(one -> one.hub.contains(GUEST)).containsExactly(kernel);
    assertThat(announced).hasSize(1);
  }

  @Test
  void aDeviceMayStateAnAddressThatAnotherHolds() {
    List<Device> all = devices("");
    Device second = all.get(1);
    long own = DevicePort.ownMac(second.spec);
    assertThat(all.getFirst().sends(GUEST)).isTrue();
    assertThat(passes(arp(own, GUEST), second.port, second.hub.uplink())).isTrue();
    assertThat(passes(arp(own, STRANGER), second.port, second.hub.uplink())).isFalse();
  }

  @Test
  void anAddressMovesWithItsFirstFrameAndLateFramesDoNotMoveItBack() {
    List<Device> all = devices("");
    assertThat(all.get(0).sends(GUEST)).isTrue();
    clock.advance(100 * MS);
    assertThat(all.get(0).sends(GUEST)).isTrue();

    assertThat(all.get(1).sends(GUEST)).isTrue();

    assertThat(all.get(0).sends(GUEST)).isFalse();
    assertThat(all).filteredOn(one -> one.hub.contains(GUEST)).containsExactly(all.get(1));
  }

  @Test
  void aGuestThatSendsThroughAllDevicesReachesTheLanThroughOne() {
    List<Device> all = devices("");
    for (int turn = 0; turn < 100; turn++) {
      assertThat(all.stream().map(one -> one.sends(GUEST))).containsExactly(true, false, false);
      clock.advance(20 * MS);
    }
    clock.advance(100 * MS);
    assertThat(all.get(2).sends(GUEST)).isTrue();
  }

  @Test
  void aDeviceWithoutLinkOrDriverKeepsNoAddress() {
    List<Device> all = devices("");
    assertThat(all.get(0).sends(GUEST)).isTrue();
    all.get(0).hub.carrier(LinkState.DOWN);
    assertThat(all.get(1).sends(GUEST)).isTrue();
    clock.advance(1_000 * MS);
    assertThat(all.get(0).sends(GUEST)).isFalse();
    assertThat(all.get(1).inner.held()).containsExactly(GUEST);

    all.get(1).inner.release();
    assertThat(all).noneMatch(one -> one.hub.contains(GUEST));
  }

  @Test
  void noFrameOfTheGuestComesBackToIt() {
    List<Device> all = devices("");
    for (Device device : all) {
      assertThat(device.receives(STRANGER)).isTrue();
      assertThat(device.receives(ALLOWED)).isFalse();
      for (Device other : all) {
        assertThat(device.receives(other.spec.deviceMac("a"))).isFalse();
        assertThat(device.receives(DevicePort.ownMac(other.spec))).isFalse();
      }
    }
  }

  @Test
  void theDevicesShareOneRateEvenly() {
    List<Device> all = devices(",rate=10");
    int[] sent = new int[all.size()];
    for (int turn = 0; turn < 30_000; turn++) {
      for (int i = 0; i < sent.length; i++) {
        Device device = all.get(i);
        sent[i] += device.port.room() > 0 && device.sends(DevicePort.ownMac(device.spec)) ? 1 : 0;
      }
      clock.advance(MS / 10);
    }
    // 10 Mbit/s for 3 s are 3,000 frames, and the burst is another 53.
    for (int frames : sent) {
      assertThat(frames).isBetween(980, 1_030);
    }
  }
}
