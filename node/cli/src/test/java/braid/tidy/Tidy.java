package braid.tidy;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.PatternCaseLabelTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// The rules of style that a program can keep, over one source file. A violation is reported as
/// `path:line: what is wrong; remedy`.
///
/// Formatting, unused code and null checks are the compiler's business (see the root pom.xml).
final class Tidy {
  static final int METHOD_LINES = 60;
  private static final int COLUMNS = 100;

  private static final Pattern VERSION = Pattern.compile("VIRTIO 1\\.([0-24-9]|3\\d)");
  private static final Pattern EMPTY_NAME = Pattern.compile(".*(Manager|Helper|Util|Utils|Impl)");

  /// What is done instead of a banned call.
  private static final Map<String, String> INSTEAD =
      Map.of(
          "System.nanoTime", "take the time from a Clock that is passed in",
          "System.currentTimeMillis", "take the time from a Clock that is passed in",
          "Thread.sleep", "wait for what is to happen, or plan it with a Worker",
          "LockSupport.parkNanos", "wait for what is to happen, or plan it with a Worker",
          "new Random", "take a RandomGenerator that is passed in, so that a test can give a seed",
          "reinterpret(Long.MAX_VALUE)", "read and write native memory through braid.port.Memory");

  /// Classes that may make such a call all the same, and why. Benchmarks and demos may anyway.
  static final String EXCEPTIONS =
      """
      System.nanoTime
        BackEndConnector: waits for another process, not without end
        LinkMonitor: looks at carriers in real time, on a thread of its own
        ControlServer ControlSession: clients have a limited time
        NicLoads Nics: measure real NICs, and wait until they are drained
        NicInterfaces LoopWatch: look for loops in real bridges
        GuestRehearsal VhostUserEndpoint: wait for another thread, not without end
        Sim: says how long it took
        Search: goes on for the time that the user gives
        CanaryPair KitGuest GreedyCases: are the far end of a real socket
        Session Ends ProbeTraffic KickWatch RingPlaces: the same
      System.currentTimeMillis
        BackgroundHandler: the last lines of the log have a limited time
        Soak SoakNode: run for minutes of real time
        StartedDevice: waits for another process, not without end
      Thread.sleep
        Threads: a thread that threw begins again after a pause
        BackgroundHandler DropWatch Nics HostLock: look again after a while, on their own thread
        BorrowerDrain: waits for the traffic of other nodes to cease, not without end
      LockSupport.parkNanos
        BackEndConnector: waits for another process, not without end
        BackgroundWork: leaves the processors to a failover for a fixed time
        Tap: waits for udev, not without end
        Polling: waits for the node before a libvirt domain starts, not without end
        BridgeRecovery Drill LenderPath Provisioner ProtectCommand: wait for the LAN or the cluster
        Capture ControlServer GuestRehearsal: look again after a while, on their own thread
        VhostUserTransport VirtioPciTransport E1000Port: a device changes its registers without a word
        CanaryPair KitGuest Session RingPump: are the far end of a real socket
      new Random
        Cluster GuestUnit: are where the seed of a running node comes from
        Soak ConformanceFuzz: the same, and print it
        Fuzz Script RandomSession: each step has a seed of its own
        Combinations: a seed gives the same sessions with every JDK
      reinterpret(Long.MAX_VALUE)
        Memory: is the place for it
        DescriptorWalk: reads a guest's descriptors, and virtio-spec does not know Memory
      """;

  private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

  /// Shared: a new file manager opens every jar of the class path.
  private static final JavaFileManager FILES = JAVAC.getStandardFileManager(null, null, null);

  private static final Set<String> EXCEPTED = exceptions();
  private static final List<String> MEASURING = List.of("evaluation/bench/", "test-vms/");

  private final String path;
  private final List<String> lines;
  private final List<String> found = new ArrayList<>();
  private final Set<String> excepted;

  private Tidy(String path, String text, Set<String> excepted) {
    this.path = path;
    this.excepted = excepted;
    this.lines = text.lines().toList();
  }

  /// What is wrong with these files. They share one compiler, which is slow to set up.
  ///
  /// @param texts    by their paths from the root of the checkout, with `/`
  /// @param excepted gets the exceptions that were needed, as `CALL CLASS`
  static List<String> check(Map<String, String> texts, Set<String> excepted) throws IOException {
    List<JavaFileObject> sources = new ArrayList<>();
    texts.forEach((path, text) -> sources.add(source(path, text)));
    JavacTask task =
        (JavacTask) JAVAC.getTask(null, FILES, _ -> {}, List.of("-proc:none"), null, sources);
    List<String> found = new ArrayList<>();
    for (CompilationUnitTree unit : task.parse()) {
      String path = unit.getSourceFile().toUri().getPath().substring(1);
      Tidy tidy = new Tidy(path, texts.get(path), excepted);
      tidy.text();
      tidy.new Rules(unit, Trees.instance(task).getSourcePositions()).scan(unit, null);
      found.addAll(tidy.found);
    }
    return found;
  }

  /// The table of exceptions as `CALL CLASS`.
  static Set<String> exceptions() {
    Set<String> all = new TreeSet<>();
    String call = "";
    for (String line : EXCEPTIONS.lines().toList()) {
      if (line.startsWith(" ")) {
        for (String name : line.strip().replaceAll(":.*", "").split(" ")) {
          all.add(call + " " + name);
        }
      } else {
        call = line;
      }
    }
    return all;
  }

