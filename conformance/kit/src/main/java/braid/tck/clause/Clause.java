package braid.tck.clause;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The rules that a test is about, by their numbers in the catalogue ([Rule#id]). The method's name
/// is the test's sentence.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.FIELD})
public @interface Clause {
  /// Rules for every kind of ring.
  String[] value() default {};

  /// Rules for split rings: then the test runs on one.
  String[] split() default {};

  /// Rules for packed rings: then it runs on one of those, too.
  String[] packed() default {};
}
