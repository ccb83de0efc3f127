/// See the package documentation of {@code braid.ssi.bond}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the daemon is compiled later
module braid.ssi {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires static io.netty.buffer;
  requires static io.netty.common;
  requires static io.netty.transport;

  exports braid.ssi;
  exports braid.ssi.ip;
  exports braid.ssi.announce to
      braid.daemon;
  exports braid.ssi.beacon to
      braid.daemon,
      braid.sim;
  exports braid.ssi.bond to
      braid.cli,
      braid.daemon,
      braid.guest,
      braid.sim;
  exports braid.ssi.guard to
      braid.daemon;
  exports braid.ssi.lacp to
      braid.daemon;
  exports braid.ssi.monitor to
      braid.cli,
      braid.daemon,
      braid.guest,
      braid.sim;
  exports braid.ssi.plan to
      braid.daemon,
      braid.sim;
  exports braid.ssi.pool to
      braid.daemon,
      braid.guest;
  exports braid.ssi.station to
      braid.daemon;
  exports braid.ssi.view to
      braid.daemon,
      braid.guest;
  exports braid.ssi.vswitch to
      braid.bench,
      braid.daemon,
      braid.sim;
  exports braid.ssi.wire to
      braid.daemon,
      braid.guest,
      braid.sim;
}
