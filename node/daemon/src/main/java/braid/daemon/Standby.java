package braid.daemon;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.daemon.config.ConfigException;
import braid.daemon.config.LocatedConfig;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.Preflight;
import braid.daemon.host.SocketFiles;
import braid.daemon.wiring.takeover.Predecessor;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node that is ready while another one runs on this machine, and starts when that one has ended
/// or died: all that takes long has been done by then.
public final class Standby {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private Standby() {}

  /// Checks the configuration, and waits until no node runs.
  ///
  /// @throws ConfigException when it is wrong
  public static void await(LocatedConfig wanted) {
    NodeConfig config = wanted.config();
    Path control = Predecessor.control(config);
    if (SocketFiles.answers(control)) {
      Preflight.check(config, config, wanted.places());
      LOG.info("ready, and waits for the end of the node at {}", control);
    }
    while (SocketFiles.answers(control)) {
      try (ControlClient client = ControlClient.connect(control)) {
        client.stream("events", Json.object().put("follow", true), _ -> {});
      } catch (RefusedException | IOException _) {
        // It is gone, or goes.
      }
    }
  }
}
