package braid.kernel;

import braid.port.text.Failures;

/// What an error number means at one of our calls, where the same number has different meanings at
/// different calls; for all other calls [Failures#meaning].
final class ErrnoText {
  private ErrnoText() {}

  /// What is wrong, and the remedy: half a sentence.
  ///
  /// @param call  as in [LinuxException#call]
  /// @param errno the number's name
  static String of(String call, String errno) {
    if (call.startsWith("io_uring")) {
      return uring(errno);
    }
    if (call.equals("ioctl TUNSETIFF")) {
      return tap(errno);
    }
    if (call.equals("open /dev/net/tun")) {
      return tap(errno);
    }
    if (call.startsWith("open /dev/tap")) {
      return macvtap(errno);
    }
    if (call.startsWith("RTM_") || call.equals("rtnetlink")) {
      return netlink(errno);
    }
    if (call.equals("open VFIO")) {
      return vfio(errno);
    }
    return switch (call) {
      case "bind", "listen" -> bind(errno);
      case "mlock", "ioctl VFIO_IOMMU_MAP_DMA" -> locked(errno);
      case "ioctl VFIO_SET_IOMMU" -> remapping(errno);
      default -> Failures.meaning(errno);
    };
  }

  private static String remapping(String errno) {
    return errno.equals("EPERM")
        ? "the IOMMU has no interrupt remapping, which VFIO needs; turn that on in the firmware or"
            + " with QEMU's intel-iommu,intremap=on, and boot without intremap=off"
        : Failures.meaning(errno);
  }

  private static String uring(String errno) {
    return switch (errno) {
      case "EPERM", "EACCES" ->
          "io_uring is switched off for this process; write kernel.io_uring_disabled=0 into"
              + " /etc/sysctl.d/90-braid.conf and run 'sysctl --system', or allow it in the"
              + " container's seccomp profile";
      case "ENOSYS" ->
          "there is no io_uring here; use Linux 6.1 or newer, or allow it in the container's"
              + " seccomp profile";
      case "ENOMEM" -> locked(errno);
      default -> Failures.meaning(errno);
    };
  }

  private static String tap(String errno) {
    return switch (errno) {
      case "EPERM", "EACCES" -> root("makes a TAP");
      case "EBUSY" ->
          "another process holds this TAP; stop that one (another node?) or choose another name";
      case "EINVAL" ->
          "an interface of this name exists and is not a TAP; choose another name, or remove it"
              + " ('ip link')";
      default -> Failures.meaning(errno);
    };
  }

  private static String macvtap(String errno) {
    return switch (errno) {
      case "EPERM", "EACCES" ->
          "only root opens it, and in a container only if that may use the device; use 'packet'"
              + " there";
      case "EBUSY" -> "too many processes hold it; stop the others";
      default -> Failures.meaning(errno);
    };
  }

  private static String vfio(String errno) {
    return switch (errno) {
      case "EPERM", "EACCES" -> "only root takes devices from the kernel; run it as root";
      case "EBUSY" -> "another process has it; stop that one";
      case "ENOENT", "ENODEV", "ENXIO" ->
          "no device is bound to vfio-pci there; load the module ('modprobe vfio-pci') and turn the"
              + " IOMMU on (in the firmware, and on Intel with the kernel argument intel_iommu=on)";
      default -> Failures.meaning(errno);
    };
  }

  private static String netlink(String errno) {
    return switch (errno) {
      case "EPERM", "EACCES" -> root("changes network interfaces");
      case "EEXIST" -> "an interface of this name exists already; choose another name";
      case "ENODEV" -> "there is no such interface; 'ip link' lists them";
      case "EBUSY" ->
          "the interface is in use (in another bridge or bond?); take it out first"
              + " ('ip link set NAME nomaster')";
      case "ELOOP" -> "a bridge cannot be a port of a bridge; choose another interface";
      case "EINVAL" -> "the kernel rejects that; choose another value or another interface";
      case "EOPNOTSUPP" ->
          "this kernel does not support that for such an interface; 'modprobe bridge tun macvtap'"
              + " may help";
      default -> Failures.meaning(errno);
    };
  }

  private static String bind(String errno) {
    return switch (errno) {
      case "EADDRINUSE" -> "it is in use; stop the program that uses it or choose another";
      case "EACCES", "EPERM" ->
          "this user may not make a socket there; run as root, or choose another place";
      case "ENOENT" -> "its directory does not exist; make it or choose another place";
      case "EINVAL" -> "a socket's path may have at most 107 bytes; choose a shorter one";
      default -> Failures.meaning(errno);
    };
  }

  private static String locked(String errno) {
    return switch (errno) {
      case "ENOMEM", "EPERM", "EAGAIN" ->
          "this process may not lock so much memory; raise the limit ('ulimit -l unlimited',"
              + " LimitMEMLOCK=infinity of a systemd unit), or run it as root";
      default -> Failures.meaning(errno);
    };
  }

  private static String root(String what) {
    return "only root " + what + " (CAP_NET_ADMIN); run it as root";
  }
}
