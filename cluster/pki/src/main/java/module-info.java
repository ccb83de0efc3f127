/// See the package documentation of {@code braid.pki}.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that use it are compiled later
module braid.pki {
  requires static transitive org.jspecify;
  requires braid.port;
  requires java.naming;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;

  exports braid.pki to
      braid.bench,
      braid.cli,
      braid.daemon,
      braid.directory,
      braid.fabric;
}
