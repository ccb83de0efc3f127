package braid.vm.exec;

import braid.vm.Testbed;
import braid.vm.UmlVm;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.List;

/// User-mode Linux, and the way to run programs in it: a second console for its `vmexecd`, which
/// ends in two named pipes.
///
/// @param vm       the guest
/// @param launcher starts programs there
public record UmlLink(UmlVm vm, Launcher launcher) {
  /// A terminal is throttled when it holds nearly 4 KiB, and user-mode Linux 6.1 takes no further
  /// input after that.
  private static final int BURST_BYTES = 3000;

  /// Starts a guest, and returns while it boots.
  public static UmlLink start(Testbed testbed, UmlVm.Options options) {
    Path in = testbed.directory().resolve(options.name() + ".in");
    Path out = testbed.directory().resolve(options.name() + ".out");
    Testbed.run(List.of("sh", "-c", "rm -f \"$@\"; mkfifo \"$@\"", "sh", "" + in, "" + out));
    UmlVm vm = UmlVm.start(testbed, options, in, out);
    long pid = vm.process().pid();
    GuestChannel channel =
        new GuestChannel(
            new ConsoleLog(vm.process().log()),
            () -> ProcessFamily.isStopped(pid) ? "it is paused" : null);
    channel.connect(
        () -> new FileInputStream(out.toFile()),
        () -> new FileOutputStream(in.toFile()),
        BURST_BYTES);
    return new UmlLink(vm, new GuestLauncher(options.name(), channel));
  }
}
