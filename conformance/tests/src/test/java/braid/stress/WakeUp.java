package braid.stress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Outcome;

/// One thread gives another one work while that goes to sleep: whether the first wakes it, and
/// whether it saw the work itself.
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "It sleeps, and is woken.")
@Outcome(id = "false, true", expect = ACCEPTABLE, desc = "It saw the work, and does not sleep.")
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "It saw the work, and is woken as well.")
@Outcome(id = "false, false", expect = FORBIDDEN, desc = "A lost wake-up: it sleeps for ever.")
final class WakeUp {
  private WakeUp() {}
}
