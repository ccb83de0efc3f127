/// See the package documentation of {@code braid.guest}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon and the cli are compiled later
module braid.guest {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.virtio;
  requires transitive braid.kernel;
  requires transitive braid.ssi;
  requires braid.nic;

  exports braid.guest;
  exports braid.guest.ssi;
  exports braid.guest.discovery to
      braid.cli,
      braid.daemon;
  exports braid.guest.member to
      braid.daemon;
}
