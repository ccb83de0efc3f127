package braid.daemon;

import braid.control.MetricsServer;
import braid.control.NodeControl;
import braid.control.health.Level;
import braid.control.page.PageServer;
import braid.daemon.config.ConfigException;
import braid.daemon.config.HostPort;
import braid.daemon.config.NodeConfig;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.wiring.start.WaitingParts;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node shows over HTTP: metrics and the live page, where its configuration names them.
///
/// **Thread**: any.
final class WebPages implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final ClosingStack servers = new ClosingStack(LOG);
  private boolean closed;

  /// Opens them now, or when their addresses can be used.
  void open(NodeConfig wanted, NodeControl node, WaitingParts waiting) {
    HostPort metrics = wanted.metrics();
    if (metrics != null) {
      waiting.open(
          "metrics", Level.WARNING, () -> serve(metrics, at -> MetricsServer.open(at, node)));
    }
    HostPort ui = wanted.ui();
    if (ui != null) {
      waiting.open("ui", Level.WARNING, () -> serve(ui, at -> PageServer.open(at, node)));
    }
  }

  private synchronized void serve(HostPort at, Function<InetSocketAddress, AutoCloseable> server) {
    InetSocketAddress address = at.resolve();
    if (address.isUnresolved()) {
      throw new ConfigException(
          at.toString(), "no host has that name", "Write an address of this machine");
    }
    if (!closed) {
      servers.own(server.apply(address));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    servers.close();
  }
}
