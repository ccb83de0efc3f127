/// See the package documentation of {@code braid.kernel}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // braid.nic and braid.daemon are compiled later
module braid.kernel {
  requires static transitive org.jspecify;
  requires transitive braid.port;

  exports braid.kernel;
  exports braid.kernel.uring;
  exports braid.kernel.vfio;
  exports braid.kernel.bpf to
      braid.daemon;
  exports braid.kernel.filter to
      braid.daemon;
  exports braid.kernel.jextract to
      braid.nic;
  exports braid.kernel.link to
      braid.daemon;
  exports braid.kernel.net to
      braid.bench,
      braid.cli,
      braid.daemon,
      braid.fabric,
      braid.guest,
      braid.nic,
      braid.tck,
      braid.vm;
  exports braid.kernel.process to
      braid.bench,
      braid.cli,
      braid.control,
      braid.daemon,
      braid.fabric,
      braid.host,
      braid.tck,
      braid.vm;
  exports braid.kernel.rules to
      braid.cli,
      braid.daemon;
  exports braid.kernel.socket to
      braid.control,
      braid.daemon,
      braid.guest,
      braid.host,
      braid.relay,
      braid.tck,
      braid.vm;
  exports braid.kernel.sys to
      braid.daemon,
      braid.nic;
}
