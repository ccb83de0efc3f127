package braid.vm.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirmwareTest {
  private static byte[] disk(boolean bootCode, boolean gpt) {
    byte[] start = new byte[1024];
    start[0] = (byte) (bootCode ? 0xeb : 0);
    start[510] = 0x55;
    start[511] = (byte) 0xaa;
    if (gpt) {
      System.arraycopy("EFI PART".getBytes(StandardCharsets.US_ASCII), 0, start, 512, 8);
    }
    return start;
  }

  @Test
  void uefiIsForDisksThatABiosCannotBoot() {
    assertThat(Firmware.ofSectors(disk(true, true))).isEqualTo(Firmware.BIOS);
    assertThat(Firmware.ofSectors(new byte[1024])).isEqualTo(Firmware.BIOS);
    assertThat(Firmware.ofSectors(disk(false, true))).isEqualTo(Firmware.UEFI);
    byte[] mbr = disk(false, false);
    assertThatThrownBy(() -> Firmware.ofSectors(mbr)).hasMessageContaining("--kernel");
    mbr[466] = (byte) 0xef;
    assertThat(Firmware.ofSectors(mbr)).isEqualTo(Firmware.UEFI);
  }

  @Test
  @Tag("real")
  @Tag("sockets")
  void qemuReadsTheSectors(@TempDir Path directory) throws IOException {
    assertThat(Firmware.of(Files.write(directory.resolve("a, b"), disk(false, true))))
        .isEqualTo(Firmware.UEFI);
    assertThat(Firmware.of(Files.write(directory.resolve("short"), new byte[3])))
        .isEqualTo(Firmware.BIOS);
  }
}
