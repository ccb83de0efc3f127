/// See the package documentation of {@code braid.fabric}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that use it are compiled later
module braid.fabric {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires transitive braid.pki;
  requires braid.kernel;
  requires braid.virtio;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.classes.io_uring;
  requires io.netty.transport.unix.common;

  exports braid.fabric to
      braid.bench,
      braid.cli,
      braid.daemon,
      braid.sim;
}
