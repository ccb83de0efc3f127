package braid.bench;

import braid.vm.BraidProgram;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A `braid node` with its guests on one NIC, in a network namespace of its own, which ends with
/// it. It sleeps by itself when its guests are silent.
final class NodeDevice implements Side.Device {
  private static final int SECONDS = 60;
  private static final Pattern READY = Pattern.compile("node is ready");

  private final PeerProcess node;
  private final long worker;

  /// Starts it.
  ///
  /// @param directory for its control socket
  /// @param sockets   one for each guest
  /// @param cpu       of its worker
  /// @param jvm       more arguments of its JVM, with spaces between them; may be empty
  NodeDevice(Path directory, List<Path> sockets, int cpu, String jvm) {
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "--"));
    if (!jvm.isEmpty()) {
      command.addAll(List.of("env", "BRAID_JAVA_OPTIONS=" + jvm));
    }
    command.addAll(command("tap:brd-a0", directory.resolve("control"), sockets));
    node = PeerProcess.start("braid node", command);
    long found;
    try {
      node.await(READY, SECONDS);
      found = node.pin("braid", cpu);
    } catch (IllegalStateException e) {
      node.close();
      throw e;
    }
    worker = found;
  }

  /// Starts one whose NIC the kernel's threads have to serve: not raised, not bound to a processor.
  ///
  /// @param host    where its NIC is
  /// @param nic    kind and interface, as `--nic` takes them
  /// @param socket of its guest, which has the address [Testpmd#mac] 0
  /// @return ready
  static PeerProcess start(Path directory, Namespace host, String nic, Path socket) {
    Path control = directory.resolve(socket.getFileName() + "-control");
    return start(host, command(nic, control, List.of(socket)));
  }

  /// The same with any command line of `braid node`.
  static PeerProcess start(Namespace host, List<String> command) {
    PeerProcess node = PeerProcess.startPlain("braid node", host.within(command));
    try {
      node.await(READY, SECONDS);
      return node;
    } catch (IllegalStateException e) {
      node.close();
      throw e;
    }
  }

  private static List<String> command(String nic, Path control, List<Path> sockets) {
    List<String> command = BraidProgram.command("node", "--node", "bench", "--nic", "a0=" + nic);
    command.add("--control=" + control);
    for (int i = 0; i < sockets.size(); i++) {
      command.add("--guest");
      command.add("g%d=%s,nic=a0,mac=%s".formatted(i, sockets.get(i), Testpmd.mac(i)));
    }
    return command;
  }

  /// Sends its process a signal, such as STOP.
  void signal(String name) {
    Testbed.run(List.of("kill", "-" + name, Long.toString(node.pid())));
  }

  /// What it uses.
  ProcessUse use() {
    return new ProcessUse(node.pid());
  }

  @Override
  public void start() {}

  @Override
  public void stop() {}

  @Override
  public long pollerNanos() {
    return node.runNanos(worker);
  }

  @Override
  public void close() {
    node.end();
  }
}
