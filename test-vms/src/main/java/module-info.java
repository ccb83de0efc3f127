/// See the package documentation of {@code braid.vm}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the bench is compiled later
module braid.vm {
  requires static transitive org.jspecify;
  requires braid.cli;
  requires braid.control;
  requires braid.guest;
  requires braid.host;
  requires braid.nic;
  requires transitive braid.tck;
  requires transitive tools.jackson.databind;
  requires java.logging;
  requires jdk.management;
  requires org.slf4j;

  exports braid.vm;
  exports braid.vm.cluster;
  exports braid.vm.demo to
      braid.bench;
  exports braid.vm.measure to
      braid.bench;
  exports braid.vm.wiring to
      braid.bench;

  opens braid.vm.conformance to
      info.picocli;
  opens braid.vm.demo to
      info.picocli;
  opens braid.vm.interactive to
      info.picocli;
}
