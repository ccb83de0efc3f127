package braid.vm.image;

import braid.tck.program.StartException;
import braid.vm.GuestFiles;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The firmware that starts a disk's boot loader.
public enum Firmware {
  /// SeaBIOS.
  BIOS,
  /// OVMF, without Secure Boot.
  UEFI;

  /// What the console shows when [#searchForLoader] has found none.
  public static final String NO_LOADER = "No UEFI loader on the disk has started";

  /// The folders below `\EFI` that distributions install into.
  private static final List<String> FOLDERS =
      List.of(
          "debian ubuntu proxmox fedora redhat centos rocky almalinux opensuse alpine arch grub systemd"
              .split(" ", -1));

  private static final List<String> LOADERS =
      List.of("shimx64.efi", "grubx64.efi", "systemd-bootx64.efi");

  private static final Path OVMF = Path.of("/usr/share/ovmf/OVMF.fd");
  private static final int SECTOR = 512;
  private static final int BOOT_CODE_BYTES = 440;
  private static final int FIRST_PARTITION_TYPE = 450;
  private static final int PARTITION_ENTRY_BYTES = 16;
  private static final byte EFI_SYSTEM_PARTITION = (byte) 0xef;
  private static final Pattern DUMP_LINE = Pattern.compile("[0-9a-f]{8}:  ((?:[0-9a-f]{2} ){16})");

  /// QEMU reads every format that it boots. Without a processor it runs none of the disk's code.
  private static final String READ_SECTORS =
      """
      printf 'qemu-io disk "read -v 0 1024"\\nquit\\n' |
        "$0" -no-user-config -nodefaults -M none -display none -monitor stdio -drive "$1"
      """;

  /// Returns the one that a disk needs, which is BIOS if it has loaders for both.
  ///
  /// @throws TestbedException if the disk is partitioned, and has no loader for either
  public static Firmware of(Path disk) {
    String drive =
        "if=none,id=disk,readonly=on,file=" + disk.toAbsolutePath().toString().replace(",", ",,");
    String dump;
    try {
      dump =
          Testbed.run(
              List.of("sh", "-c", READ_SECTORS, GuestFiles.here().qemu10().toString(), drive));
    } catch (TestbedException _) {
      // The boot will show what QEMU has against the disk.
      return BIOS;
    }
    String hex =
        DUMP_LINE
            .matcher(dump)
            .results()
            .map(line -> line.group(1).replace(" ", ""))
            .collect(Collectors.joining());
    return ofSectors(Arrays.copyOf(HexFormat.of().parseHex(hex), 2 * SECTOR));
  }

  /// @param start the first two sectors of a disk
  static Firmware ofSectors(byte[] start) {
    boolean signed = start[SECTOR - 2] == 0x55 && start[SECTOR - 1] == (byte) 0xaa;
    if (!signed || IntStream.range(0, BOOT_CODE_BYTES).anyMatch(i -> start[i] != 0)) {
      return BIOS;
    }
    boolean gpt = new String(start, SECTOR, 8, StandardCharsets.US_ASCII).equals("EFI PART");
    if (gpt
        || IntStream.range(0, 4)
            .anyMatch(i ->
                start[FIRST_PARTITION_TYPE + i * PARTITION_ENTRY_BYTES] == EFI_SYSTEM_PARTITION)) {
      return UEFI;
    }
    // A BIOS would run the empty sector, and hang.
    throw new TestbedException(
        "the disk has neither boot code nor an EFI partition. Add --kernel FILE, and root= in --append");
  }

  /// Returns a script for the UEFI shell that starts an installed boot loader.
  ///
  /// An installer records its loader in the firmware's variables, which are not part of the disk.
  /// Without them OVMF tries only the fallback loader. Then it starts its shell, which runs the
  /// `startup.nsh` of any disk.
  static String searchForLoader() {
    StringBuilder script = new StringBuilder("@echo -off\r\n");
    for (String fileSystem : List.of("fs0", "fs1")) {
      for (String folder : FOLDERS) {
        for (String loader : LOADERS) {
          String path = fileSystem + ":\\EFI\\" + folder + "\\" + loader;
          script.append("if exist " + path + " then\r\n" + path + "\r\nendif\r\n");
        }
      }
    }
    return script + "echo \"" + NO_LOADER + "\"\r\n";
  }

  /// Returns sentences for a disk from which it has started no kernel.
  public String advice() {
    return this == BIOS
        ? "A disk alone needs a boot loader for BIOS or UEFI."
        : "The firmware has no boot entries, so the disk needs the fallback boot loader \\EFI\\BOOT\\BOOTX64.EFI, or shim, GRUB or systemd-boot in a well-known distribution's folder beside it. Run 'grub-install --removable' in that system.";
  }

  /// Returns QEMU's arguments for it, with which its screen also goes to the serial port.
  ///
  /// @throws StartException if it is not installed
  public String[] qemuArguments() {
    if (this == BIOS) {
      return new String[] {"-machine", "graphics=off"};
    }
    if (!Files.isReadable(OVMF)) {
      throw new StartException(
          "the disk boots only by UEFI, and there is no " + OVMF + ". Install the package ovmf");
    }
    // Without a disk that boots, OVMF would try PXE and HTTP for minutes.
    return new String[] {
      "-bios", OVMF.toString(),
      "-fw_cfg", "name=opt/org.tianocore/IPv4Support,string=n",
      "-fw_cfg", "name=opt/org.tianocore/IPv6Support,string=n",
      "-fw_cfg", "name=opt/org.tianocore/IPv4PXESupport,string=n",
      "-fw_cfg", "name=opt/org.tianocore/IPv6PXESupport,string=n"
    };
  }
}
