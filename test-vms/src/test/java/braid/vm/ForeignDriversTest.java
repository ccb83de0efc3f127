package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// `braid conformance driver` judges Debian's Linux and firmware to the end, and finds only the
/// deviations that their sources confirm. The firmware gets its address from the kit's DHCP server.
@Tag("real")
@Tag("long")
class ForeignDriversTest {
  @TempDir Path folder;

  private final List<String> passed = new ArrayList<>();
  private final List<String> failed = new ArrayList<>();

  @Test
  void linux() throws Exception {
    GuestFiles files = GuestFiles.here();
    judge(
        "linux",
        "--kernel",
        files.kernel().toString(),
        "--initrd",
        files.initramfs().toString(),
        "--append",
        "console=ttyS0 quiet braid.ip=10.9.9.2/24");
    // Some versions leave num_buffers uninitialized.
    assertThat(failed).isSubsetOf("num buffers is 0");
    assertThat(passed).contains("merged buffers make one frame", "large frames stay intact");
  }

  /// It subtracts the legacy header from a used length, and sends without looking for free room.
  @Test
  void ipxe() throws Exception {
    judge("ipxe", "--", "-boot", "n");
    assertThat(failed)
        .isSubsetOf("what lies behind the used length is ignored", "buffers are not offered twice");
  }

  /// It uses the legacy interface, and notifies without reading the used ring's flags.
  @Test
  void ovmf() throws Exception {
    Files.writeString(
        disk().resolve("startup.nsh"),
        """
        connect -r
        ifconfig -s eth0 dhcp
        :again
        ping -n 10000 10.9.9.1
        goto again
        """);
    judgeFirmware("ovmf", "/usr/share/ovmf/OVMF.fd");
    assertThat(failed).containsExactly("it does not notify when it need not");
  }

  /// It refills its receive queue without a notification, and 2023.01 does not acknowledge the
  /// device again after its reset.
  @Test
  void uBoot() throws Exception {
    Path script = Files.writeString(folder.resolve("script"), "while true; do dhcp; done\n");
    Testbed.run(
        List.of(
            "mkimage",
            "-T",
            "script",
            "-C",
            "none",
            "-d",
            script.toString(),
            disk() + "/boot.scr"));
    judgeFirmware("u-boot", "/usr/lib/u-boot/qemu-x86/u-boot.rom");
    assertThat(failed).isSubsetOf("it notifies when it shall", "status bits come in their order");
  }

  private Path disk() throws IOException {
    return Files.createDirectories(folder.resolve("disk"));
  }

  private void judgeFirmware(String name, String image) throws Exception {
    judge(
        name,
        "--",
        "-bios",
        image,
        "-drive",
        "if=none,id=d,format=raw,file=fat:" + disk(),
        "-device",
        "virtio-blk-pci,drive=d,bootindex=0");
  }

  private void judge(String name, String... arguments) throws Exception {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "foreign-driver-" + name))) {
      Path report = testbed.logs().resolve("report.xml");
      List<String> command = new ArrayList<>(BraidProgram.command("conformance", "driver"));
      command.addAll(
          List.of(
              "--verbose", "--junit", report.toString(), "--log", testbed.logs() + "/console.log"));
      command.addAll(List.of(arguments));
      Child kit = testbed.start("kit", null, command);
      int exit = kit.awaitExit(Duration.ofMinutes(10));
      assertThat(kit.console().lines()).as("the last phase ran").contains("a full transmit ring");
      read(report);
      assertThat(exit).isEqualTo(failed.isEmpty() ? 0 : 1);
      assertThat(passed).contains("frames of every size stay intact", "ring indices wrap");
    }
  }

  private void read(Path report) throws Exception {
    NodeList tests =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(report.toFile())
            .getElementsByTagName("testcase");
    for (int i = 0; i < tests.getLength(); i++) {
      Element test = (Element) tests.item(i);
      if (test.getElementsByTagName("failure").getLength() > 0) {
        failed.add(test.getAttribute("name"));
      } else if (test.getElementsByTagName("skipped").getLength() == 0) {
        passed.add(test.getAttribute("name"));
      }
    }
  }
}
