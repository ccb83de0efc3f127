package braid.port;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/// A number with one writer thread and any readers; never resets. It may include counters of other
/// threads.
public final class Counter {
  private static final Counter[] NONE = {};
  private static final VarHandle VALUE;

  static {
    try {
      VALUE = MethodHandles.lookup().findVarHandle(Counter.class, "value", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final String name;

  @SuppressWarnings("unused") // by VALUE
  private long value;

  private volatile Counter[] included = NONE;

  /// A counter at 0.
  ///
  /// @param name what is counted, in snake case, as metrics and `status` show it
  public Counter(String name) {
    this.name = name;
  }

  /// What is counted.
  public String name() {
    return name;
  }

  /// Adds; the owning worker's thread only.
  public void add(long n) {
    // One writer, so no atomic add; opaque, so that a reader sees it soon and never half.
    VALUE.setOpaque(this, (long) VALUE.getOpaque(this) + n);
  }

  /// From now on what `other` counts belongs to the sum; when ports are made.
  void include(Counter other) {
    Counter[] more = Arrays.copyOf(included, included.length + 1);
    more[included.length] = other;
    included = more;
  }

  /// The sum so far; any thread.
  public long get() {
    long sum = (long) VALUE.getOpaque(this);
    for (Counter each : included) {
      sum += each.get();
    }
    return sum;
  }

  @Override
  public String toString() {
    return name + "=" + get();
  }
}
