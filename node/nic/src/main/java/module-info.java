/// See the package documentation of {@code braid.nic}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that use it are compiled later
module braid.nic {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.kernel;
  requires braid.virtio;

  exports braid.nic to
      braid.bench,
      braid.daemon,
      braid.guest,
      braid.vm;
}
