package braid.bench;

import braid.vm.JavaProcess;
import java.nio.file.Path;
import java.util.List;

/// Two sides that carry the same frames: ours, and DPDK's.
interface Contest {
  /// The processor of both devices; they run in turn.
  int DEVICE_CPU = 0;

  /// The processor of both front-ends.
  int FRONT_CPU = 1;

  /// Name of the path that is measured, in the results.
  String path();

  /// What is compared, for people.
  default String subject() {
    return "DPDK's virtio-user against braid, beside net_vhost";
  }

  /// How long our side runs before the first sample, so that its code is compiled.
  int warmMillis();

  /// The same for the other side.
  default int peerWarmMillis() {
    return 100;
  }

  /// Starts our side.
  ///
  /// @param directory for its sockets
  Side ours(Path directory);

  /// Starts the other side.
  ///
  /// @param directory for its sockets
  Side peer(Path directory);

  private static Side netVhost(Path directory, RingKind ring, String name) {
    List<Path> sockets = List.of(directory.resolve(name));
    return new Side(new Side.NetVhost(sockets, DEVICE_CPU), sockets, FRONT_CPU, ring);
  }

  /// One guest whose frames come back to it.
  ///
  /// @param ring      what the front-ends ask for
  /// @param selfCheck net_vhost on both sides
  /// @param jvmArgs   further arguments of our device's JVM
  record Loop(RingKind ring, boolean selfCheck, List<String> jvmArgs) implements Contest {
    @Override
    public String path() {
      return ring.path + "-loop";
    }

    @Override
    public int warmMillis() {
      return 2_000;
    }

    @Override
    public Side ours(Path directory) {
      if (selfCheck) {
        return netVhost(directory, ring, "ours");
      }
      Path socket = directory.resolve("ours");
      return new Side(
          new Side.Braid(socket, DEVICE_CPU, Long.MAX_VALUE, jvmArgs),
          List.of(socket),
          FRONT_CPU,
          ring);
    }

    @Override
    public Side peer(Path directory) {
      return netVhost(directory, ring, "peer");
    }
  }

  /// Our driver beside DPDK's, each with its frames returned by a net_vhost of its own. Both with
  /// packed rings, because our driver takes them where they are offered.
  record Driver() implements Contest {
    @Override
    public String path() {
      return RingKind.PACKED.path + "-driver";
    }

    @Override
    public String subject() {
      return "our driver and net_vhost, beside DPDK's virtio-user and net_vhost";
    }

    @Override
    public int warmMillis() {
      return 2_000;
    }

    @Override
    public Side ours(Path directory) {
      Path socket = directory.resolve("ours");
      return new Side(
          new Side.NetVhost(List.of(socket), DEVICE_CPU),
          () -> new BraidDriver(socket, FRONT_CPU, Long.MAX_VALUE));
    }

    @Override
    public Side peer(Path directory) {
      return netVhost(directory, RingKind.PACKED, "peer");
    }
  }

  /// The port of our SSI stack beside DPDK's net_bonding, each in active-backup over two net_vhosts
  /// of its own that return its frames.
  record Bond() implements Contest {
    @Override
    public String path() {
      return RingKind.PACKED.path + "-driver, bonded";
    }

    @Override
    public String subject() {
      return "our SSI stack over two devices, beside DPDK's net_bonding over two virtio-users";
    }

    @Override
    public int warmMillis() {
      return 4_000;
    }

    @Override
    public Side ours(Path directory) {
      List<Path> sockets = List.of(directory.resolve("ours0"), directory.resolve("ours1"));
      return new Side(devices(sockets), () -> BraidDriver.bonded(sockets, FRONT_CPU));
    }

    @Override
    public Side peer(Path directory) {
      Path first = directory.resolve("peer0");
      Path second = directory.resolve("peer1");
      return new Side(
          devices(List.of(first, second)), () -> Testpmd.bonding(first, second, FRONT_CPU));
    }

    private static Side.Device devices(List<Path> sockets) {
      return new Side.NetVhost(Testpmd.swappingNetVhost(sockets, DEVICE_CPU));
    }
  }

  /// Two guests that send to each other: through the switch of a `braid node`, with its counters
  /// and its check of addresses, and through a testpmd that only forwards.
  ///
  /// @param ring      what the front-ends ask for
  /// @param selfCheck net_vhost on both sides
  record Switch(RingKind ring, SwitchTraffic traffic, boolean selfCheck) implements Contest {
    @Override
    public String path() {
      String rings = (traffic.needsOurDriver() ? RingKind.PACKED : ring).path;
      return rings + "-switch" + (traffic == SwitchTraffic.IPV4 ? "" : ", " + traffic.word());
    }

    @Override
    public String subject() {
      return traffic.needsOurDriver()
          ? "our driver against braid, beside net_vhost"
          : Contest.super.subject();
    }

    /// A node compiles later: it must not take processors from its guests at its start.
    @Override
    public int warmMillis() {
      return 15_000;
    }

    @Override
    public Side ours(Path directory) {
      List<Path> sockets = List.of(directory.resolve("ours0"), directory.resolve("ours1"));
      if (selfCheck) {
        return side(new Side.NetVhost(sockets, DEVICE_CPU), sockets);
      }
      if (traffic == SwitchTraffic.UPLINK) {
        String[] args = sockets.stream().map(Path::toString).toArray(String[]::new);
        return side(
            new Side.Braid(JavaProcess.line(UplinkBackend.class, List.of(), args), DEVICE_CPU),
            sockets);
      }
      return side(new NodeDevice(directory, sockets, DEVICE_CPU, ""), sockets);
    }

    @Override
    public Side peer(Path directory) {
      List<Path> sockets = List.of(directory.resolve("peer0"), directory.resolve("peer1"));
      return side(new Side.NetVhost(sockets, DEVICE_CPU), sockets);
    }

    @Override
    public int peerWarmMillis() {
      return traffic.needsOurDriver() ? 3_000 : Contest.super.peerWarmMillis();
    }

    private Side side(Side.Device device, List<Path> sockets) {
      return traffic.needsOurDriver()
          ? new Side(device, () -> new BraidDriver(sockets, FRONT_CPU, traffic))
          : new Side(device, sockets, FRONT_CPU, ring);
    }
  }
}
