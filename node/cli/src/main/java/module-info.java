/// See the package documentation of {@code braid.cli}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // test-vms is compiled later
module braid.cli {
  requires static transitive org.jspecify;
  requires braid.port;
  requires braid.control;
  requires braid.daemon;
  requires braid.guest;
  requires braid.ssi;
  requires braid.fabric;
  requires braid.directory;
  requires braid.relay;
  requires braid.tck;
  requires transitive info.picocli;
  requires java.xml;
  requires tools.jackson.databind;
  requires transitive java.logging;

  exports braid.cli.image to
      braid.vm;

  provides java.net.spi.InetAddressResolverProvider with
      braid.cli.resolver.NodeResolver;

  opens braid.cli to
      info.picocli;
  opens braid.cli.cluster to
      info.picocli;
  opens braid.cli.conformance to
      info.picocli;
  opens braid.cli.frontend to
      info.picocli;
  opens braid.cli.image to
      info.picocli;
  opens braid.cli.operator to
      info.picocli;
}
