package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.QueueDependent;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Makes cases of a class's methods that have a [Clause]: `static void deviceDoesIt(Subject,
/// Setup)` or without the setup. One that takes a [QueueUnderTest] gives a case for each kind of
/// queue.
final class AnnotatedCases {
  private AnnotatedCases() {}

  static List<Case> of(Class<?> tests) {
    List<Case> cases = new ArrayList<>();
    Stream.of(tests.getDeclaredMethods())
        .filter(method -> method.isAnnotationPresent(Clause.class))
        .sorted(Comparator.comparing(Method::getName))
        .forEach(method -> add(method, cases));
    return cases;
  }

  private static void add(Method method, List<Case> cases) {
    Clause clause = method.getAnnotation(Clause.class);
    String name = words(method.getName());
    boolean both = clause.packed().length > 0;
    if (clause.split().length > 0 || !both) {
      List<String> clauses = join(clause.value(), clause.split());
      cases.addAll(make(name + (both ? ", split ring" : ""), clauses, method, Setup.SPLIT));
    }
    if (both || method.isAnnotationPresent(AlsoPacked.class)) {
      List<String> clauses = join(clause.value(), clause.packed());
      cases.addAll(make(name + ", packed ring", clauses, method, Setup.PACKED));
    }
  }

  private static List<String> join(String[] some, String[] more) {
    return Stream.concat(Stream.of(some), Stream.of(more)).toList();
  }

  /// `aBufferComesBackOnce` as "a buffer comes back once".
  static String words(String name) {
    return name.replaceAll("([A-Z]|[0-9]+)", " $1").toLowerCase(Locale.ROOT).strip();
  }

  private static List<Case> make(String name, List<String> clauses, Method method, Setup setup) {
    boolean packed = setup.equals(Setup.PACKED);
    if (method.getParameterCount() == 2) {
      Case.Body body = subject -> run(method, subject, setup);
      NeedsQueue needed = method.getDeclaringClass().getAnnotation(NeedsQueue.class);
      return List.of(
          Case.keeps(
              name,
              clauses,
              needed == null ? body : new QueueDependent(needed.value(), packed, body)));
    }
    if (method.getParameterTypes()[0] == Subject.class) {
      return List.of(Case.keeps(name, clauses, subject -> run(method, subject)));
    }
    OnQueues only = method.getAnnotation(OnQueues.class);
    List<Case> cases = new ArrayList<>();
    for (QueueKind kind : only == null ? QueueKind.values() : only.value()) {
      Case.Body body =
          new QueueDependent(
              kind, packed, subject -> run(method, new QueueUnderTest(subject, setup, kind)));
      cases.add(Case.keeps(cases.isEmpty() ? name : name + kind.suffix(), clauses, body));
    }
    return List.copyOf(cases);
  }

  private static Outcome run(Method method, Object... arguments) {
    try {
      method.invoke(null, arguments);
      return Outcome.KEPT;
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
