/// See the package documentation of {@code braid.kernel}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // braid.nic and braid.daemon are compiled later
module braid.kernel {
  requires static transitive org.jspecify;
  requires transitive braid.port;

  exports braid.kernel;
  exports braid.kernel.net;
  exports braid.kernel.process;
  exports braid.kernel.uring;
  exports braid.kernel.vfio;
  exports braid.kernel.bpf to
      braid.daemon;
  exports braid.kernel.filter to
      braid.daemon;
  exports braid.kernel.link to
      braid.daemon;
  exports braid.kernel.log to
      braid.daemon;
  exports braid.kernel.paging to
      braid.daemon;
  exports braid.kernel.sched to
      braid.daemon;
  exports braid.kernel.jextract to
      braid.nic;
  exports braid.kernel.sys to
      braid.nic;
}
