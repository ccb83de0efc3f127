package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.GuestPool;
import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.Features;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What one driver leaves to its device arrives as the other driver wants it, whatever each of them
/// has negotiated: two NICs of a user-mode Linux guest, joined by a cable, exchange files by TCP.
///
/// Seven guests see every pair of settings in every combination. The columns of their table are all
/// words of seven bits that begin with 0 and have four ones: of any two of them, no one is the
/// other's opposite or part of it, so each row of 00, 01, 10 and 11 is there (Kleitman and Spencer,
/// 1973).
@Tag("real")
@Tag("long")
class OffloadMatrixTest {
  private static final int GUESTS = 7;
  private static final int MEBIBYTES = 1;

  /// What can be on or off at each of the two NICs.
  private enum Setting {
    CHECKSUMS(Features.of(Feature.CSUM)),
    SEGMENTATION(
        Features.of(
            Feature.HOST_TSO4,
            Feature.HOST_TSO6,
            Feature.HOST_ECN,
            Feature.HOST_UFO,
            Feature.HOST_USO)),
    UNCHECKED(Features.of(Feature.GUEST_CSUM)),
    UNCUT(
        Features.of(
            Feature.GUEST_TSO4,
            Feature.GUEST_TSO6,
            Feature.GUEST_ECN,
            Feature.GUEST_UFO,
            Feature.GUEST_USO4,
            Feature.GUEST_USO6)),
    MERGEABLE(Features.of(Feature.MRG_RXBUF)),
    PACKED(Features.of(Feature.RING_PACKED, Feature.IN_ORDER)),
    QUEUES(Features.of(Feature.MQ, Feature.RSS, Feature.HASH_REPORT));

    final long features;

    Setting(long features) {
      this.features = features;
    }
  }

  /// The settings of the two NICs of a guest.
  record Row(List<Setting> near, List<Setting> far) {
    @Override
    public String toString() {
      return near + " to " + far;
    }
  }

  static List<Row> rows() {
    List<Integer> columns =
        IntStream.range(0, 1 << (GUESTS - 1))
            .filter(i -> Integer.bitCount(i) == 4)
            .boxed()
            .toList();
    int settings = Setting.values().length;
    return IntStream.range(0, GUESTS)
        .mapToObj(row -> new Row(on(columns, row, 0), on(columns, row, settings)))
        .toList();
  }

  private static List<Setting> on(List<Integer> columns, int row, int first) {
    return List.of(Setting.values()).stream()
        .filter(each -> (columns.get(first + each.ordinal()) >> row & 1) != 0)
        .toList();
  }

  private static NetDevice card(long mac, List<Setting> on) {
    long features = NetDevice.FEATURES;
    for (Setting each : Setting.values()) {
      features &= on.contains(each) ? -1 : ~each.features;
    }
    return new NetDevice(mac, 1500, on.contains(Setting.QUEUES) ? 4 : 1, Features.reduce(features));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void filesArriveUnchanged(Row row) {
    List<NetDevice> cards =
        List.of(card(0x0200_0000_0001L, row.near), card(0x0200_0000_0002L, row.far));
    IoUring ring = new IoUring(1024);
    Testbed testbed = Testbed.open(Path.of("target", "logs", "OffloadMatrixTest"));
    Worker worker = new Worker("devices", Clock.SYSTEM, ring, 0);
    List<VhostUserEndpoint> endpoints = new ArrayList<>();
    try {
      List<VhostNetDevice> devices = new ArrayList<>();
      List<Path> sockets = new ArrayList<>();
      GuestPool pool = new GuestPool();
      for (NetDevice card : cards) {
        String name = "nic" + devices.size();
        VhostNetDevice device = new VhostNetDevice(name, worker.clock(), ring, pool, card.pairs());
        Path socket = testbed.directory().resolve(name);
        devices.add(device);
        sockets.add(socket);
        endpoints.add(
            new VhostUserEndpoint(
                new VhostUserEndpoint.Settings(name, socket, false, card),
                device,
                worker,
                Clock.SYSTEM,
                () -> false));
      }
      worker.add(new Cable(devices.get(0).port(), devices.get(1).port()));
      worker.start();
      endpoints.forEach(VhostUserEndpoint::start);
      UmlVm vm = UmlVm.start(testbed, new UmlVm.Options("uml", 192, sockets, "10.9.0.1/24"));
      vm.awaitReady(Guest.BOOT);
      exchange(vm, cards);
    } finally {
      testbed.close();
      endpoints.forEach(VhostUserEndpoint::close);
      worker.close();
    }
    assertThat(worker.failure()).isNull();
  }

  private static void exchange(UmlVm vm, List<NetDevice> cards) {
    for (int i = 0; i < cards.size(); i++) {
      String bits = vm.check("cat /sys/class/net/eth%d/device/features".formatted(i));
      assertThat(taken(bits))
          .as("negotiated of eth" + i)
          .isEqualTo(settings(cards.get(i).features()));
      if (Feature.MQ.in(cards.get(i).features())) {
        vm.check("ethtool -L eth%d combined 4".formatted(i));
      }
    }
    vm.check(
        """
        set -e
        mount -t tmpfs tmpfs /mnt
        head -c %dM /dev/urandom > /mnt/sent
        # Input that never ends: at its end the receiver would hang up.
        mkfifo /mnt/idle
        ip netns add far
        ip link set eth1 netns far
        ip -n far address add 10.9.0.2/24 dev eth1
        ip -n far link set eth1 up
        """
            .formatted(MEBIBYTES));
    String sent = vm.check("sha256sum < /mnt/sent");
    assertThat(send(vm, "", "ip netns exec far", "10.9.0.2")).isEqualTo(sent);
    assertThat(send(vm, "ip netns exec far", "", "10.9.0.1")).isEqualTo(sent);
    for (String where : List.of("", "ip netns exec far ")) {
      // The last two columns of TCP's: RST sent, checksums that were wrong.
      assertThat(vm.check(where + "awk '/^Tcp: [0-9]/ { print $NF }' /proc/net/snmp"))
          .as("wrong checksums")
          .isEqualTo("0");
    }
  }

  /// Sends the file and gives the sum of what has arrived.
  private static String send(UmlVm vm, String from, String to, String address) {
    return vm.check(
        """
        exec 3<> /mnt/idle
        %s busybox nc -l -p 5001 > /mnt/got <&3 &
        until %s busybox nc %s 5001 < /mnt/sent 2> /dev/null; do sleep 0.1; done
        wait
        sha256sum < /mnt/got
        """
            .formatted(to, from, address));
  }

  private static String taken(String bits) {
    long features = 0;
    for (int i = 0; i < bits.length(); i++) {
      features |= bits.charAt(i) == '1' ? 1L << i : 0;
    }
    return settings(features);
  }

  private static String settings(long features) {
    return List.of(Setting.values()).stream()
        .filter(each -> (features & each.features) != 0)
        .map(Setting::name)
        .collect(Collectors.joining(" "));
  }
}
