package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.control.RefusedException;
import braid.kernel.process.ProgramRun;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A persistent domain of this host's libvirt, reached through `virsh`.
///
/// @param definition the saved one when it was looked up, with its passwords
record Domain(String name, String uuid, String definition) {
  /// Looks up a domain whose definition decides its next start.
  ///
  /// @param given its name or UUID
  static Domain find(String given) {
    String uri = virsh("uri").strip();
    if (!uri.matches("qemu(\\+unix)?:///.*")) {
      throw new RefusedException(
          INVALID,
          "virsh connects to " + uri + ", which is not this host's QEMU",
          "Set LIBVIRT_DEFAULT_URI=qemu:///system.");
    }
    // virsh itself would take a name of digits for the ID of another domain.
    Map<String, String> uuids = new TreeMap<>();
    virsh("list", "--all", "--uuid", "--name")
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(words -> words.length == 2)
        .forEach(words -> uuids.put(words[1], words[0]));
    String uuid = uuids.getOrDefault(given, given);
    if (!uuids.containsValue(uuid)) {
      throw new RefusedException(
          INVALID,
          "there is no domain '" + given + "' at " + uri,
          "Give a name or UUID that 'virsh list --all --uuid --name' shows.");
    }
    String definition = dump(uuid);
    Domain domain = new Domain(XmlElement.parse(definition).text("name"), uuid, definition);
    if (!domain.listed("--persistent")) {
      throw new RefusedException(
          CONFLICT,
          domain + " is transient, and has no saved definition",
          "Give it one with 'virsh define'.");
    }
    if (domain.listed("--with-managed-save")) {
      throw new RefusedException(
          CONFLICT,
          domain + " has a saved state, which would start with its old devices",
          "Start it with 'virsh start', or discard that state with 'virsh managedsave-remove', and try again.");
    }
    return domain;
  }

  /// The definition of one of libvirt's networks.
  static XmlElement network(String name) {
    return XmlElement.parse(virsh("net-dumpxml", "--network", name));
  }

  private static String dump(String uuid) {
    return virsh("dumpxml", "--inactive", "--security-info", uuid);
  }

  private static String virsh(String... arguments) {
    return output(
        run(Stream.concat(Stream.of("virsh"), Stream.of(arguments)).toList()),
        "'virsh " + arguments[0] + "' failed");
  }

  /// @param inputs each becomes a temporary file that only this user can read, and a last argument
  private static ProgramRun run(List<String> command, String... inputs) {
    List<Path> files = new ArrayList<>();
    try {
      ProcessBuilder program = new ProcessBuilder(new ArrayList<>(command));
      for (String input : inputs) {
        files.add(Files.createTempFile("braid-", ""));
        program.command().add(Files.writeString(files.getLast(), input).toString());
      }
      // virsh would write its debug messages among the XML.
      program.environment().remove("VIRSH_DEBUG");
      return ProgramRun.of(program, Duration.ofMinutes(2));
    } catch (IOException e) {
      throw new RefusedException(
          FAILED,
          command.getFirst() + " cannot be run: " + Failures.words(e),
          "Check that it is installed. Without libvirt, use 'braid guest-config'.");
    } finally {
      files.forEach(file -> file.toFile().delete());
    }
  }

  private static String output(ProgramRun run, String problem) {
    if (run.status() != 0) {
      throw new RefusedException(
          FAILED,
          problem + ": " + run.errors().replace("error: ", "").replace("\n", ": "),
          "Correct that, and try again.");
    }
    return run.output();
  }

  private boolean listed(String filter) {
    return virsh("list", "--all", "--uuid", filter).contains(uuid);
  }

  /// Whether it has a QEMU process, which may be paused.
  boolean active() {
    return !listed("--state-shutoff");
  }

  boolean hasSnapshots() {
    return listed("--with-snapshot");
  }

  /// The devices that it runs with now, or else its saved definition.
  XmlElement current() {
    return XmlElement.parse(virsh("dumpxml", uuid));
  }

  /// The saved definition as it is now.
  XmlElement saved() {
    return XmlElement.parse(dump(uuid));
  }

  /// Replaces the saved definition. A running machine does not notice.
  void define(XmlElement next) {
    if (!dump(uuid).equals(definition)) {
      throw new RefusedException(
          CONFLICT, "another program has just changed " + this, "Try again.");
    }
    output(run(List.of("virsh", "define"), next.toString()), "libvirt refuses the new definition");
  }

  /// A unified diff from its definition to `next`, without passwords and the [UndoLog].
  String difference(XmlElement next) {
    ProgramRun diff =
        run(
            List.of("diff", "-u", "--label", "before", "--label", "after"),
            shown(definition),
            shown(next.toString()));
    return diff.status() == 1 ? diff.output() : output(diff, "diff failed");
  }

  private static String shown(String definition) {
    XmlElement root = XmlElement.parse(definition);
    new UndoLog(root).delete();
    root.all("//*[@passwd]").forEach(graphics -> graphics.set("passwd", "***"));
    root.all("devices//cookies").forEach(XmlElement::remove);
    return root + "\n";
  }

  @Override
  public String toString() {
    return "domain '" + name + "'";
  }
}
