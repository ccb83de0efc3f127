import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Copies a jar so that the JVM accepts all its classes into an archive of linked classes, which
/// leaves out signed classes and those without stack maps. The same input gives the same bytes.
///
/// Usage: `java -cp FROM ArchivableJar.java FROM TO`
final class ArchivableJar {
  public static void main(String[] args) throws IOException {
    try (JarFile from = new JarFile(args[0], false);
        OutputStream file = Files.newOutputStream(Path.of(args[1]));
        ZipOutputStream to = new ZipOutputStream(new BufferedOutputStream(file))) {
      for (ZipEntry entry : Collections.list(from.entries())) {
        String name = entry.getName();
        if (name.matches("META-INF/[^/]*\\.(SF|DSA|RSA|EC)")) {
          continue;
        }
        ZipEntry copy = new ZipEntry(name);
        copy.setTimeLocal(entry.getTimeLocal());
        to.putNextEntry(copy);
        if (name.equals(JarFile.MANIFEST_NAME)) {
          Manifest manifest = from.getManifest();
          manifest.getEntries().clear(); // These are the digests of the signed entries.
          manifest.write(to);
        } else {
          byte[] content = from.getInputStream(entry).readAllBytes();
          to.write(name.endsWith(".class") ? withStackMaps(content) : content);
        }
      }
    }
  }

  private static byte[] withStackMaps(byte[] content) {
    ClassFile files = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
    ClassModel model = files.parse(content);
    if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      return content;
    }
    ClassFileVersion java8 = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);
    ClassTransform version = (to, part) -> to.with(part instanceof ClassFileVersion ? java8 : part);
    return files.transformClass(
        model, version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
  }
}
