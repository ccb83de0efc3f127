package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.port.Checkout;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that follow the guides of release 3429368a work with this build. The resources in
/// `released` are that release's examples, the Java of its guides, and the members that they name.
class ReleasedProgramsTest {
  private static final Path RELEASED = Checkout.file("test-vms/src/test/resources/released");
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir static Path classes;
  @TempDir Path folder;
  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void compile() throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes.toString()));
    try (Stream<Path> files = Files.list(RELEASED)) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(status).as("%s", errors).isZero();
  }

  @AfterEach
  void end() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void theDriverAndTheGuidesBlocksTalkToTheDevice() throws Exception {
    start("EchoDevice");
    await().atMost(PATIENCE).until(() -> output("EchoDevice").contains("listening at"));

    assertThat(run("PingDriver")).contains("1000 of 1000 frames came back");
    assertThat(run("GuideSnippets")).contains("room 2036, checksums 0");
  }

  @Test
  @Tag("real")
  @Tag("long")
  @Tag("clusters")
  void theBondedGuestAnswersWithoutItsHostsCable() {
    try (TestCluster cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).start()) {
      ClusterHost alpha = cluster.host("alpha");
      alpha.braid("guests add app per-nic=on view=on");
      List<String> command = command("BondedGuest", "10.77.0.50", "active-backup");
      Stream.of("app", "app@2", "app@3").forEach(it -> command.add("/run/braid/" + it + ".sock"));
      Job guest = alpha.start(command.toArray(String[]::new));
      guest.console().await(Pattern.compile("alpha/lan active, beta/lan standby"), PATIENCE);

      alpha.pullCable();

      guest.console().await(Pattern.compile("alpha/lan down.* active"), PATIENCE);
      assertThat(cluster.gateway().run("ping", "-c", "3", "-w", "60", "10.77.0.50").status())
          .isZero();
    }
  }

  @Test
  @Tag("real")
  @Tag("long")
  @Tag("clusters")
  void theCableTestPasses() throws Exception {
    URL[] path = {classes.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      Constructor<?> test = loader.loadClass("example.CableTest").getDeclaredConstructor();
      Method method =
          test.getDeclaringClass()
              .getDeclaredMethod("theGuestReachesTheGatewayWithoutItsHostsCable");
      test.setAccessible(true);
      method.setAccessible(true);
      method.invoke(test.newInstance());
    }
  }

  @Test
  void whatTheGuidesNameStillLinksUnlessTheChangelogWithdrawsIt() throws IOException {
    List<String> withdrawn =
        Files.readString(Checkout.file("CHANGELOG.md"))
            .lines()
            .dropWhile(line -> !line.startsWith("| withdrawn |"))
            .takeWhile(line -> line.startsWith("|"))
            .flatMap(line -> Arrays.stream(line.split("\\|")[1].split("`")))
            .toList();
    List<String> named = Files.readAllLines(RELEASED.resolve("members.txt"));

    assertThat(named).hasSizeGreaterThan(300);
    assertThat(named)
        .filteredOn(line -> !withdrawn.contains(line.split(" ")[0].replaceFirst(".*\\.", "")))
        .allSatisfy(line -> assertThat(publicMembers(line.split(" ")[0])).contains(line));
  }

  /// The type and its members, as `members.txt` writes them.
  private List<String> publicMembers(String name) throws ClassNotFoundException {
    Class<?> type = Class.forName(name, false, getClass().getClassLoader());
    if (!Modifier.isPublic(type.getModifiers())) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of(name));
    for (var each : type.getConstructors()) {
      lines.add(name + " new" + MethodType.methodType(void.class, each.getParameterTypes()));
    }
    for (var each : type.getMethods()) {
      MethodType signature = MethodType.methodType(each.getReturnType(), each.getParameterTypes());
      lines.add(name + " " + each.getName() + signature);
    }
    for (var each : type.getFields()) {
      lines.add(name + " " + each.getName() + ":" + each.getType().getSimpleName());
    }
    return lines;
  }

  private static List<String> command(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", classes + ":" + CLASS_PATH, "example." + program));
    command.addAll(List.of(arguments));
    return command;
  }

  private Process start(String program) throws IOException {
    started.add(
        new ProcessBuilder(command(program, folder.resolve("echo.sock").toString()))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(program).toFile())
            .start());
    return started.getLast();
  }

  private String run(String program) throws IOException, InterruptedException {
    Process process = start(program);
    assertThat(process.waitFor(PATIENCE) && process.exitValue() == 0)
        .as("%s", output(program))
        .isTrue();
    return output(program);
  }

  private String output(String program) throws IOException {
    return Files.readString(folder.resolve(program));
  }
}
