package braid.bounds;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Collects, for each method, whether it has accepted exactly the valid arguments.
final class Verdicts {
  private final Map<String, String> violations = new TreeMap<>();
  private final Set<String> withValid = new TreeSet<>();
  private final Set<String> withInvalid = new TreeSet<>();

  /// Judges a call that refuses by throwing.
  void throwsUnless(boolean valid, String method, Object arguments, Runnable call) {
    falseUnless(
        valid,
        method,
        arguments,
        () -> {
          call.run();
          return true;
        });
  }

  /// Judges a call that refuses by throwing or by returning false.
  void falseUnless(boolean valid, String method, Object arguments, BooleanSupplier call) {
    (valid ? withValid : withInvalid).add(method);
    boolean accepted;
    try {
      accepted = call.getAsBoolean();
    } catch (IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException _) {
      accepted = false;
    }
    require(accepted == valid, method, (accepted ? "accepts " : "refuses ") + arguments);
  }

  /// Prints the first violation of each method at once, because a later call may crash the JVM.
  void require(boolean holds, String method, String otherwise) {
    if (!holds && violations.putIfAbsent(method, otherwise) == null) {
      System.out.println("violated: " + method + " " + otherwise);
    }
  }

  /// Whether nothing was violated, and each method has met both kinds of arguments.
  boolean allHold() {
    withValid.forEach(m -> require(withInvalid.contains(m), m, "has met no invalid argument"));
    withInvalid.forEach(m -> require(withValid.contains(m), m, "has met no valid argument"));
    return violations.isEmpty();
  }
}
