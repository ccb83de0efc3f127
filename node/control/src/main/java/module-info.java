/// See the package documentation of {@code braid.control}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that use it are compiled later
module braid.control {
  requires static transitive org.jspecify;
  requires transitive braid.port;
  requires braid.kernel;
  requires transitive tools.jackson.databind;
  requires io.prometheus.metrics.core;
  requires io.prometheus.metrics.model;
  requires io.prometheus.writer.text;
  requires transitive jdk.httpserver;
  requires jdk.jfr;
  requires java.management;
  requires jdk.management;
  requires jdk.net;

  exports braid.control to
      braid.cli,
      braid.daemon,
      braid.vm;
  exports braid.control.health to
      braid.cli,
      braid.daemon;
  exports braid.control.page to
      braid.daemon;
}
