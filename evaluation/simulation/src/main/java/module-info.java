/// See the package documentation of {@code braid.sim}.
@org.jspecify.annotations.NullMarked
module braid.sim {
  requires static transitive org.jspecify;
  requires braid.port;
  requires braid.ssi;
  requires braid.fabric;
  requires braid.directory;
  requires info.picocli;

  opens braid.sim to
      info.picocli;
}
