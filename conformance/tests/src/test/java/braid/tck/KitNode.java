package braid.tck;

import braid.daemon.Node;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeYaml;
import braid.tck.report.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/// A whole node in this process, with the guests `near` and `far` on one TAP.
final class KitNode implements AutoCloseable {
  private static final int PATIENCE_MILLIS = 30_000;
  private static final long NEAR_MAC = 0x0200_0000_0101L;

  /// The keys that give the guests the addresses of [#subject].
  static final String NEAR = "mac: '02:00:00:00:01:01'";

  static final String FAR = "mac: '02:00:00:00:01:02'";

  private final Path dir;
  private final int workers;
  private CompletableFuture<Boolean> over = new CompletableFuture<>();
  private Node node;

  /// @param near further keys of that guest, as in a YAML flow mapping; `far` alike
  KitNode(Path dir, int workers, String near, String far) {
    this.dir = dir;
    this.workers = workers;
    write(near, far);
    CompletableFuture<Boolean> ended = over;
    node = Node.start(read(), new Node.Source("kit", this::read), () -> ended.complete(true));
  }

  private void write(String near, String far) {
    String text =
        """
        node: kit
        workers: %d
        nics: {a0: {tap: bk%d}}
        guests:
          near: {socket: near, nic: a0, %s}
          far: {socket: far, nic: a0, %s}
        control: control
        """
            .formatted(workers, ProcessHandle.current().pid(), near, far);
    try {
      Files.writeString(dir.resolve("braid.yaml"), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private LocatedConfig read() {
    return NodeYaml.located(dir.resolve("braid.yaml"));
  }

  Subject subject() {
    return new Subject(dir.resolve("near"), PATIENCE_MILLIS, false, NEAR_MAC, NEAR_MAC + 1)
        .withFar(dir.resolve("far"));
  }

  void reload(String near, String far) {
    write(near, far);
    node.reload();
  }

  /// Another node takes over, and the old one ends. When that is refused, the old one stays.
  void takeOver() {
    CompletableFuture<Void> closed = over.thenRunAsync(node::close);
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    try {
      node = Node.takeOver(read(), new Node.Source("kit", this::read), () -> ended.complete(true));
      closed.join();
    } finally {
      closed.cancel(false);
    }
    over = ended;
  }

  boolean failed() {
    return node.failed();
  }

  @Override
  public void close() {
    node.close();
  }
}
