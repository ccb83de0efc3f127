/// See the package documentation of {@code braid.port}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon is compiled later
module braid.port {
  requires static transitive org.jspecify;
  requires transitive org.slf4j;

  exports braid.port;
  exports braid.port.flow;
  exports braid.port.offload;
  exports braid.port.file to
      braid.cli,
      braid.daemon,
      braid.directory,
      braid.pki;
  exports braid.port.hold to
      braid.daemon,
      braid.fabric,
      braid.host,
      braid.nic,
      braid.ssi;
  exports braid.port.pipe to
      braid.bench,
      braid.daemon,
      braid.host,
      braid.vm;
  exports braid.port.text to
      braid.cli,
      braid.control,
      braid.daemon,
      braid.directory,
      braid.fabric,
      braid.guest,
      braid.kernel,
      braid.pki,
      braid.vm;
  exports braid.port.thread to
      braid.cli,
      braid.control,
      braid.daemon,
      braid.directory,
      braid.fabric,
      braid.guest,
      braid.host,
      braid.kernel,
      braid.relay;
  exports braid.port.time to
      braid.control,
      braid.directory,
      braid.daemon,
      braid.fabric,
      braid.host,
      braid.sim,
      braid.ssi;
  exports braid.port.wake to
      braid.control,
      braid.daemon,
      braid.host,
      braid.nic,
      braid.ssi;
  exports braid.port.wire to
      braid.daemon,
      braid.guest,
      braid.host,
      braid.nic,
      braid.ssi;
  exports braid.port.wrap to
      braid.bench,
      braid.control,
      braid.daemon,
      braid.guest,
      braid.sim,
      braid.ssi;
}
