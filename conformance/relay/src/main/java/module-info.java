/// See the package documentation of {@code braid.relay}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that use it are compiled later
module braid.relay {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires braid.virtio;
  requires braid.kernel;

  exports braid.relay to
      braid.cli;
}
