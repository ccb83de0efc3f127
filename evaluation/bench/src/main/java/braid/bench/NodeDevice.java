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
final class NodeDevice implements Side.Subject {
  private static final int SECONDS = 60;
  private static final Pattern READY = Pattern.compile("node is ready");

  private final PeerProcess node;
  private final long worker;

  /// Starts it.
  ///
  /// @param sockets   one for each guest; its control socket is beside them
  /// @param cpu       of its worker
  /// @param jvm       more arguments of its JVM, with spaces between them; may be empty
  /// @param unguarded so many of the first guests have no anti-spoofing
  NodeDevice(List<Path> sockets, int cpu, String jvm, int unguarded) {
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "--"));
    if (!jvm.isEmpty()) {
      command.addAll(List.of("env", "BRAID_JAVA_OPTIONS=" + jvm));
    }
    Path control = sockets.getFirst().resolveSibling("control");
    command.addAll(command("tap:brd-a0", control, sockets, unguarded));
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
    return start(host, command(nic, control, List.of(socket), 0));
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

  private static List<String> command(String nic, Path control, List<Path> sockets, int unguarded) {
    List<String> command = BraidProgram.command("node", "--node", "bench", "--nic", "a0=" + nic);
    command.add("--control=" + control);
    for (int i = 0; i < sockets.size(); i++) {
      command.add("--guest");
      String guard = i < unguarded ? ",anti-spoof=off" : "";
      command.add("g%d=%s,nic=a0,mac=%s%s".formatted(i, sockets.get(i), Testpmd.mac(i), guard));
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
