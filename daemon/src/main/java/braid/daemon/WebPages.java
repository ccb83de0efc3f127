package braid.daemon;

import braid.control.MetricsServer;
import braid.control.NodeControl;
import braid.control.page.PageServer;
import braid.daemon.config.HostPort;
import braid.daemon.config.NodeConfig;
import braid.daemon.runtime.ClosingStack;

/// What a node shows over HTTP: metrics and the live page, where its configuration names them.
final class WebPages {
  private WebPages() {}

  /// Opens them; `undo` closes them.
  static void open(NodeConfig wanted, NodeControl node, ClosingStack undo) {
    HostPort metrics = wanted.metrics();
    if (metrics != null) {
      undo.own(MetricsServer.open(metrics.resolve(), node));
    }
    HostPort ui = wanted.ui();
    if (ui != null) {
      undo.own(PageServer.open(ui.resolve(), node));
    }
  }
}
