/// See the package documentation of {@code braid.host}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon is compiled later
module braid.host {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.virtio;
  requires transitive braid.kernel;

  exports braid.host;
  exports braid.host.session;
  exports braid.host.dma to
      braid.daemon;
  exports braid.host.memory to
      braid.daemon;
}
