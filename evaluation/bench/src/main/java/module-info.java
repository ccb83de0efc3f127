/// See the package documentation of {@code braid.bench}.
@org.jspecify.annotations.NullMarked
module braid.bench {
  requires static org.jspecify;
  requires braid.fabric;
  requires braid.guest;
  requires braid.host;
  requires braid.kernel;
  requires braid.nic;
  requires braid.port;
  requires braid.ssi;
  requires braid.vm;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.io_uring;
  requires io.netty.transport.unix.common;
  requires jdk.management;
  requires HdrHistogram;
  requires info.picocli;
}
