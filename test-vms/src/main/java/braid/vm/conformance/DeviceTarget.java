package braid.vm.conformance;

import braid.tck.report.Subject;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.HugePages;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.demo.NetVhost;
import braid.vm.demo.OpenVswitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// A back-end that can be judged.
public enum DeviceTarget {
  /// A node with two guests on one NIC.
  BRAID("braid node") {
    @Override
    Running start(Testbed testbed, Namespace space, String name) {
      Path near = testbed.directory().resolve(name + "a");
      Path far = testbed.directory().resolve(name + "b");
      String guest = "vm%d=%s,nic=a0,mac=02:00:00:00:01:0%d,queues=2";
      Child node =
          BraidProgram.node(
              testbed,
              name,
              space,
              "--nic",
              "a0=tap:" + name,
              "--guest",
              guest.formatted(1, near, 1),
              "--guest",
              guest.formatted(2, far, 2));
      return new Running(node, subject(near).withFar(far));
    }
  },
  /// DPDK's testpmd, which passes frames between two net_vhost devices.
  DPDK("DPDK net_vhost") {
    @Override
    Running start(Testbed testbed, Namespace space, String name) {
      Path near = testbed.directory().resolve(name + "a");
      Path far = testbed.directory().resolve(name + "b");
      String other = "--vdev net_vhost1,queues=2,iface=" + far;
      return new Running(
          NetVhost.start(testbed, space, name, near, other, "io", 2), subject(near).withFar(far));
    }
  },
  /// Open vSwitch with DPDK, two ports of one bridge.
  OVS("Open vSwitch with DPDK") {
    @Override
    Running start(Testbed testbed, Namespace space, String name) {
      testbed.own(new HugePages(OpenVswitch.HUGE_PAGES));
      OpenVswitch made = OpenVswitch.listening(testbed, name, space);
      Child process = made.start(name + "-switch");
      Path near = made.directory().resolve("vh0");
      return new Running(process, subject(near).withFar(made.directory().resolve("vh1")));
    }
  },
  /// passt, which is its guest's gateway. Both ends of its one link are in its namespace.
  PASST("passt") {
    @Override
    Running start(Testbed testbed, Namespace space, String name) {
      if (!space.ip("link").contains("out0")) {
        space.ip("link", "add", "out0", "type", "veth", "peer", "name", "out1");
        space.address("out0", "10.7.0.2/24");
        space.ip("link", "set", "out0", "up");
        space.ip("link", "set", "out1", "up");
        space.ip("link", "set", "lo", "up");
        space.ip("route", "add", "default", "via", "10.7.0.1");
        space.run("sh", "-c", "echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range");
      }
      Path socket = testbed.directory().resolve(name);
      String program = GuestFiles.here().passt().toString();
      Child process =
          testbed.start(
              name,
              space,
              List.of(program, "--vhost-user", "--foreground", "--socket", socket.toString()));
      process.console().await(Pattern.compile("You can start qemu"), WAIT);
      return new Running(process, subject(socket));
    }
  };

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final int PATIENCE_MILLIS = 1_500;

  private final String shown;

  DeviceTarget(String shown) {
    this.shown = shown;
  }

  /// A target that serves.
  record Running(Child process, Subject subject) {}

  /// Starts it.
  ///
  /// @param name unique within the testbed
  abstract Running start(Testbed testbed, Namespace space, String name);

  static Subject subject(Path socket) {
    return new Subject(socket, PATIENCE_MILLIS, false);
  }

  @Override
  public String toString() {
    return shown;
  }
}
