package braid.release;

import static java.util.stream.Collectors.joining;

import braid.port.Checkout;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DirectiveTree;
import com.sun.source.tree.ExportsTree;
import com.sun.source.tree.ModuleTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.PackageElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// The public types and members of the packages that a checkout exports to everybody, and of the
/// classes that the guide to the test VMs has taught although their package is not exported.
///
/// They are read from the sources by the compiler, without method bodies, because no module has all
/// the others on its class path. Inherited members count, so a method may move to a supertype.
final class PublicApi {
  private static final String MODULE = "module ";
  private static final String EXPORTS = "exports ";
  private static final String MUST_IMPLEMENT = "must implement ";
  private static final Set<String> OF_EVERY_OBJECT =
      Set.of("toString()", "hashCode()", "equals(Object)");
  private static final List<String> TAUGHT =
      List.of(
          "braid.vm.debian.DebianVm",
          "braid.vm.wiring.DefaultCluster",
          "braid.vm.wiring.FrontEndVm",
          "braid.vm.wiring.Machine",
          "braid.vm.wiring.Topology",
          "braid.vm.wiring.UplinkFault");

  private final Baseline api = new Baseline();
  private final Elements elements;
  private final Types types;
  private final Trees trees;

  private PublicApi(JavacTask task) {
    elements = task.getElements();
    types = task.getTypes();
    trees = Trees.instance(task);
  }

