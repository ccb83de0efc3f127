package braid.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/// The list of commands in `braid --help`, under a heading for each task.
final class CommandsByTask implements IHelpSectionRenderer {
  /// The commands for one task, in the order in which people need them.
  record Task(String heading, List<String> commands) {
    Task(String heading, String... commands) {
      this(heading, List.of(commands));
    }
  }

  static final List<Task> TASKS =
      List.of(
          new Task("Set up hosts", "doctor", "cluster", "join", "node", "config", "certs"),
          new Task("Protect a Linux bridge", "protect", "drill", "unprotect"),
          new Task(
              "Connect virtual machines", "attach", "detach", "guest-config", "guests", "guest"),
          new Task("Watch a node", "status", "nics", "top", "events"),
          new Task("Change a running node", "bond", "nic", "reload"),
          new Task("Find a fault", "trace", "ping", "capture", "bugreport", "clean"),
          new Task("Test a virtio device or driver", "conformance", "relay"),
          new Task("Get help", "help", "completion"));

  private CommandsByTask() {}

  /// Replaces picocli's list in the help of `braid`; its subcommands keep theirs.
  static void install(CommandLine braid) {
    braid.getCommandSpec().usageMessage().commandListHeading("");
    braid
        .getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandsByTask());
  }

  @Override
  public String render(Help help) {
    Map<String, Help> all = help.subcommands();
    int width = all.keySet().stream().mapToInt(String::length).max().orElse(0);
    StringBuilder out = new StringBuilder();
    for (Task task : TASKS) {
      Map<String, String> rows = new LinkedHashMap<>();
      for (String name : task.commands()) {
        Help command = all.get(name);
        if (command != null) {
          rows.put(name + " ".repeat(width - name.length()), summary(command));
        }
      }
      if (!rows.isEmpty()) {
        out.append('\n').append(task.heading()).append(":\n").append(help.createTextTable(rows));
      }
    }
    return out.toString();
  }

  private static String summary(Help command) {
    var usage = command.commandSpec().usageMessage();
    return usage.header().length > 0 ? usage.header()[0] : usage.description()[0];
  }
}
