package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Each command that a node suggests can be typed as it stands. Conditions quote messages from all
/// modules below the node, so this reads the texts in their sources.
class SuggestedCommandsTest {
  private static final List<String> MODULES =
      List.of(
          "node/control",
          "node/daemon",
          "cluster/directory",
          "cluster/fabric",
          "host-backend",
          "node/nic",
          "cluster/pki",
          "ssi-netstack");
  private static final CommandLine BRAID = Braid.commandLine();
  private static final Pattern COMMAND =
      Pattern.compile("(?<=['`(]|: |^)(?:braid|ip) [a-z][^'`)\n]*");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]{3,}\\b|\\.\\.\\.");

  /// Stands for each computed part of a text. It is valid as a name, a path and a number.
  private static final String VALUE = "1";

  /// These are in no condition. Most answer a command whose arguments only its user knows.
  private static final Set<String> OTHER_TEXTS =
      Set.of(
          "ClusterFile: braid join",
          "Node: braid unprotect",
          "Provisioner: braid guests set",
          "Bonds: braid protect 1 KEY=VALUE",
          "Membership: braid cluster voters NODE...",
          "Vmm: braid guest-config GUEST");

  @Test
  void eachIsCompleteAndParses() throws IOException {
    List<String> commands = commands();
    assertThat(commands).hasSizeGreaterThan(50);
    assertThat(commands)
        .filteredOn(found -> !complete(found.substring(found.indexOf(": ") + 2)))
        .containsExactlyInAnyOrderElementsOf(OTHER_TEXTS);
  }

  @Test
  void anIncompleteOneIsFound() {
    assertThat(
            List.of(
                "braid certs issue",
                "braid certs issue --node a --force",
                "braid config check FILE",
                "braid statsu",
                "ip link set a master BRIDGE"))
        .noneMatch(SuggestedCommandsTest::complete);
  }

  private static boolean complete(String command) {
    // The default folders of 'certs' depend on the working directory.
    if (PLACEHOLDER.matcher(command).find()
        || (command.startsWith("braid certs issue")
            && !(command.contains("--ca ") && command.contains("--out ")))) {
      return false;
    }
    try {
      if (command.startsWith("braid ")) {
        BRAID.parseArgs(command.substring("braid ".length()).strip().split(" +", -1));
      }
      return true;
    } catch (CommandLine.ParameterException _) {
      return false;
    }
  }

  /// Each as `Class: command`.
  private static List<String> commands() throws IOException {
    List<String> found = new ArrayList<>();
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              javac.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources()));
      for (var unit : task.parse()) {
        String name = unit.getSourceFile().getName().replaceAll(".*/|\\.java", "");
        List<String> texts = new ArrayList<>();
        new Texts().scan(unit, texts);
        texts.stream()
            .flatMap(text -> COMMAND.matcher(text.replaceAll("%(\\d\\$)?[sd]", VALUE)).results())
            .forEach(command -> found.add(name + ": " + command.group()));
      }
    }
    return found;
  }

  private static List<Path> sources() throws IOException {
    Pattern mention = Pattern.compile("[\"'`( ](braid|ip)[ \"]");
    List<Path> sources = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> all = Files.walk(Checkout.file(module, "src/main/java"))) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          if (mention.matcher(Files.readString(file)).find()) {
            sources.add(file);
          }
        }
      }
    }
    return sources;
  }

  /// Collects the string literals, and joins those that are concatenated.
  private static final class Texts extends TreeScanner<Void, List<String>> {
    @Override
    public Void scan(Tree tree, List<String> texts) {
      if (tree != null) {
        texts.add(text(tree, texts));
      }
      return null;
    }

    private String text(Tree tree, List<String> texts) {
      if (tree instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
        return text(sum.getLeftOperand(), texts) + text(sum.getRightOperand(), texts);
      }
      super.scan(tree, texts);
      return tree instanceof LiteralTree literal ? String.valueOf(literal.getValue()) : VALUE;
    }
  }
}
