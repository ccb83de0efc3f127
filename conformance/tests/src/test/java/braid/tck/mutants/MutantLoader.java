package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// Loads a program once more, with a fault in one of its classes.
final class MutantLoader extends ClassLoader {
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /// With the property `braid.slow`, the reference device looks at its rings only every 25 ms.
  static final boolean SLOW = Boolean.getBoolean("braid.slow");

  private static final String PUMP = "braid.tck.device.RingPump";
  private static final String PAUSE = "PAUSE_NANOS = 30_000;";
  private static final Path PUMP_SOURCE =
      Path.of("../kit/src/main/java/braid/tck/device/RingPump.java");

  private final Predicate<String> own;
  private final Map<String, ByteArrayOutputStream> compiled;

  /// @param own names of the classes that are the program's
  MutantLoader(Mutant mutant, Predicate<String> own) throws IOException {
    super(MutantLoader.class.getClassLoader());
    this.own = own;
    this.compiled = compile(mutant.name(), mutant.mutated());
    if (SLOW && own.test(PUMP)) {
      String pump = mutant.name().equals(PUMP) ? mutant.mutated() : Files.readString(PUMP_SOURCE);
      assertThat(pump).as("the pause that makes the device slow").contains(PAUSE);
      compiled.putAll(compile(PUMP, pump.replace(PAUSE, "PAUSE_NANOS = 25_000_000;")));
    }
  }

  private static Map<String, ByteArrayOutputStream> compile(String name, String text) {
    Map<String, ByteArrayOutputStream> classes = new HashMap<>();
    StringWriter said = new StringWriter();
    JavaFileManager files =
        new ForwardingJavaFileManager<JavaFileManager>(
            COMPILER.getStandardFileManager(null, null, null)) {
          @Override
          public JavaFileObject getJavaFileForOutput(
              Location location,
              String className,
              JavaFileObject.Kind kind,
              javax.tools.FileObject sibling) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            classes.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("memory:///" + className), kind) {
              @Override
              public OutputStream openOutputStream() {
                return bytes;
              }
            };
          }
        };
    URI place = URI.create("memory:///" + name.replace('.', '/') + ".java");
    JavaFileObject source =
        new SimpleJavaFileObject(place, JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreErrors) {
            return text;
          }
        };
    List<String> options = List.of("-proc:none", "-nowarn", "-Xlint:none");
    boolean done = COMPILER.getTask(said, files, null, options, null, List.of(source)).call();
    assertThat(done).as("%s with its fault compiles: %s", name, said).isTrue();
    return classes;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      if (!own.test(name)) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        byte[] bytes = bytes(name);
        loaded = defineClass(name, bytes, 0, bytes.length);
      }
      return loaded;
    }
  }

  private byte[] bytes(String name) throws ClassNotFoundException {
    ByteArrayOutputStream changed = compiled.get(name);
    if (changed != null) {
      return changed.toByteArray();
    }
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
