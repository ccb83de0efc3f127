package braid.cli.frontend;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds files that name an old interface and that nothing translates for `ssi0`.
final class NameReferences {
  /// Files that apply network settings at boot, whichever manager configures the interface.
  private static final List<String> AT_BOOT =
      List.of(
          "/etc/rc.local",
          "/etc/sysctl.conf",
          "/etc/sysctl.d/*.conf",
          "/etc/network/routes",
          "/etc/network/if-*up.d/*",
          "/etc/networkd-dispatcher/*.d/*");

  private static final Pattern PATH = Pattern.compile("(?<![\\w./-])/(?!proc/|sys/)[\\w./-]+");
  private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\s)#.*|^\\s*;.*");

  /// A larger file is a program or data, not a script.
  private static final long SCRIPT_BYTES_MAX = 1 << 20;

  private NameReferences() {}

  /// The text of each script that a configuration names, by its path and without comments.
  static Map<String, String> scripts(GuestMachine machine, String configuration) {
    Map<String, String> scripts = new LinkedHashMap<>();
    PATH.matcher(configuration)
        .results()
        .map(MatchResult::group)
        .filter(path -> !path.startsWith("//"))
        .forEach(path -> scripts.put(path, text(machine, path)));
    return scripts;
  }

  /// Refuses if a script or a sysctl file names an old interface and not the new one. Its settings
  /// would be missing after the next boot, when no trial protects the user.
  static void requireCarriedOver(GuestMachine machine, SwitchPlan plan) {
    Map<String, String> files = new LinkedHashMap<>();
    if (plan.settings() instanceof IfupdownSettings) {
      files.putAll(scripts(machine, plan.movedConfiguration()));
    }
    AT_BOOT.stream()
        .flatMap(pattern -> FilePattern.expand(machine, pattern).stream())
        .forEach(path -> files.put(path, text(machine, path)));
    plan.renamed()
        .forEach((before, after) ->
            files.forEach((path, text) -> {
              if (names(text, before) && !names(text, after)) {
                throw UnmovableSetting.refusal(
                    "%s names %s, and would not apply to %s".formatted(path, before, after),
                    "Make it cover " + after + " too; a hook script can use $IFACE");
              }
            }));
  }

  /// The other files in /etc that name this interface and not `ssi0`, such as those of daemons.
  /// Only the user can tell whether they matter.
  static List<String> others(GuestMachine machine, String name) {
    Stream<String> skipped =
        Stream.of("network", "netplan", "cloud", "udev", "braid", ".git")
            .map(folder -> "--exclude-dir=" + folder);
    GuestMachine.Outcome found =
        machine.run(
            Stream.concat(Stream.of("grep", "-rlwFIs", "-e", name, "/etc"), skipped)
                .toArray(String[]::new));
    return (found.succeeded() ? found.text() : "")
        .lines()
        .filter(path -> path.startsWith("/etc/") && !path.equals("/etc/dhcpcd.conf"))
        .filter(path -> names(text(machine, path), name) && !names(text(machine, path), "ssi0"))
        .sorted()
        .toList();
  }

  private static String text(GuestMachine machine, String path) {
    String text = machine.file(path).toFile().length() > SCRIPT_BYTES_MAX ? "" : machine.read(path);
    return text.contains("\0") ? "" : COMMENT.matcher(text).replaceAll("");
  }

  private static boolean names(String text, String name) {
    return Pattern.compile("\\b" + Pattern.quote(name) + "\\b").matcher(text).find();
  }
}
