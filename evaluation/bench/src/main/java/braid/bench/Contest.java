package braid.bench;

import braid.bench.Generator.Role;
import braid.ssi.BondMode;
import braid.vm.JavaProcess;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Two sides that carry the same frames: ours, and DPDK's.
interface Contest {
  /// The processor of both devices; they run in turn.
  int DEVICE_CPU = 0;

  /// The processor of both front-ends.
  int FRONT_CPU = 1;

  /// The devices of a bond, or the guests of a switch, where no more are asked for.
  int PORTS = 2;

  /// Where sides are started.
  ///
  /// @param testbed   owns their processes
  /// @param generator the program of [CProgram#generator]
  /// @param ring      what the drivers use
  /// @param jvmArgs   further arguments of the JVM under test
  record Rig(Testbed testbed, Path generator, RingKind ring, List<String> jvmArgs) {
    /// Names for sockets, in a new directory.
    List<Path> sockets(int count) throws IOException {
      Path directory = Files.createTempDirectory(testbed.directory(), "");
      return IntStream.range(0, count).mapToObj(i -> directory.resolve("s" + i)).toList();
    }

    /// Gives a running device its guests.
    Side withGuests(Side.Subject device, List<Path> sockets) {
      testbed.own(device);
      return new Side(device, testbed.own(new Generator(generator, Role.GUESTS, sockets, ring)));
    }

    /// Starts devices, and then their driver.
    Side withDevices(Role role, List<Path> sockets, Supplier<Side.Subject> driver) {
      Generator devices = testbed.own(new Generator(generator, role, sockets, ring));
      return new Side(testbed.own(driver.get()), devices);
    }

    /// Starts a program that answers as a [LoopBackend] does.
    Side.Subject java(Class<?> main, int cpu, List<?> args) {
      String[] words = args.stream().map(Object::toString).toArray(String[]::new);
      return new Side.Braid(JavaProcess.line(main, jvmArgs, words), cpu);
    }

    private Side netVhost(int ports) throws IOException {
      List<Path> sockets = sockets(ports);
      return withGuests(Testpmd.netVhost(sockets, DEVICE_CPU), sockets);
    }
  }

  /// What is measured, in the results.
  String subject();

  /// What sets it apart from its [#base], as an addition to a name.
  default String variant() {
    return "";
  }

  /// The same with two ports and default settings.
  default Contest base() {
    return this;
  }

  /// How long our side runs before the first sample, so that its code is compiled.
  default int warmMillis() {
    return 2_000;
  }

  /// Starts our side.
  Side ours(Rig rig) throws IOException;

  /// Starts the other side.
  Side peer(Rig rig) throws IOException;

  /// Our device beside net_vhost, each returning the frames of one guest.
  record Device() implements Contest {
    @Override
    public String subject() {
      return "the device";
    }

    @Override
    public Side ours(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(1);
      List<?> args = List.of(sockets.getFirst(), Long.MAX_VALUE);
      return rig.withGuests(rig.java(LoopBackend.class, DEVICE_CPU, args), sockets);
    }

    @Override
    public Side peer(Rig rig) throws IOException {
      return rig.netVhost(1);
    }
  }

  /// Our driver beside virtio-user, each returning the frames of a net_vhost.
  record Driver() implements Contest {
    @Override
    public String subject() {
      return "the driver";
    }

    @Override
    public Side ours(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(1);
      return rig.withDevices(
          Role.DEVICE, sockets, () -> rig.java(EchoDriver.class, FRONT_CPU, sockets));
    }

    @Override
    public Side peer(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(1);
      return rig.withDevices(
          Role.DEVICE, sockets, () -> Testpmd.virtioUser(sockets, FRONT_CPU, rig.ring));
    }
  }

  /// The port of our SSI stack beside net_bonding over virtio-user, each answering the frames of a
  /// LAN.
  record Bond(BondMode mode, int devices) implements Contest {
    @Override
    public String subject() {
      return "the bonded port";
    }

    @Override
    public String variant() {
      return (mode == BondMode.ACTIVE_BACKUP ? "" : ", " + mode)
          + (devices == PORTS ? "" : ", " + devices + " devices");
    }

    @Override
    public Contest base() {
      return new Bond(mode, PORTS);
    }

    @Override
    public int warmMillis() {
      return 4_000;
    }

    @Override
    public Side ours(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(devices);
      List<Object> args = new ArrayList<>(sockets);
      args.addFirst(mode);
      return rig.withDevices(Role.LAN, sockets, () -> rig.java(EchoDriver.class, FRONT_CPU, args));
    }

    @Override
    public Side peer(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(devices);
      return rig.withDevices(
          Role.LAN, sockets, () -> Testpmd.bonding(sockets, FRONT_CPU, rig.ring, mode));
    }
  }

  /// Two guests that send to each other: through the switch of a `braid node`, with its counters,
  /// and through two net_vhost ports that only forward.
  ///
  /// @param guests    of the node; all but two are attached and silent. The peer always has two
  /// @param antiSpoof the node checks the addresses of the two; otherwise it learns them
  record Switch(int guests, boolean antiSpoof) implements Contest {
    @Override
    public String subject() {
      return "guest to guest";
    }

    @Override
    public String variant() {
      return (guests == PORTS ? "" : ", " + guests + " guests")
          + (antiSpoof ? "" : ", anti-spoof off");
    }

    @Override
    public Contest base() {
      return new Switch(PORTS, /* antiSpoof= */ true);
    }

    /// A node has more to compile, and its compilers share the pollers' processors.
    @Override
    public int warmMillis() {
      return 15_000;
    }

    @Override
    public Side ours(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(guests);
      String jvm = String.join(" ", rig.jvmArgs);
      Side side =
          rig.withGuests(
              new NodeDevice(sockets, DEVICE_CPU, jvm, antiSpoof ? 0 : PORTS),
              sockets.subList(0, PORTS));
      if (guests > PORTS) {
        IdleGuests.attach(rig.testbed, sockets.subList(PORTS, guests), 1);
      }
      return side;
    }

    @Override
    public Side peer(Rig rig) throws IOException {
      return rig.netVhost(PORTS);
    }
  }

  /// The same between a guest and the uplink of a switch ([UplinkBackend]).
  record Uplink() implements Contest {
    @Override
    public String subject() {
      return "a switch alone";
    }

    @Override
    public int warmMillis() {
      return 4_000;
    }

    @Override
    public Side ours(Rig rig) throws IOException {
      List<Path> sockets = rig.sockets(PORTS);
      return rig.withGuests(rig.java(UplinkBackend.class, DEVICE_CPU, sockets), sockets);
    }

    @Override
    public Side peer(Rig rig) throws IOException {
      return rig.netVhost(PORTS);
    }
  }
}
