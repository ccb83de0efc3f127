package braid.cli.operator;

import braid.control.RefusedException;
import braid.kernel.process.ProgramRun;
import braid.port.text.Failures;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.IStyle;

/// The user's terminal while a command fills it: keys come one by one, and a second screen covers
/// the text that was there. On every way out but SIGKILL the terminal is as before.
///
/// Set by `stty`, which every Debian has: a library for that would take longer to load than `braid
/// top` takes to start.
final class FullScreen implements AutoCloseable {
  private static final File TERMINAL = new File("/dev/tty");
  private static final String BEGIN = "\u001b[?1049h\u001b[?25l";
  private static final String END = "\u001b[?25h\u001b[?1049l";
  private static final String HOME = "\u001b[H";
  private static final String REST_OF_LINE = "\u001b[K";
  private static final String REST_OF_SCREEN = "\u001b[J";

  /// Columns and lines.
  record Size(int width, int height) {}

  private final PrintWriter out;
  private final boolean colours;
  private final String before;
  private final FileInputStream in;
  private final Keys keys;
  private final AtomicBoolean resized = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private Size size;

  private FullScreen(PrintWriter out, boolean colours) throws IOException {
    this.out = out;
    this.colours = colours;
    this.before = stty("-g");
    this.size = measure();
    this.in = new FileInputStream(TERMINAL);
    this.keys = new Keys(in::read);
  }

  /// Takes the terminal.
  ///
  /// @param colours it shows them, and they are wanted
  /// @throws RefusedException when there is none that can be set
  static FullScreen open(PrintWriter out, boolean colours) {
    try {
      FullScreen screen = new FullScreen(out, colours);
      Runtime.getRuntime().addShutdownHook(new Thread(screen::close));
      Signals.each("WINCH", () -> screen.resized.set(true));
      // A read ends after a tenth of a second without a key; Ctrl-C still ends the command.
      stty("-icanon", "-echo", "-ixon", "min", "0", "time", "1", "susp", "undef");
      out.print(BEGIN);
      out.flush();
      return screen;
    } catch (IOException e) {
      throw new RefusedException(
          RefusedException.Kind.FAILED,
          "the terminal cannot be set: " + Failures.words(e),
          "Use --once.");
    }
  }

  private static String stty(String... words) throws IOException {
    ProcessBuilder stty =
        new ProcessBuilder(Stream.concat(Stream.of("stty"), Stream.of(words)).toList());
    ProgramRun run = ProgramRun.of(stty.redirectInput(TERMINAL), Duration.ofMinutes(1));
    if (run.status() != 0) {
      throw new IOException("stty " + String.join(" ", words) + " failed");
    }
    return run.output().strip();
  }

  private static Size measure() throws IOException {
    String[] size = stty("size").split(" ", -1);
    int height = size.length == 2 ? Integer.parseInt(size[0]) : 0;
    int width = size.length == 2 ? Integer.parseInt(size[1]) : 0;
    // A serial line does not know.
    return width == 0 || height == 0 ? new Size(80, 24) : new Size(width, height);
  }

  /// The terminal's size now.
  Size size() throws IOException {
    if (resized.getAndSet(false)) {
      size = measure();
    }
    return size;
  }

  /// The user has changed its size since the last [#size].
  boolean resized() {
    return resized.get();
  }

  /// The next key, see [Keys#next].
  @Nullable String key() throws IOException {
    return keys.next();
  }

  /// Shows the lines in place of what is there.
  ///
  /// @throws IOException when the terminal is gone
  synchronized void show(List<TopScreen.Line> lines) throws IOException {
    if (closed.get()) {
      return; // the JVM ends
    }
    StringBuilder text = new StringBuilder(HOME);
    for (int i = 0; i < lines.size(); i++) {
      TopScreen.Line line = lines.get(i);
      text.append(i == 0 ? "" : "\n").append(styled(line)).append(REST_OF_LINE);
    }
    out.print(text.append(REST_OF_SCREEN));
    out.flush();
    if (out.checkError()) {
      throw new IOException("the terminal is gone");
    }
  }

  private String styled(TopScreen.Line line) {
    IStyle style = colours ? Table.style(line.mood()) : null;
    return style == null ? line.text() : style.on() + line.text() + style.off();
  }

  /// Gives the terminal back as it was; also from the JVM's end.
  @Override
  public synchronized void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    out.print(END);
    out.flush();
    try (in) {
      stty(before);
    } catch (IOException _) {
      // It is gone.
    }
  }
}
