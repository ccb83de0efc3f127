package braid.cli;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.Preflight;
import braid.daemon.host.rights.NodeRights;
import braid.daemon.host.rights.VfioAccess;
import braid.kernel.LinuxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the packaged service lacks for the `vfio` NICs of a configuration, for `braid doctor` and
/// `braid config check`. There are no findings where the service is not installed.
final class VfioFindings {
  private VfioFindings() {}

  static List<Finding> of(NodeConfig config) {
    List<NicSpec> nics =
        config.nics().stream().filter(nic -> nic.kind() == NicSpec.Kind.VFIO).toList();
    Optional<NodeRights> service = nics.isEmpty() ? Optional.empty() : NodeRights.ofService();
    return service.stream()
        .flatMap(rights -> nics.stream().flatMap(nic -> of(config, nic, rights).stream()))
        .toList();
  }

  private static List<Finding> of(NodeConfig config, NicSpec nic, NodeRights service) {
    try {
      // No step is advised for a NIC that the host uses.
      Preflight.checkNic(config, nic);
      return VfioAccess.obstacles(Path.of("/"), nic.interfaceName(), service);
    } catch (ConfigException | LinuxException e) {
      String subject = "vfio " + nic.interfaceName();
      return List.of(Finding.of(subject, Level.WARNING, String.valueOf(e.getMessage())));
    }
  }
}
