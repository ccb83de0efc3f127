/// See the package documentation of {@code braid.nic}.
@org.jspecify.annotations.NullMarked
module braid.nic {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.kernel;
  requires braid.virtio;

  exports braid.nic;
}
