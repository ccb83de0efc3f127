package braid.cli.image;

import braid.tck.program.GuestImage;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name the user's own guest, for the kit and for `./dev vm`.
public final class ImageOptions {
  @Option(names = "--kernel", paramLabel = "FILE", description = "Boot this kernel in QEMU.")
  private @Nullable Path kernel;

  @Option(names = "--initrd", paramLabel = "FILE", description = "The kernel's initial RAM disk.")
  private @Nullable Path initrd;

  @Option(
      names = "--append",
      paramLabel = "TEXT",
      description = "The kernel's command line; default '" + GuestImage.DEFAULT_APPEND + "'.")
  private @Nullable String append;

  @Option(
      names = "--disk",
      paramLabel = "FILE",
      description = "Boot with this image as a virtio disk. It is never written.")
  private @Nullable Path disk;

  /// Made by picocli.
  public ImageOptions() {}

  /// Returns what the options name. The files have not been checked.
  @SuppressWarnings("exports") // The one other module that sees this also reads the kit.
  public GuestImage image() {
    return new GuestImage(kernel, initrd, append, disk);
  }
}
