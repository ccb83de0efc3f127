package braid.daemon.host.rights;

import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a node may do, either as this process or as the packaged service. Any thread.
///
/// @param service      whether these are the rights of `braid.service`
/// @param root         whether the node runs as root
/// @param capabilities those of [Capability] that it has
/// @param lockedBytes  the limit on locked memory; [Long#MAX_VALUE] if none applies
/// @param fileAllows   whether a device file's owner, group and mode let the node use it
/// @param unitAllows   whether the unit's device policy does. A process cannot tell the two apart,
///     so for this process it is false also where only the file forbids it
public record NodeRights(
    boolean service,
    boolean root,
    Set<Capability> capabilities,
    long lockedBytes,
    Predicate<Path> fileAllows,
    Predicate<Path> unitAllows) {
  /// The capabilities that matter to a node, with their numbers in linux/capability.h.
  public enum Capability {
    CAP_NET_ADMIN(12),
    CAP_NET_RAW(13),
    CAP_IPC_LOCK(14);

    private final int number;

    Capability(int number) {
      this.number = number;
    }
  }

  private static final String UNIT = "braid.service";
  private static final int PATIENCE_SECONDS = 20;
  private static final String PROPERTIES =
      "LoadState,User,Group,SupplementaryGroups,AmbientCapabilities,CapabilityBoundingSet,"
          + "LimitMEMLOCKSoft,DevicePolicy,DeviceAllow";

  /// Returns the rights of this process.
  ///
  /// @param root the folder that has `proc`
  public static NodeRights ofThisProcess(Path root) {
    Path self = root.resolve("proc/self");
    long mask =
        Long.parseUnsignedLong(find(self, "status", "^CapEff:\\s*([0-9a-f]+)").orElse("0"), 16);
    Set<Capability> had = having(capability -> (mask >> capability.number & 1) == 1);
    boolean service = find(self, "cgroup", "/(" + Pattern.quote(UNIT) + ")$").isPresent();
    String user = System.getProperty("user.name", "");
    return new NodeRights(
        service,
        find(self, "status", "^Uid:\\s*\\d+\\s+(0)\\s").isPresent(),
        had,
        limit(find(self, "limits", "^Max locked memory\\s+(\\w+)").orElse(""), had),
        // The package gives the service's user a group of the same name.
        file -> Files.isWritable(file) || modeAllows(file, user, List.of(user)),
        Files::isWritable);
  }

  /// Asks systemd for the rights that the service has at its next start.
  ///
  /// @return empty if the package is not installed, or systemd does not answer
  public static Optional<NodeRights> ofService() {
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return Optional.empty();
    }
    try {
      List<String> show = List.of("systemctl", "show", "--property=" + PROPERTIES, UNIT);
      return ofUnit(ProgramRun.of(show, Duration.ofSeconds(PATIENCE_SECONDS)).output());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Reads the output of `systemctl show`; empty for a unit that is not loaded.
  public static Optional<NodeRights> ofUnit(String shown) {
    Map<String, List<String>> unit =
        shown
            .lines()
            .map(line -> line.split("=", 2))
            .filter(pair -> pair.length == 2)
            .collect(
                Collectors.groupingBy(
                    pair -> pair[0], Collectors.mapping(pair -> pair[1], Collectors.toList())));
    if (!words(unit, "LoadState").contains("loaded")) {
      return Optional.empty();
    }
    String user = words(unit, "User").stream().findFirst().orElse("root");
    boolean root = user.equals("root") || user.equals("0");
    List<String> bounding = words(unit, "CapabilityBoundingSet");
    List<String> names =
        bounding.stream()
            .filter(name -> root || words(unit, "AmbientCapabilities").contains(name))
            .toList();
    Set<Capability> had = having(one -> names.stream().anyMatch(one.name()::equalsIgnoreCase));
    List<String> groups =
        Stream.of("Group", "SupplementaryGroups")
            .flatMap(key -> words(unit, key).stream())
            .toList();
    List<String> devices = unit.getOrDefault("DeviceAllow", List.of());
    boolean anyDevice =
        words(unit, "DevicePolicy").contains("auto") && words(unit, "DeviceAllow").isEmpty();
    return Optional.of(
        new NodeRights(
            true,
            root,
            had,
            limit(String.join("", words(unit, "LimitMEMLOCKSoft")), had),
            file -> root || modeAllows(file, user, groups),
            file -> anyDevice || devices.stream().anyMatch(entry -> allows(entry, file))));
  }

  /// Returns "the service" or "this user", as the subject of a message.
  public String subject() {
    return service ? "the service" : "this user";
  }

  private static List<String> words(Map<String, List<String>> unit, String key) {
    return unit.getOrDefault(key, List.of()).stream()
        .flatMap(value -> Stream.of(value.split(" ", -1)))
        .filter(word -> !word.isEmpty())
        .toList();
  }

  private static Set<Capability> having(Predicate<Capability> test) {
    return Stream.of(Capability.values()).filter(test).collect(Collectors.toUnmodifiableSet());
  }

  private static long limit(String text, Set<Capability> had) {
    boolean applies = text.matches("\\d{1,18}") && !had.contains(Capability.CAP_IPC_LOCK);
    return applies ? Long.parseLong(text) : Long.MAX_VALUE;
  }

  /// @param entry a value of `DeviceAllow=`, such as `/dev/vfio/vfio rw`
  private static boolean allows(String entry, Path file) {
    String[] parts = entry.split(" ", 2);
    if (parts.length < 2 || !parts[1].startsWith("rw")) {
      return false;
    }
    try {
      return Files.isSameFile(Path.of(parts[0]), file);
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean modeAllows(Path file, String user, List<String> groups) {
    try {
      PosixFileAttributes device = Files.readAttributes(file, PosixFileAttributes.class);
      PosixFilePermission needed =
          device.owner().getName().equals(user)
              ? PosixFilePermission.OWNER_WRITE
              : groups.contains(device.group().getName())
                  ? PosixFilePermission.GROUP_WRITE
                  : PosixFilePermission.OTHERS_WRITE;
      return device.permissions().contains(needed);
    } catch (IOException _) {
      return false;
    }
  }

  private static Optional<String> find(Path folder, String file, String regex) {
    try {
      Matcher found =
          Pattern.compile(regex, Pattern.MULTILINE).matcher(Files.readString(folder.resolve(file)));
      return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
