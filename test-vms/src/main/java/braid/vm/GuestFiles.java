package braid.vm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Where `./dev setup` put the parts of guests: `$BRAID_CACHE`, or `~/.cache/braid`.
///
/// @param cache the directory
public record GuestFiles(Path cache) {
  /// The files of this machine.
  public static GuestFiles here() {
    String set = System.getenv("BRAID_CACHE");
    // ./dev uses HOME, which in containers often differs from the account's directory.
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return new GuestFiles(
        set != null && !set.isEmpty() ? Path.of(set) : Path.of(home, ".cache", "braid"));
  }

  /// The kernel, unpacked.
  public Path kernel() {
    return present("guest/vmlinux");
  }

  /// The initial file system of both guests of QEMU.
  public Path initramfs() {
    return present("guest/initramfs.cpio");
  }

  /// The Java runtime as a disk.
  public Path jreDisk() {
    return present("guest/jre.squashfs");
  }

  /// The traffic program, static: runs on the host too.
  public Path traffic() {
    return present("guest/traffic");
  }

  /// The program that shows which slave the kernel's bonding driver picks, static.
  Path bondChoices() {
    return present("guest/bond-choices");
  }

  /// The program that runs the commands of a test cluster in a guest, static.
  public Path vmexecd() {
    return present("guest/vmexecd");
  }

  /// The lines of `/etc/hosts` for the computers of a test cluster.
  public Path lanHosts() {
    return present("guest/lan-hosts");
  }

  /// A directory for the PATH, whose `reboot`, `poweroff`, `halt` and `shutdown` refuse.
  public Path noPower() {
    return present("guest/no-power");
  }

  /// The first program of a user-mode Linux guest.
  Path umlInit() {
    return present("guest/uml-init");
  }

  /// LD_PRELOAD for user-mode Linux: each library mends one of its faults.
  String umlPreload() {
    return Stream.of("xstate", "timer", "idle")
        .map(name -> present("guest/uml-" + name + ".so").toString())
        .collect(Collectors.joining(":"));
  }

  /// User-mode Linux of Debian 13, independent of the distribution's version.
  Path newUml() {
    return present("uml13/linux.uml");
  }

  /// Its modules.
  Path newUmlModules() {
    return present("uml13/modules");
  }

  /// QEMU 10, independent of the distribution's version.
  public Path qemu10() {
    return present("qemu10/qemu-system-x86_64");
  }

  /// The root under which Open vSwitch with DPDK was unpacked.
  public Path openVswitch() {
    return present("openvswitch/root");
  }

  /// passt of Debian 13, which speaks vhost-user.
  public Path passt() {
    return present("passt/passt");
  }

  /// The root under which libvirt was unpacked.
  Path libvirt() {
    return present("libvirt/root");
  }

  /// The root under which virt-install was unpacked.
  Path virtinst() {
    return present("virtinst/root");
  }

  /// The files of ifupdown2 and podman, as their packages have them.
  Path bridgeUsers() {
    return present("bridge-users/root");
  }

  /// The root of a small Debian.
  ///
  /// @param release its code name
  public Path debian(String release) {
    return present("debian/" + release);
  }

  /// The directory with `prometheus` and `promtool`.
  Path prometheus() {
    return present("prometheus");
  }

  /// The directory with all parts of the guests.
  public Path guest() {
    return present("guest");
  }

  private Path present(String name) {
    Path path = cache.resolve(name);
    if (!Files.isReadable(path) && !Files.notExists(path)) {
      throw new TestbedException(
          "cannot read " + path + ": if root has made this cache, set BRAID_CACHE to your own");
    }
    if (!Files.exists(path)) {
      throw new TestbedException("there is no " + path + ": run ./dev setup");
    }
    return path;
  }
}
