/// See the package documentation of {@code braid.tck}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // cli and test-vms are compiled later
module braid.tck {
  requires static transitive org.jspecify;
  requires transitive braid.kernel;
  requires java.xml;
  requires transitive tools.jackson.databind;
  requires org.snakeyaml.engine;
  requires info.picocli;

  exports braid.tck to
      braid.cli,
      braid.vm;
  exports braid.tck.choice to
      braid.cli,
      braid.vm;
  exports braid.tck.clause to
      braid.cli,
      braid.vm;
  exports braid.tck.device to
      braid.cli,
      braid.vm;
  exports braid.tck.hostile to
      braid.cli,
      braid.vm;
  exports braid.tck.program to
      braid.cli,
      braid.vm;
  exports braid.tck.report to
      braid.cli,
      braid.vm;
  exports braid.tck.run to
      braid.cli,
      braid.vm;

  opens braid.tck.hostile to
      info.picocli;
}
