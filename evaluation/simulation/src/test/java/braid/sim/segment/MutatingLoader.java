package braid.sim.segment;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/// Loads a copy of the simulation and of the stack in which one method returns a wrong result. So
/// the product needs no switches for planted faults.
final class MutatingLoader extends ClassLoader {
  private final String type;
  private final String method;
  private final String result;

  /// @param type the simple name of the method's class
  /// @param result `true`, `false`, `0`, `the opposite`, `an empty list`, or a constant of one of
  /// the plan's enums, such as `Loss.SOME`
  MutatingLoader(String type, String method, String result) {
    super(MutatingLoader.class.getClassLoader());
    this.type = type;
    this.method = method;
    this.result = result;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("braid.ssi.") && !name.startsWith("braid.sim.")) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      byte[] bytes = name.endsWith("." + type) ? mutate(in.readAllBytes()) : in.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private byte[] mutate(byte[] bytes) {
    ClassFile files = ClassFile.of();
    return files.transformClass(
        files.parse(bytes),
        ClassTransform.transformingMethodBodies(
            it -> it.methodName().equalsString(method), this::replaceResult));
  }

  private void replaceResult(CodeBuilder code, CodeElement element) {
    if (element instanceof ReturnInstruction) {
      switch (result) {
        case "true" -> code.pop().iconst_1();
        case "false", "0" -> code.pop().iconst_0();
        case "the opposite" -> code.iconst_1().ixor();
        case "an empty list" ->
            code.pop()
                .invokestatic(
                    ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true);
        default -> {
          String[] names = result.split("\\.");
          ClassDesc owner = ClassDesc.of("braid.ssi.plan", names[0]);
          code.pop().getstatic(owner, names[1], owner);
        }
      }
    }
    code.with(element);
  }
}
