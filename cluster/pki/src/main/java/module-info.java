/// See the package documentation of {@code braid.pki}.
@org.jspecify.annotations.NullMarked
module braid.pki {
  requires static transitive org.jspecify;
  requires braid.port;
  requires java.naming;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;

  exports braid.pki;
}
