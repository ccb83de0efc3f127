/// See the package documentation of {@code braid.directory}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon is compiled later
module braid.directory {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.pki;
  requires com.github.benmanes.caffeine;
  requires org.jgroups;
  requires org.jgroups.raft;
  requires tools.jackson.core;
  requires tools.jackson.jr.ob;

  exports braid.directory to
      braid.cli,
      braid.daemon,
      braid.sim;
  exports braid.directory.table to
      braid.daemon;
}
