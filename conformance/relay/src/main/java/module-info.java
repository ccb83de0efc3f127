/// See the package documentation of {@code braid.relay}.
@org.jspecify.annotations.NullMarked
module braid.relay {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires braid.virtio;
  requires braid.kernel;

  exports braid.relay;
}