  private void say(long line, String problem, String remedy) {
    found.add(path + ":" + line + ": " + problem + "; " + remedy);
  }

  private boolean main() {
    return path.contains("/src/main/");
  }

  private void text() {
    boolean drawing = false;
    for (int i = 0; i < lines.size(); i++) {
      drawing ^= lines.get(i).contains("/// ```");
      if (VERSION.matcher(lines.get(i)).find()) {
        say(i + 1, "another version of the specification", "cite VIRTIO 1.3");
      }
      if (!drawing && i + 1 < lines.size() && torn(lines.get(i), lines.get(i + 1))) {
        say(i + 1, "the formatter broke a line of this comment", "wrap the paragraph again");
      }
    }
  }

  /// The line ends in the middle of a sentence, though much more of it would have had room.
  private static boolean torn(String line, String after) {
    String mark = comment(line);
    String next = after.strip();
    if (mark.equals("///") && next.startsWith("// ")) {
      return true; // the formatter forgets the third stroke
    }
    return !mark.isEmpty()
        && line.matches(".*[\\w,)]")
        && !line.contains("|")
        && next.matches(mark + " [a-z(].*")
        && line.length() + next.substring(mark.length()).strip().indexOf(' ') < COLUMNS - 28;
  }

  private static String comment(String line) {
    String text = line.strip();
    return text.startsWith("/// ") ? "///" : text.startsWith("// ") ? "//" : "";
  }

  private static JavaFileObject source(String path, String text) {
    return SimpleJavaFileObject.forSource(URI.create("string:///" + path), text);
  }

  private final class Rules extends TreeScanner<Void, Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final LineMap map;
    private String topLevel = "";

    Rules(CompilationUnitTree unit, SourcePositions positions) {
      this.unit = unit;
      this.positions = positions;
      this.map = unit.getLineMap();
    }

    private long line(Tree tree) {
      return map.getLineNumber(positions.getStartPosition(unit, tree));
    }

    @Override
    public Void visitClass(ClassTree tree, Void unused) {
      String name = tree.getSimpleName().toString();
      if (EMPTY_NAME.matcher(name).matches()) {
        say(line(tree), "the name " + name + " says nothing", "name what it does");
      }
      boolean top = topLevel.isEmpty();
      if (top) {
        topLevel = name;
        int at = (int) line(tree);
        if (main() && (at < 2 || !lines.get(at - 2).startsWith("//"))) {
          say(at, name + " has no comment", "say in a sentence what it is");
        }
      }
      super.visitClass(tree, unused);
      if (top) {
        topLevel = "";
      }
      return null;
    }

    @Override
    public Void visitMethod(MethodTree tree, Void unused) {
      long end = positions.getEndPosition(unit, tree);
      long many = end < 0 ? 0 : map.getLineNumber(end) - line(tree) + 1;
      if (main() && many > METHOD_LINES) {
        say(
            line(tree),
            tree.getName() + " has " + many + " lines, " + METHOD_LINES + " are allowed",
            "give its steps names");
      }
      return super.visitMethod(tree, unused);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree tree, Void unused) {
      String call = tree.getMethodSelect().toString();
      banned(call, tree);
      if (call.endsWith("reinterpret") && tree.getArguments().toString().equals("Long.MAX_VALUE")) {
        banned("reinterpret(Long.MAX_VALUE)", tree);
      }
      return super.visitMethodInvocation(tree, unused);
    }

    @Override
    public Void visitNewClass(NewClassTree tree, Void unused) {
      banned("new " + tree.getIdentifier(), tree);
      return super.visitNewClass(tree, unused);
    }

    private void banned(String call, Tree tree) {
      String instead = INSTEAD.get(call);
      if (instead == null || !main() || MEASURING.stream().anyMatch(path::startsWith)) {
        return;
      }
      String exception = call + " " + topLevel;
      if (EXCEPTED.contains(exception)) {
        excepted.add(exception);
      } else {
        say(line(tree), topLevel + " calls " + call, instead);
      }
    }

    @Override
    public Void visitSwitch(SwitchTree tree, Void unused) {
      labels(tree, tree.getCases().stream().flatMap(one -> one.getLabels().stream()));
      return super.visitSwitch(tree, unused);
    }

    @Override
    public Void visitSwitchExpression(SwitchExpressionTree tree, Void unused) {
      labels(tree, tree.getCases().stream().flatMap(one -> one.getLabels().stream()));
      return super.visitSwitchExpression(tree, unused);
    }

    /// With a default the compiler no longer finds a forgotten type.
    private void labels(Tree tree, Stream<? extends Tree> labels) {
      Map<Boolean, List<Tree>> byKind =
          labels
              .filter(label ->
                  label instanceof PatternCaseLabelTree
                      || label.getKind() == Tree.Kind.DEFAULT_CASE_LABEL)
              .collect(Collectors.partitioningBy(label -> label instanceof PatternCaseLabelTree));
      if (main() && !byKind.get(true).isEmpty() && !byKind.get(false).isEmpty() && !open(tree)) {
        say(
            line(tree),
            "a switch over types has a default",
            "name each type, or write '// not sealed: ...' above it");
      }
    }

    /// The types of a library are not sealed, and a comment notes that.
    private boolean open(Tree tree) {
      long at = line(tree);
      return at >= 2 && lines.get((int) at - 2).strip().startsWith("// not sealed");
    }
  }
}
