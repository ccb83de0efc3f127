package braid.vm.image;

import braid.tck.program.StartException;
import braid.vm.Child;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.exec.Launcher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// This build's Debian package, which a cloud image gets on its seed and installs as the manual
/// says.
///
/// @param file the `.deb`
public record GuestPackage(Path file) {
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final int TIMED_OUT = 124;

  /// Training the class archives takes seconds here, and minutes in an emulated guest. The package
  /// keeps archives that are valid, and otherwise trains its own.
  private static final String TRAIN =
      """
      trap 'rm -rf "$2"' EXIT
      dpkg-deb -x "$1" "$2"
      "$2/usr/lib/braid/bin/braid" --train "$3/braid.jsa"
      """;

  /// `braid guest enable` would refuse too, but only after the slow installation.
  private static final String CHECK_KERNEL =
      """
      for module in tun vfio-pci vfio_iommu_type1; do
        modprobe $module || { echo "Use an image whose kernel has the module $module."; exit 1; }
      done
      [ -n "$(ls /sys/kernel/iommu_groups)" ] ||
        { echo "Linux $(uname -r) does not use the IOMMU. Boot it with intel_iommu=on."; exit 1; }
      """;

  /// The triggers would make a new initramfs, which only the transparent mode needs.
  private static final String INSTALL =
      """
      command -v dpkg >/dev/null || { echo "It has no dpkg. Use a Debian image."; exit 1; }
      seed=$(mktemp -d)
      mount -o ro -L %s $seed
      mkdir -p /usr/lib/braid
      cp $seed/*.jsa /usr/lib/braid/ 2>/dev/null || true
      dpkg --no-triggers -i $seed/braid.deb
      umount $seed
      """
          .formatted(CloudSeed.LABEL);

  /// An emulated guest on a busy machine needs longer than the packaged units allow. Each failover
  /// opens the console anew, because a login hangs up on those who have it open. These settings
  /// are in `/etc`, so that they outlast a reboot.
  private static final String ENABLE =
      """
      cd /etc/systemd/system
      for unit in braid-guest braid-guest-trial; do
        mkdir -p $unit.service.d
        printf '[Service]\\nTimeoutStartSec=10min\\n' >$unit.service.d/test-vm.conf
      done
      cat >/etc/braid-test-failovers <<'END'
      journalctl -f -n 0 -o cat -u braid-guest | grep --line-buffered -o 'ssi0: .* -> .*' |
        while read -r line; do echo "$line" >/dev/ttyS0; done
      END
      cat >braid-test-failovers.service <<'END'
      [Service]
      ExecStart=/bin/sh /etc/braid-test-failovers
      [Install]
      WantedBy=multi-user.target
      END
      systemctl --quiet enable braid-test-failovers
      braid guest enable --driver vfio
      systemctl start braid-test-failovers
      """;

  /// Returns the package in a checkout's build directory.
  ///
  /// @throws StartException if it was not built
  public static GuestPackage in(Path target) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(target, "braid_*.deb")) {
      for (Path each : all) {
        return new GuestPackage(each);
      }
    }
    throw new StartException("--front-end needs this build's package. Run ./dev package");
  }

  /// Puts the package on a seed that no guest has yet.
  public void addTo(CloudSeed seed, Testbed testbed) throws IOException {
    Files.copy(file, seed.directory().resolve("braid.deb"));
    Path unpacked = testbed.directory().resolve("package");
    Child training =
        testbed.start(
            "training",
            null,
            List.of("sh", "-ec", TRAIN, "-", "" + file, "" + unpacked, "" + seed.directory()));
    // A failure costs only time.
    training.awaitExit(PATIENCE);
  }

  /// Installs the package in the guest that has the seed, and enables `ssi0` on Braid's driver.
  ///
  /// @param say prints a sentence for the user
  /// @throws TestbedException with the step that failed, and its output
  public void install(Launcher guest, Consumer<String> say) {
    step(guest, CHECK_KERNEL, "the image's kernel cannot run Braid's driver");
    say.accept("The guest installs " + file.getFileName() + ".");
    step(guest, INSTALL, "the package could not be installed in the guest");
    say.accept("The guest runs 'braid guest enable --driver vfio'.");
    step(guest, ENABLE, "'braid guest enable' has failed in the guest");
    say.accept("ssi0 is up, on Braid's own driver.");
  }

  private static void step(Launcher guest, String script, String problem) {
    List<String> command = List.of("timeout", "" + PATIENCE.toSeconds(), "sh", "-ec", script);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = guest.exec(command, InputStream.nullInputStream(), output, output);
    if (status != 0) {
      String late = status == TIMED_OUT ? ", after " + PATIENCE.toMinutes() + " minutes" : "";
      String said = output.toString(StandardCharsets.UTF_8).strip();
      throw new TestbedException(problem + late + ":\n" + said);
    }
  }
}
