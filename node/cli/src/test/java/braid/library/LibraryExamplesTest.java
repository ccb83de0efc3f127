package braid.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.cli.BraidJvm;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of docs/library.md work: the examples build outside the checkout against the
/// installed jars, they talk to each other, and the conformance kit passes the device. They
/// do so with io_uring, and under a seccomp filter that refuses it.
@Tag("real")
@Tag("long")
@Tag("online")
class LibraryExamplesTest {
  private static final Path CHECKOUT = Checkout.ROOT;
  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final String VERSION = "0.1.0-SNAPSHOT";

  /// A public class of each module that is installed.
  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("port", "braid/port/Port"),
          new Sample("virtio-spec", "braid/virtio/Feature"),
          new Sample("kernel-shim", "braid/kernel/uring/IoUring"),
          new Sample("host-backend", "braid/host/VhostNetDevice"),
          new Sample("guest-frontend", "braid/guest/VirtioNetPort"));

  private record Sample(String module, String type) {}

  private record Command(Process process, Path log) {
    String output() throws IOException {
      return Files.readString(log);
    }
  }

  @TempDir Path folder;
  private final List<Process> started = new ArrayList<>();
  private final List<Path> links = new ArrayList<>();

  @AfterEach
  void cleanUp() throws IOException {
    started.forEach(process -> process.destroyForcibly().onExit().join());
    // JUnit would warn about each link that leads out of its folder.
    for (Path link : links) {
      Files.delete(link);
    }
  }

  @Test
  void theExamplesBuildAgainstTheInstalledJarsTalkToEachOtherAndPassTheKit() throws Exception {
    Path repository = privateRepository();
    // A copy, because Maven would replace the jars that other tests are using.
    Path sources = copy(CHECKOUT, folder.resolve("checkout"));
    run(sources, "mvn -Plibrary -pl host-backend,guest-frontend -am install");
    for (Sample sample : SAMPLES) {
      assertThat(entries(repository, sample, "sources")).contains(sample.type + ".java");
      assertThat(entries(repository, sample, "javadoc"))
          .anyMatch(entry -> entry.endsWith(sample.type + ".html"));
    }

    Path user = folder.resolve("user");
    copy(CHECKOUT.resolve("examples"), user.resolve("examples"));
    run(user, "mvn -f examples/echo-device package");
    run(user, "mvn -f examples/ping-driver package");
    run(user, "mvn -f examples/bonded-guest package");
    run(user, "mvn -f examples/dns-server package");
    // BondedGuestTest runs it with just these jars.
    assertThat(user.resolve("examples/bonded-guest/target/lib").toFile().list())
        .extracting(jar -> jar.replaceFirst("-\\d.*", ""))
        .containsExactlyInAnyOrder(
            "port",
            "virtio-spec",
            "kernel-shim",
            "ssi-netstack",
            "nic",
            "guest-frontend",
            "slf4j-api",
            "slf4j-jdk14",
            "jspecify");
    runExamples(user);
    runExamples(user, CHECKOUT.resolve("dev.d/without-io-uring").toString());
  }

  private void runExamples(Path user, String... wrapper) throws Exception {
    Command device =
        start(user, "java -jar examples/echo-device/target/echo-device.jar echo.sock", wrapper);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(device.output()).contains("listening at echo.sock"));

    String driver = "java -jar examples/ping-driver/target/ping-driver.jar echo.sock";
    assertThat(run(user, driver, wrapper)).contains("1000 of 1000 frames came back");
    System.out.println(run(user, "braid conformance device --socket echo.sock --echo", wrapper));
    assertThat(run(user, driver, wrapper))
        .as("after the kit")
        .contains("1000 of 1000 frames came back");

    device.process.destroy();
    device.process.onExit().join();
    assertThat(user.resolve("echo.sock")).doesNotExist();
  }

  /// A local Maven repository that shares everything with the user's but the group `braid`. So no
  /// older snapshot can hide a fault here, and none is left behind to hide one later.
  private Path privateRepository() throws IOException {
    String usual = System.getProperty("user.home") + "/.m2/repository";
    Path repository = Files.createDirectory(folder.resolve("repository"));
    try (Stream<Path> groups = Files.list(Path.of(System.getProperty("localRepository", usual)))) {
      for (Path group : groups.filter(each -> !each.endsWith("braid")).toList()) {
        links.add(Files.createSymbolicLink(repository.resolve(group.getFileName()), group));
      }
    }
    return repository;
  }

  private static List<String> entries(Path repository, Sample sample, String classifier)
      throws IOException {
    String jar = "braid/%1$s/%2$s/%1$s-%2$s-%3$s.jar".formatted(sample.module, VERSION, classifier);
    try (ZipFile zip = new ZipFile(repository.resolve(jar).toFile())) {
      return zip.stream().map(entry -> entry.getName()).toList();
    }
  }

  /// Copies a tree without what builds and Git have put there.
  private static Path copy(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
              throws IOException {
            if (directory.endsWith("target") || directory.endsWith(".git")) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(to.resolve(from.relativize(directory)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (attributes.isRegularFile()) {
              Files.copy(file, to.resolve(from.relativize(file)));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return to;
  }

  /// Runs a command of the page, which has to succeed, and returns what it printed.
  private String run(Path directory, String documented, String... wrapper) throws Exception {
    Command command = start(directory, documented, wrapper);
    boolean ended = command.process.waitFor(PATIENCE);
    assertThat(ended && command.process.exitValue() == 0)
        .as("%s%n%s", documented, command.output())
        .isTrue();
    return command.output();
  }

  private Command start(Path directory, String documented, String... wrapper) throws IOException {
    assertThat(Files.readString(CHECKOUT.resolve("docs/library.md"))).contains(documented + "\n");
    List<String> words = List.of(documented.split(" "));
    List<String> line =
        new ArrayList<>(
            switch (words.getFirst()) {
              case "mvn" ->
                  List.of("mvn", "-B", "-Dmaven.repo.local=" + folder.resolve("repository"));
              case "java" -> List.of(JAVA_HOME.resolve("bin/java").toString());
              case "braid" -> BraidJvm.command(List.of());
              default -> throw new IllegalArgumentException(documented);
            });
    line.addAll(0, List.of(wrapper));
    line.addAll(words.subList(1, words.size()));
    Path log = folder.resolve(started.size() + ".log");
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", JAVA_HOME.toString());
    // The optimizing compiler costs a build of this size more than it saves.
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    started.add(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    return new Command(started.getLast(), log);
  }
}
