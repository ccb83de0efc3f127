package braid.tck.rules;

import braid.tck.driver.QueueKind;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Limits a test with a [QueueUnderTest] to some kinds of queue; without this it runs on all.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface OnQueues {
  /// The first gives the test its plain name.
  QueueKind[] value();
}
