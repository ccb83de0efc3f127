package braid.port.wake;

import java.util.function.BooleanSupplier;

/// Lets a worker leave one pump armed and unvisited, until [#wake] or the pump's deadline.
public final class Sleeper implements WakeSource {
  private final String name;
  private final BooleanSupplier idle;
  private volatile Runnable onWork = () -> {};

  /// @param name of the pump's port, for the log
  /// @param idle whether all new work would be announced by [#wake] or by the deadline; asked on
  ///     the worker
  public Sleeper(String name, BooleanSupplier idle) {
    this.name = name;
    this.idle = idle;
  }

  /// Has the pump visited again; takes no lock and allocates nothing. A thread other than its
  /// worker publishes the work first, and wakes the worker afterwards.
  public void wake() {
    onWork.run();
  }

  @Override
  public void onWork(Runnable wake) {
    onWork = wake;
  }

  @Override
  public boolean idle() {
    return idle.getAsBoolean();
  }

  @Override
  public String toString() {
    return name;
  }
}
