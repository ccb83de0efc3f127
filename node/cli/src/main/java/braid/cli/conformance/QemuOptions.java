package braid.cli.conformance;

import braid.cli.image.ImageOptions;
import braid.daemon.config.ConfigException;
import braid.tck.program.GuestImage;
import braid.tck.program.InstalledQemu;
import braid.tck.program.NicTransport;
import braid.tck.program.QemuCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options with which the kit boots the user's guest.
public final class QemuOptions {
  @Mixin private final ImageOptions imageOptions = new ImageOptions();

  @Option(
      names = "--qemu",
      paramLabel = "PROGRAM",
      description =
          "The QEMU to start, whose architecture decides the machine; default ${DEFAULT-VALUE}.")
  private String program = "qemu-system-x86_64";

  @Option(
      names = "--transport",
      converter = TransportName.class,
      paramLabel = "KIND",
      description =
          "How the driver reaches the NIC: ${COMPLETION-CANDIDATES}. Default: pci on x86, mmio on Arm and RISC-V, ccw on s390x.")
  private @Nullable NicTransport transport;

  @Parameters(
      paramLabel = "QEMU-ARGUMENT",
      description =
          "After '--': further arguments of QEMU. The kit adds the shared memory and the NIC.")
  private List<String> arguments = new ArrayList<>();

  @Spec private @Nullable CommandSpec spec;

  /// Gives null for an unknown name, which [#command] reports. picocli would print the whole help.
  static final class TransportName implements ITypeConverter<@Nullable NicTransport> {
    @Override
    public @Nullable NicTransport convert(String name) {
      return Stream.of(NicTransport.values())
          .filter(each -> each.toString().equalsIgnoreCase(name.replace('_', '-')))
          .findFirst()
          .orElse(null);
    }
  }

  /// Made by picocli.
  public QemuOptions() {}

  /// Returns whether an option names a guest, for which the kit starts QEMU.
  ///
  /// @throws ConfigException if the transport is unknown, or has no such guest
  public boolean namesGuest() {
    List<String> named =
        Objects.requireNonNull(spec).findOption("--transport").originalStringValues();
    if (transport == null && !named.isEmpty()) {
      throw new ConfigException(
          "--transport " + named.getLast(),
          "there is no such transport",
          Stream.of(NicTransport.values())
              .map(String::valueOf)
              .collect(Collectors.joining(", ", "Choose from ", "")));
    }
    boolean guest = !imageOptions.image().isEmpty() || !arguments.isEmpty();
    if (!guest && transport != null) {
      throw new ConfigException(
          "--transport " + transport, "the kit does not start QEMU", "Give --kernel or --disk");
    }
    return guest;
  }

  /// Returns the command for the guest of [#namesGuest].
  ///
  /// @throws braid.tck.program.StartException if QEMU is missing
  public QemuCommand command() {
    GuestImage image = imageOptions.image();
    // A whole command line may be pasted after '--'.
    if (!arguments.isEmpty() && arguments.getFirst().matches("(.*/)?qemu-(system-\\w+|kvm)")) {
      return new QemuCommand(
          InstalledQemu.find(arguments.getFirst()),
          image,
          arguments.subList(1, arguments.size()),
          transport);
    }
    return new QemuCommand(InstalledQemu.find(program), image, arguments, transport);
  }
}
