package braid.cli;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Lists classes in the format of `-XX:SharedClassListFile`, each with its lambdas and string
/// concatenations, which the JVM then links when it writes the archive.
///
/// This covers what a rehearsal cannot run without changing the host: NICs, bridges, the
/// front-end's drivers, and failovers.
final class ClassList {
  private ClassList() {}

  /// Writes the list of those classes in the class path's jars whose file names match.
  static void write(Path file, Pattern names) throws IOException {
    StringBuilder list = new StringBuilder();
    StringBuilder links = new StringBuilder();
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      try (ZipFile jar = new ZipFile(path)) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          if (names.matcher(entry.getName()).matches()) {
            ClassModel type = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
            list.append(type.thisClass().asInternalName()).append('\n');
            addCallSites(links, type);
          }
        }
      }
    }
    // The JVM skips a call site whose types come later in the list.
    Files.writeString(file, list.append(links));
  }

  private static void addCallSites(StringBuilder list, ClassModel type) {
    String name = type.thisClass().asInternalName();
    StringBuilder callSites = new StringBuilder();
    for (PoolEntry constant : type.constantPool()) {
      if (constant instanceof InvokeDynamicEntry) {
        callSites.append(' ').append(constant.index());
      }
    }
    if (!callSites.isEmpty()) {
      list.append("@cp ").append(name).append(callSites).append('\n');
    }
  }
}
