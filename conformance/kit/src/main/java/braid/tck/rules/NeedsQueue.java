package braid.tck.rules;

import braid.tck.driver.QueueKind;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Names the queue without which none of a class's tests can run.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface NeedsQueue {
  QueueKind value();
}
