package braid.tck.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The kit's defaults give way to the user's arguments, except where an image would be written.
class QemuCommandTest {
  private static String line(int version, boolean kvm, String arguments) {
    QemuCommand command =
        new QemuCommand(
            new InstalledQemu("qemu", version, kvm),
            new GuestImage(null, null, null, null),
            List.of(arguments.split(" ")));
    return String.join(" ", command.words(Path.of("/a,b"), false, false));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"-S|1G", "-m 512|512M", "--m 2g|2g", "-m slots=2,size=1.5G,maxmem=4G|1.5G"})
  void theSharedMemoryHasTheUsersSize(String arguments, String size) {
    assertThat(line(10, false, arguments)).contains("share=on,size=" + size + " ", "path=/a,,b");
  }

  @Test
  void kvmIsUsedWhereItCanBe() {
    assertThat(line(7, true, "-S")).contains("-accel kvm -accel tcg").doesNotContain("vectors=0");
    assertThat(line(7, true, "-accel tcg")).doesNotContain("kvm").contains("vectors=0");
    assertThat(line(10, false, "-S")).doesNotContain("kvm", "vectors=0");
  }

  @Test
  void theOptionRomIsLoadedOnlyForANetworkBoot() {
    assertThat(line(10, false, "-boot order=c,menu=on")).contains("romfile=");
    assertThat(line(10, false, "-boot n")).doesNotContain("romfile=");
    assertThat(line(10, false, "-boot menu=on,order=nc")).doesNotContain("romfile=");
  }

  @Test
  void theUsersOwnNicReplacesTheKits() {
    assertThat(line(10, false, "-device virtio-net-device,netdev=kit"))
        .doesNotContain("virtio-net-pci");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-daemonize",
        "-drive file=a,snapshot=off",
        "-blockdev file,filename=a",
        "--blockdev file,filename=a,auto-read-only=on",
        "-m much"
      })
  void unsafeArgumentsAreRefused(String arguments) {
    assertThatThrownBy(() -> line(10, false, arguments)).isInstanceOf(StartException.class);
  }
}