  static Baseline of(Path checkout) throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, null)) {
      List<Path> descriptors = new ArrayList<>();
      List<Path> classes = new ArrayList<>();
      for (Path source : sources(checkout)) {
        (source.endsWith("module-info.java") ? descriptors : classes).add(source);
      }
      PublicApi reader = new PublicApi(task(javac, files, classes));
      for (CompilationUnitTree unit : task(javac, files, descriptors).parse()) {
        reader.module(unit.getModule());
      }
      TAUGHT.stream()
          .map(reader.elements::getTypeElement)
          .filter(Objects::nonNull)
          .forEach(reader::type);
      return reader.api;
    }
  }

  /// What in `now` breaks a program that was written against `released`.
  static List<String> breaks(Baseline released, Baseline now) {
    List<String> found = new ArrayList<>();
    for (String fact : released.missingFrom(now)) {
      if (!fact.contains(MUST_IMPLEMENT)) {
        found.add("removed or changed: " + fact);
      }
    }
    for (String fact : now.missingFrom(released)) {
      if (fact.contains(MUST_IMPLEMENT) && released.has(fact.split(":", 2)[0])) {
        found.add("new abstract method, give it a default: " + fact);
      }
    }
    return found;
  }

  /// The names of the exported packages and the public types that `now` has and `released` had not.
  static List<String> additions(Baseline released, Baseline now) {
    Stream<String> packages =
        now.missingFrom(released).stream()
            .filter(fact -> fact.contains(": " + EXPORTS))
            .map(fact -> fact.substring(fact.lastIndexOf(' ') + 1));
    Stream<String> types =
        now.subjects().stream().filter(name -> !name.startsWith(MODULE) && !released.has(name));
    return Stream.concat(packages, types).toList();
  }

  private static JavacTask task(JavaCompiler javac, StandardJavaFileManager files, List<Path> of) {
    List<String> options = List.of("-proc:none", "-encoding", "UTF-8");
    return (JavacTask)
        javac.getTask(null, files, _ -> {}, options, null, files.getJavaFileObjectsFromPaths(of));
  }

  private static List<Path> sources(Path checkout) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path module : Checkout.modulesOf(checkout)) {
      Path root = module.resolve("src/main/java");
      if (Files.exists(root.resolve("module-info.java"))) {
        try (Stream<Path> all = Files.walk(root)) {
          all.filter(file -> file.toString().endsWith(".java"))
              .filter(file -> !file.getParent().endsWith("jextract"))
              .forEach(found::add);
        }
      }
    }
    return found;
  }

  private void module(ModuleTree module) {
    for (DirectiveTree directive : module.getDirectives()) {
      if (directive instanceof ExportsTree export && export.getModuleNames() == null) {
        String name = export.getPackageName().toString();
        api.add(MODULE + module.getName(), EXPORTS + name);
        PackageElement exported = elements.getPackageElement(name);
        if (exported != null) {
          // The class path has tests in the same packages; only the sources count.
          ElementFilter.typesIn(exported.getEnclosedElements()).stream()
              .filter(type -> trees.getTree(type) != null)
              .forEach(this::type);
        }
      }
    }
  }

  private void type(TypeElement type) {
    if (!visible(type)) {
      return;
    }
    String subject = type.getQualifiedName().toString();
    api.add(subject, "is " + type.getKind().name().toLowerCase(Locale.ROOT));
    supertypes(type, type.asType());
    boolean extensible = extensible(type);
    if (extensible) {
      api.add(subject, "is extensible");
    }
    for (Element member : elements.getAllMembers(type)) {
      if (visible(member) && member instanceof ExecutableElement method) {
        method(type, method, extensible);
      } else if (visible(member) && member instanceof VariableElement field && ours(field)) {
        String declared = access(field) + field.getSimpleName() + " " + name(type, field.asType());
        api.add(subject, declared);
        if (!is(field, Modifier.FINAL)) {
          api.add(subject, "assignable " + field.getSimpleName());
        }
      }
    }
    ElementFilter.typesIn(type.getEnclosedElements()).forEach(this::type);
  }

  private void method(TypeElement type, ExecutableElement method, boolean extensible) {
    String subject = type.getQualifiedName().toString();
    boolean constructor = method.getKind() == ElementKind.CONSTRUCTOR;
    String call =
        (constructor ? "new" : method.getSimpleName())
            + method.getParameters().stream()
                .map(parameter -> name(type, parameter.asType()))
                .collect(joining(",", "(", ")"));
    if (OF_EVERY_OBJECT.contains(call)) {
      return;
    }
    if (extensible && is(method, Modifier.ABSTRACT)) {
      api.add(subject, MUST_IMPLEMENT + call);
    }
    if (!ours(method) || (constructor && is(type, Modifier.ABSTRACT) && !extensible)) {
      return;
    }
    String result = constructor ? "" : " " + name(type, method.getReturnType());
    api.add(subject, access(method) + call + result + checkedExceptions(type, method));
    if (constructor && !is(type, Modifier.ABSTRACT)) {
      api.add(subject, "is instantiable");
    }
    boolean fixed = constructor || is(method, Modifier.FINAL) || is(method, Modifier.STATIC);
    if (extensible && !fixed && type.getKind() == ElementKind.CLASS) {
      api.add(subject, "overridable " + call);
    }
  }

  private String checkedExceptions(TypeElement in, ExecutableElement method) {
    TypeMirror unchecked = elements.getTypeElement("java.lang.RuntimeException").asType();
    return method.getThrownTypes().stream()
        .filter(thrown -> !types.isSubtype(thrown, unchecked))
        .map(thrown -> " throws " + name(in, thrown))
        .sorted()
        .collect(joining());
  }

  private void supertypes(TypeElement type, TypeMirror of) {
    for (TypeMirror parent : types.directSupertypes(of)) {
      String name = name(type, parent);
      if (!name.matches("Object|Record|Enum<.*")) {
        if (visible(types.asElement(parent))) {
          api.add(type.getQualifiedName().toString(), "is a " + name);
        }
        supertypes(type, parent);
      }
    }
  }

  /// Whether a program outside can implement or extend the type.
  private static boolean extensible(TypeElement type) {
    return !is(type, Modifier.FINAL)
        && !is(type, Modifier.SEALED)
        && (type.getKind().isInterface()
            || ElementFilter.constructorsIn(type.getEnclosedElements()).stream()
                .anyMatch(PublicApi::visible));
  }

  private boolean ours(Element member) {
    return elements.getPackageOf(member).getQualifiedName().toString().startsWith("braid");
  }

  /// Without annotations, and without the packages that go without saying.
  private String name(TypeElement in, TypeMirror type) {
    String own = elements.getPackageOf(in).getQualifiedName().toString();
    return type.toString()
        .replaceAll(" ?@[\\w.]+ ?", "")
        .replaceAll("\\b(java\\.lang|java\\.util|" + own + ")\\.(?=[A-Z])", "");
  }

  private static String access(Element member) {
    return (is(member, Modifier.PROTECTED) ? "protected " : "")
        + (is(member, Modifier.STATIC) ? "static " : "");
  }

  private static boolean visible(Element element) {
    return is(element, Modifier.PUBLIC) || is(element, Modifier.PROTECTED);
  }

  private static boolean is(Element element, Modifier modifier) {
    return element.getModifiers().contains(modifier);
  }
}
