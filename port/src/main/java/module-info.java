/// See the package documentation of {@code braid.port}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon is compiled later
module braid.port {
  requires static transitive org.jspecify;
  requires transitive org.slf4j;

  exports braid.port;
  exports braid.port.file to
      braid.cli,
      braid.daemon,
      braid.directory,
      braid.pki;
  exports braid.port.flow;
  exports braid.port.hold to
      braid.daemon,
      braid.fabric,
      braid.host,
      braid.nic,
      braid.ssi;
  exports braid.port.loopback to
      braid.daemon,
      braid.vm;
  exports braid.port.offload;
  exports braid.port.wake to
      braid.control,
      braid.daemon,
      braid.host,
      braid.nic,
      braid.ssi;
  exports braid.port.text to
      braid.cli,
      braid.daemon,
      braid.pki,
      braid.vm;
}
