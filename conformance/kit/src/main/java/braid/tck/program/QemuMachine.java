package braid.tck.program;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A guest that the kit boots in QEMU. Each boot is a new process. Any thread may close it.
public final class QemuMachine implements JudgedMachine, AutoCloseable {
  /// QEMU says this of every back-end that offers its configuration space. It is no evidence.
  private static final String HARMLESS_WARNING =
      "supports VHOST_USER_PROTOCOL_F_CONFIG but QEMU does not";

  private final QemuCommand command;
  private final Path socket;
  private final ProgramLog log;
  private final Consumer<List<String>> firstStart;
  private final QemuMonitor monitor = new QemuMonitor();
  private volatile @Nullable ChildProgram qemu;
  private volatile QemuTrace trace = new QemuTrace();
  private int boots;
  private boolean closed;

  /// Prepares the machine without starting it.
  ///
  /// @param socket     where the kit's device listens
  /// @param log        the file to which the console and QEMU's messages are appended
  /// @param firstStart gets the command line of the first boot
  public QemuMachine(
      QemuCommand command, Path socket, Path log, Consumer<List<String>> firstStart) {
    this.command = command;
    this.socket = socket;
    this.log = new ProgramLog(log);
    this.firstStart = firstStart;
  }

  @Override
  public void start(long features) {
    start(command.words(socket, monitor.socket(), features));
  }

  @Override
  public boolean hasLargerQueues() {
    return !command.choosesQueueSize();
  }

  @Override
  public void startWithLargestQueues(long features) {
    List<String> words = command.words(socket, monitor.socket(), features);
    start(Stream.concat(words.stream(), QemuCommand.LARGEST_QUEUES.stream()).toList());
  }

  private synchronized void start(List<String> words) {
    if (closed) {
      throw new StartException("the run has ended");
    }
    if (++boots == 1) {
      firstStart.accept(words);
    } else {
      log.begin("[The kit boots the guest again: boot %d.]".formatted(boots));
    }
    QemuTrace next = new QemuTrace();
    boolean hidden = !command.traces();
    ChildProgram program =
        new ChildProgram(
            words, log, line -> (next.accept(line) && hidden) || line.contains(HARMLESS_WARNING));
    monitor.mark();
    program.start();
    trace = next;
    qemu = program;
  }

  @Override
  public synchronized void stop() {
    ChildProgram last = qemu;
    if (last != null) {
      last.close();
    }
  }

  @Override
  public @Nullable String end() {
    ChildProgram last = qemu;
    return last == null || last.exitCode().isEmpty() ? null : "QEMU " + last.describeState();
  }

  @Override
  public boolean refusedToStart() {
    ChildProgram last = qemu;
    return last != null && last.exitCode().orElse(0) == 1;
  }

  @Override
  public void mark() {
    monitor.mark();
    log.lines().mark();
  }

  @Override
  public @Nullable String crash() {
    String panic = log.lines().panic();
    return panic == null ? monitor.crash() : "the guest's console reports a panic: " + panic;
  }

  @Override
  public List<String> console() {
    return log.lines().excerpt();
  }

  @Override
  public List<Step> initialization(int start) {
    return trace.initialization(start);
  }

  @Override
  public List<QemuComplaint.Heard> takeComplaints() {
    return trace.takeComplaints();
  }

  @Override
  public boolean checksQueueEnable() {
    return command.checksQueueEnable() && trace.knowsNic();
  }

  /// Ends the machine for good.
  @Override
  public synchronized void close() {
    closed = true;
    stop();
    monitor.close();
  }
}
