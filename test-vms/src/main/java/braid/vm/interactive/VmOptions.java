package braid.vm.interactive;

import braid.cli.image.ImageOptions;
import braid.tck.program.GuestImage;
import braid.tck.program.StartException;
import braid.vm.cluster.ClusterWiring;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The options of `./dev vm` that describe the cluster and its guest.
final class VmOptions {
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,7})([MG]?)");
  private static final int LEAST_MEBIBYTES = 64;
  private static final int MOST_MEBIBYTES = 1024 * 1024;
  private static final int MOST_PROCESSORS = 64;
  private static final int MOST_MEGABITS = 100_000;

  @Option(names = "--cluster", description = "Boot on alpha, in a cluster of three hosts.")
  private boolean cluster;

  @Option(names = "--per-nic", description = "Give the guest a device for each host's NIC.")
  boolean perNic;

  @Mixin private final ImageOptions imageOptions = new ImageOptions();

  @Option(
      names = "--front-end",
      description =
          "Install this build's package in a Debian cloud image, and enable ssi0 on Braid's driver.")
  boolean frontEnd;

  @Option(
      names = "--run",
      paramLabel = "PROGRAM",
      description = "Boot without a console, run this program here, and end with its exit status.")
  @Nullable Path script;

  @Option(
      names = "--rate",
      paramLabel = "MBIT",
      description = "Limit each host's LAN port to this many Mbit/s.")
  @Nullable Integer rate;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = "The guest's memory, such as 768M or 2G; default 512M, and 1G for your own.")
  private @Nullable String memory;

  @Option(
      names = "--processors",
      paramLabel = "N",
      description = "The guest's processors; default 2 with the front-end, and otherwise 1.")
  private @Nullable Integer processors;

  @Option(
      names = "--wiring",
      paramLabel = "NAME",
      description =
          "namespaces, or sockets, which needs no privilege. The default is what this machine allows.")
  private @Nullable ClusterWiring wiring;

  @Parameters(paramLabel = "-- ARGUMENT", description = "Further arguments of QEMU.")
  List<String> qemuArguments = new ArrayList<>();

  /// @throws StartException if a value is wrong
  void check() {
    if (!qemuArguments.isEmpty() && !qemuArguments.getFirst().startsWith("-")) {
      String word = qemuArguments.getFirst();
      throw new StartException(
          "there is no command '%s'. %s"
              .formatted(word, word.equals("cluster") ? "Did you mean --cluster?" : "See --help"));
    }
    checkRange("--memory", mebibytes(LEAST_MEBIBYTES), LEAST_MEBIBYTES, MOST_MEBIBYTES, " MiB");
    checkRange("--processors", processors(1), 1, MOST_PROCESSORS, "");
    checkRange("--rate", rate == null ? 1 : rate, 1, MOST_MEGABITS, " Mbit/s");
    if (script != null && !(Files.isRegularFile(script) && Files.isExecutable(script))) {
      throw new StartException(
          "--run %s: %s"
              .formatted(
                  script,
                  Files.exists(script)
                      ? "this is no executable file. Try chmod +x"
                      : "there is no such file"));
    }
    if (frontEnd && !image().isEmpty() && image().disk() == null) {
      throw new StartException("--front-end needs a Debian cloud image. Add --disk FILE");
    }
  }

  private static void checkRange(String option, long value, int least, int most, String unit) {
    if (value < least || value > most) {
      throw new StartException(
          "%s is %d to %d%s, not %d".formatted(option, least, most, unit, value));
    }
  }

  boolean wantCluster() {
    return cluster
        || perNic
        || frontEnd
        || !image().isEmpty()
        || !qemuArguments.isEmpty()
        || Stream.of(script, rate, memory, processors).anyMatch(Objects::nonNull);
  }

  GuestImage image() {
    return imageOptions.image();
  }

  ClusterWiring wiring() {
    return wiring == null ? ClusterWiring.preferred() : wiring;
  }

  int mebibytes(int usual) {
    if (memory == null) {
      return usual;
    }
    Matcher size = SIZE.matcher(memory.toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      throw new StartException("--memory is a size such as 768M or 2G, not " + memory);
    }
    long number = Long.parseLong(size.group(1));
    return Math.clamp(size.group(2).equals("G") ? number * 1024 : number, 0, Integer.MAX_VALUE);
  }

  int processors(int usual) {
    return processors == null ? usual : processors;
  }
}
