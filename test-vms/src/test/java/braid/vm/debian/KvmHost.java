package braid.vm.debian;

import braid.control.Json;
import braid.vm.AppDisk;
import braid.vm.BraidProgram;
import braid.vm.Console;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;

/// A booted Debian 13 with the package, libvirt and AppArmor. Its emulated processor has AMD-V with
/// nested paging, so its kernel runs KVM guests even if this machine has no KVM.
///
/// One thread. It ends with its testbed.
@NullMarked
final class KvmHost {
  /// The address of the LAN's namespace.
  static final String GATEWAY = "10.77.0.1";

  private static final DebianVm.Image IMAGE = new DebianVm.Image("kvm", 2048);
  private static final List<String> HARDWARE =
      List.of(
          "-cpu", "EPYC,+svm,+npt,+vgif,+x2apic",
          "-netdev", "tap,id=eno1,ifname=to-host,script=,downscript=",
          "-device", "igb,netdev=eno1,mac=02:00:00:00:0e:01,romfile=");

  private static final String SET_UP =
      """
      name 02:00:00:00:0e:01 eno1
      ip link set eno1 up
      ip address add 10.77.0.20/24 dev eno1
      ip route add default via %1$s
      # docs/guests.md recommends this.
      echo advise >/sys/kernel/mm/transparent_hugepage/shmem_enabled
      mv %2$s app.squashfs
      chmod 644 vmlinux initramfs.cpio *.squashfs
      mv vmlinux initramfs.cpio *.squashfs %3$s
      allow_for_emulation
      systemctl enable --now --no-block braid
      until systemctl --quiet is-active braid; do sleep 5; done
      """;

  private final DebianVm vm;

  /// Boots the host on a LAN, installs the package, and waits until its node serves.
  KvmHost(Testbed testbed, Lan lan) throws IOException {
    GuestFiles guest = GuestFiles.here();
    Path app = AppDisk.braid();
    List<Path> files =
        List.of(
            DebianPackage.file(),
            DebianPackage.classArchive(testbed),
            BraidProgram.source("test-vms/src/test/resources/hypervisor.sh"),
            guest.kernel(),
            guest.initramfs(),
            guest.jreDisk(),
            app);
    vm = new DebianVm(testbed, "host", IMAGE, lan.namespace(), 1, HARDWARE, files);
    lan.namespace().ip("link", "set", "to-host", "up", "master", "br0");
    // The console is the test's log of this machine.
    vm.guest().agent().start("journalctl --follow >/dev/console");
    vm.run("test -c /dev/kvm");
    vm.run(DebianPackage.INSTALL_WITH_ARCHIVE);
    run(SET_UP.formatted(GATEWAY, app.getFileName(), KvmDomain.IMAGES));
  }

  /// Runs a script on the host, with the functions of hypervisor.sh.
  String run(String script) {
    return vm.run(". ./hypervisor.sh\n" + script);
  }

  /// Starts a domain, and returns while it boots.
  ///
  /// @return its console, which ends when its script has ended
  Console start(KvmDomain domain) {
    run("cat >domain.xml <<'END'\n" + domain.xml() + "END\nvirsh create domain.xml");
    String follow =
        "awk '{ sub(/\\r/, \"\"); print; print >\"/dev/console\"; fflush() } /%s|Kernel panic/ { exit }'"
            .formatted(KvmDomain.ENDED);
    return vm.guest()
        .agent()
        .start("(tail -n +1 -F %s 2>&1 &) | %s".formatted(domain.consoleFile(), follow))
        .output();
  }

  /// Reboots the host, which has no address afterwards.
  void reboot() {
    vm.reboot();
  }

  /// The node's status.
  JsonNode status() {
    return Json.parse(run("ask status")).required("result");
  }
}
