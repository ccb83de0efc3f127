package braid.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.jextract.Sys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a newcomer meets, and that each names the remedy.
class ErrnoTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ioctl TUNSETIFF | EPERM | only root makes a TAP (CAP_NET_ADMIN); run it as root",
        "ioctl TUNSETIFF | EBUSY | another process holds this TAP",
        "ioctl TUNSETIFF | EINVAL | is not a TAP; choose another name",
        "open /dev/net/tun | EACCES | only root makes a TAP",
        "open /dev/tap17 | EPERM | in a container only if that may use the device; use 'packet'",
        "rtnetlink | EPERM | only root changes network interfaces",
        "rtnetlink | EEXIST | exists already; choose another name",
        "RTM_GETLINK | ENODEV | there is no such interface; 'ip link' lists",
        "rtnetlink | ELOOP | a bridge cannot be a port of a bridge",
        "rtnetlink | EBUSY | nomaster",
        "io_uring_setup | EPERM | kernel.io_uring_disabled=0",
        "io_uring_setup | ENOSYS | seccomp",
        "io_uring_setup | ENOMEM | ulimit -l",
        "io_uring_setup | EMFILE | ulimit -n",
        "bind | EADDRINUSE | stop the program that uses it",
        "bind | EACCES | choose another place",
        "bind | ENOENT | make it",
        "mlock | ENOMEM | LimitMEMLOCK",
        "ioctl VFIO_IOMMU_MAP_DMA | ENOMEM | LimitMEMLOCK",
        "ioctl VFIO_SET_IOMMU | EPERM | no interrupt remapping",
        "open VFIO | ENOENT | modprobe vfio-pci",
        "open VFIO | EBUSY | another process has it",
        "mmap | ENOMEM | not enough memory",
      })
  void aNumberAtACallMeansThis(String call, String errno, String meaning) {
    assertThat(ErrnoText.of(call, errno)).contains(meaning).doesNotEndWith(".");
  }

  @Test
  void theMessageSaysWhatCouldNotBeDoneWhyAndTheNumbersAtItsEnd() {
    assertThat(new LinuxException("ioctl TUNSETIFF", Sys.EBUSY(), "make TAP brd-a0"))
        .hasMessage(
            "cannot make TAP brd-a0: another process holds this TAP; stop that one (another node?)"
                + " or choose another name [ioctl TUNSETIFF: EBUSY]");
    assertThat(LinuxException.because("open", Sys.ENOENT(), "no PCI function x"))
        .hasMessage("no PCI function x [open: ENOENT]");
  }
}
