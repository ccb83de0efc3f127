/// See the package documentation of {@code braid.daemon}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the cli is compiled later
module braid.daemon {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.control;
  requires braid.virtio;
  requires transitive braid.kernel;
  requires braid.nic;
  requires braid.host;
  requires braid.guest;
  requires transitive braid.ssi;
  requires transitive braid.fabric;
  requires transitive braid.directory;
  requires org.snakeyaml.engine;
  requires java.logging;
  requires java.management;
  requires jdk.net;

  exports braid.daemon to
      braid.cli;
  exports braid.daemon.config to
      braid.cli;
  exports braid.daemon.frontend to
      braid.cli;
  exports braid.daemon.host to
      braid.cli;
  exports braid.daemon.host.path to
      braid.cli;
  exports braid.daemon.host.rights to
      braid.cli;
  exports braid.daemon.state to
      braid.cli;
  exports braid.daemon.vmm to
      braid.cli;
  exports braid.daemon.warmup to
      braid.cli;
}
