package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.measure.Iperf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Drivers of virtio's legacy interface behind a node: two kinds of firmware that boot from the
/// network, and Linux.
@Tag("real")
@Tag("long")
class LegacyGuestTest {
  private static final String MAC = "02:00:00:00:00:01";
  private static final String HOST = "10.9.0.1";
  private static final String LEGACY_ONLY = ",disable-legacy=off,disable-modern=on";

  /// Feature bits (VIRTIO 5.1.3, 6).
  private static final int GUEST_ANNOUNCE = 21;

  private static final int VERSION_1 = 32;

  private Testbed testbed;
  private Namespace host;
  private Path socket;
  private Child node;

  @BeforeEach
  void open(TestInfo test) {
    testbed = Testbed.open(Path.of("target", "logs", test.getTestMethod().orElseThrow().getName()));
    host = testbed.namespace("host");
    socket = testbed.directory().resolve("vm1.sock");
    node =
        BraidProgram.node(
            testbed,
            "node",
            host,
            "--nic",
            "a0=tap:brd-a0,bridge=br0",
            "--guest",
            "vm1=" + socket + ",nic=a0");
    host.address("br0", HOST + "/24");
  }

  @AfterEach
  void close() {
    List<String> log = node.console().lines();
    testbed.close();
    assertThat(log).noneMatch(line -> line.contains("session ended"));
  }

  @Test
  void ipxeRunsAScriptFromTheNetwork() throws IOException {
    // QEMU writes the legacy device's id into its default ROM, and into no other.
    Child vm = boot(LEGACY_ONLY, "-L", "/usr/lib/ipxe/qemu");
    Matcher end = vm.console().await(Pattern.compile("booted by \\S+|No bootable"), Guest.BOOT);
    assertThat(end.group()).isEqualTo("booted by " + MAC);
  }

  /// Its own driver takes the legacy interface of QEMU's default device.
  @Test
  void ovmfLoadsItsBootFileFromTheNetwork() throws IOException {
    Child vm =
        boot(
            ",romfile=",
            "-drive",
            "if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd",
            // Its network stack needs random numbers.
            "-device",
            "virtio-rng-pci");
    vm.console().await(Pattern.compile("NBP file downloaded successfully"), Guest.BOOT);
  }

  @Test
  void linuxMovesTcpBehindTheShortHeader() {
    QemuVm vm =
        QemuVm.builder("stock")
            .more(nic(LEGACY_ONLY + ",mrg_rxbuf=off,romfile=").toArray(String[]::new))
            .address("10.9.0.2/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    String features = vm.check("cat /sys/class/net/eth0/device/features");
    assertThat(features.charAt(VERSION_1)).as(features).isEqualTo('0');
    assertThat(features.charAt(GUEST_ANNOUNCE)).as(features).isEqualTo('1');
    new Pings(100, 5, HOST).assertAnswered(vm);
    Iperf.serve(testbed, host);
    assertThat(Iperf.sample(vm, HOST, false)).isPositive();
    assertThat(Iperf.sample(vm, HOST, true)).isPositive();
  }

  private List<String> nic(String properties) {
    return List.of(
        "-chardev",
        "socket,id=node,path=" + socket,
        "-netdev",
        "vhost-user,id=net,chardev=node",
        "-device",
        "virtio-net-pci,netdev=net,mac=" + MAC + properties);
  }

  /// Starts a machine without a disk, and a server with DHCP and a boot file of 300 kB.
  private Child boot(String properties, String... more) throws IOException {
    Path files = Files.createDirectory(testbed.directory().resolve("tftp"));
    String comments = ("#" + "x".repeat(998) + "\n").repeat(300);
    Files.writeString(files.resolve("boot"), "#!ipxe\n" + comments + "echo booted by ${mac}\n");
    String server =
        "dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --log-facility=- --port=0"
            + " --user=root --interface=br0 --leasefile-ro --no-ping --dhcp-boot=boot"
            + " --dhcp-range=10.9.0.10,10.9.0.20 --enable-tftp --tftp-root="
            + files;
    Child dnsmasq = testbed.start("dnsmasq", host, List.of(server.split(" ")));
    dnsmasq.console().await(Pattern.compile("TFTP root"), Guest.BOOT);
    String machine =
        "-machine q35,memory-backend=mem -m 256M -nodefaults -nographic -serial stdio"
            + " -object memory-backend-memfd,id=mem,size=256M,share=on";
    List<String> command = new ArrayList<>(List.of(GuestFiles.here().qemu10().toString()));
    command.addAll(List.of(machine.split(" ")));
    command.addAll(nic(properties + ",bootindex=1"));
    command.addAll(List.of(more));
    return testbed.start("firmware", host, command);
  }
}
