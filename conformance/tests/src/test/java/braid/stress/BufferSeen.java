package braid.stress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Outcome;

/// What a thread may see of a buffer that another one gives it: whether it came, its length, its
/// contents.
@Outcome(id = "0, 0, 0", expect = ACCEPTABLE, desc = "Nothing came yet.")
@Outcome(id = "1, 60, 1", expect = ACCEPTABLE, desc = "It came with all that belongs to it.")
@Outcome(expect = FORBIDDEN, desc = "It came before its length or its contents.")
final class BufferSeen {
  private BufferSeen() {}
}
