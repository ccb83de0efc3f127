package braid.daemon.state;

import braid.daemon.config.AutoGuestSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.PerNicSpec;
import braid.daemon.host.SocketFiles;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the vhost-user interfaces of libvirt's domains. Both sources are files that outlive the
/// node, and neither needs it to run.
///
/// | source | has |
/// |---|---|
/// | a file for each domain, which the libvirt hook writes | lines `MODE MAC QUEUES PATH`, and `unguarded PATH` for one that was attached without anti-spoofing |
/// | the folder `hotplug` | sockets at which a QEMU listens; no hook is told of a hot-plug |
///
/// One thread.
///
/// @param sockets the folder of the guests' sockets
/// @param domains the hook's folder, which only root can write
record AutoGuests(Path sockets, Path domains) {
  static final AutoGuests PACKAGED =
      new AutoGuests(Path.of("/run/braid"), Path.of("/run/braid-libvirt"));

  /// Files that are read of each folder.
  private static final int FILES_MAX = 1024;

  private static final Pattern LINE =
      Pattern.compile("(client|server) (\\S+) (\\d+) (/\\p{Print}+)");
  private static final Pattern NAME =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9_.-]{0,62}?)(\\.sock)?");

  /// The guests that `config` lacks.
  ///
  /// @param unfit gets the subject of each that cannot be one, and the reason
  List<GuestSpec> missingFrom(NodeConfig config, Map<String, String> unfit) {
    AutoGuestSpec template = config.autoGuests();
    if (template == null) {
      return List.of();
    }
    Map<Path, Map<String, String>> found =
        interfaces(!template.settings().containsKey("anti-spoof"));
    for (GuestSpec guest : config.guests()) {
      // Also the sockets of devices whose NICs this node has not seen yet.
      int devices =
          (guest.perNic().on() ? PerNicSpec.DEVICES_MAX : 1)
              + (guest.perNic().transparent() ? 1 : 0);
      for (int number = 1; number <= devices; number++) {
        found.remove(PerNicSpec.file(guest.socket(), number).toAbsolutePath().normalize());
      }
    }
    List<GuestSpec> guests = new ArrayList<>();
    found.forEach((socket, own) -> {
      String name = name(socket, config);
      try {
        guests.add(template.guest(name, own, "auto-guests"));
      } catch (ConfigException e) {
        unfit.put("guest " + name, String.valueOf(e.getMessage()));
      }
    });
    return List.copyOf(guests);
  }

  /// It depends on no other domain, so it stays while that guest runs.
  private String name(Path socket, NodeConfig config) {
    Matcher plain = NAME.matcher(sockets.relativize(socket).toString().replace('/', '-'));
    return plain.matches() && config.guest(plain.group(1)).isEmpty()
        ? plain.group(1)
        : "auto-" + Integer.toHexString(socket.toString().hashCode());
  }

  /// @param followsDomains a domain decides whether it has anti-spoofing
  private Map<Path, Map<String, String>> interfaces(boolean followsDomains) {
    Map<Path, Map<String, String>> found = new TreeMap<>();
    List<Path> plugged =
        files(sockets.resolve("hotplug")).stream().filter(SocketFiles::isSocket).toList();
    // A QEMU that was killed leaves its socket. A connection would count as its back-end.
    String bound = plugged.isEmpty() ? "" : text(Path.of("/proc/net/unix"));
    plugged.stream()
        .filter(socket -> bound.contains(" " + socket + "\n"))
        .forEach(
            socket -> found.put(socket, Map.of("socket", socket.toString(), "mode", "client")));
    Set<String> lines =
        files(domains).stream()
            .flatMap(file -> text(file).lines())
            .collect(Collectors.toCollection(LinkedHashSet::new));
    lines.stream()
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .forEach(line -> {
          Path socket = Path.of(line.group(4)).normalize();
          if (socket.startsWith(sockets)) {
            Map<String, String> own =
                new TreeMap<>(
                    Map.of(
                        "socket",
                        socket.toString(),
                        "mode",
                        line.group(1).equals("client") ? "server" : "client",
                        "mac",
                        line.group(2),
                        "queues",
                        line.group(3)));
            if (followsDomains && lines.contains("unguarded " + line.group(4))) {
              own.put("anti-spoof", "off");
            }
            found.put(socket, own);
          }
        });
    return found;
  }

  /// An error is not taken for an empty folder, which would remove all guests.
  private static List<Path> files(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
          .limit(FILES_MAX)
          .toList();
    } catch (IOException e) {
      throw unreadable(folder, e);
    }
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (NoSuchFileException _) {
      return "";
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static ConfigException unreadable(Path file, IOException e) {
    return new ConfigException(
        "auto-guests",
        file + " cannot be read: " + Failures.words(e),
        "Let the node's user read it");
  }
}
