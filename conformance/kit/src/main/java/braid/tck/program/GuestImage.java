package braid.tck.program;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a user's guest boots from. Each part is optional.
///
/// @param kernel a file for QEMU's `-kernel`
/// @param initrd the kernel's initial RAM disk
/// @param append the kernel's whole command line, by default [#DEFAULT_APPEND]
/// @param disk   an image in any format that QEMU reads; it is never written
public record GuestImage(
    @Nullable Path kernel, @Nullable Path initrd, @Nullable String append, @Nullable Path disk) {
  /// Makes Linux use the serial console, ask for an address, and end QEMU after a panic. Under
  /// emulation its check of the timer can fail by chance, which would be such a panic.
  public static final String DEFAULT_APPEND = "console=ttyS0 ip=dhcp no_timer_check panic=-1";

  /// Returns whether no part is given.
  public boolean isEmpty() {
    return kernel == null && initrd == null && append == null && disk == null;
  }

  /// Returns the arguments with which QEMU boots it.
  ///
  /// @throws StartException if a file cannot be read, or a part needs a kernel that is not given
  public List<String> qemuArguments() {
    return qemuArguments(DEFAULT_APPEND, NicTransport.PCI);
  }

  /// @param defaultAppend the kernel's command line if none is given
  /// @param transport     that of the disk
  List<String> qemuArguments(String defaultAppend, NicTransport transport) {
    List<String> words = new ArrayList<>();
    if (kernel != null) {
      words.addAll(List.of("-kernel", readable("--kernel", kernel), "-no-reboot"));
      words.addAll(List.of("-append", append == null ? defaultAppend : append));
    } else if (initrd != null || append != null) {
      throw new StartException("--initrd and --append need a kernel. Add --kernel FILE");
    }
    if (initrd != null) {
      words.addAll(List.of("-initrd", readable("--initrd", initrd)));
    }
    if (disk != null) {
      String file = ",snapshot=on,file=" + escape(readable("--disk", disk));
      words.addAll(
          transport.isMmio()
              ? List.of(
                  "-drive",
                  "if=none,id=kit-disk" + file,
                  "-device",
                  transport.device("blk") + ",drive=kit-disk")
              : List.of("-drive", "if=virtio" + file));
    }
    return words;
  }

  /// Escapes a value for one of QEMU's comma-separated options.
  static String escape(String value) {
    return value.replace(",", ",,");
  }

  /// The path is absolute, because QEMU takes a colon in a plain name for the end of a protocol.
  private static String readable(String option, Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      String problem = Files.exists(file) ? "this is no readable file" : "there is no such file";
      throw new StartException(option + " " + file + ": " + problem + ". Check its path and mode");
    }
    return file.toAbsolutePath().toString();
  }
}
