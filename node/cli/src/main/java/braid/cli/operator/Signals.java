package braid.cli.operator;

import java.lang.reflect.Proxy;
import org.slf4j.LoggerFactory;

/// Signals to this process.
///
/// The JDK's only API is sun.misc.Signal, whose use is a compiler warning; so it is found at run
/// time, and without it the JDK's own handling stays.
public final class Signals {
  private Signals() {}

  /// Runs `action` on a thread of the JVM at each signal, instead of the JVM's own handling. A
  /// signal that was ignored when the process started (by nohup, or for a shell's job in the
  /// background) stays ignored.
  ///
  /// @param name without SIG
  /// @return false when it cannot be handled
  public static boolean each(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object told =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  action.run();
                }
                return null;
              });
      Object before =
          signal
              .getMethod("handle", signal, handler)
              .invoke(null, signal.getConstructor(String.class).newInstance(name), told);
      return !handler.getField("SIG_IGN").get(null).equals(before);
    } catch (ReflectiveOperationException e) {
      // Not a constant: commands that do not log start sooner without a logger.
      LoggerFactory.getLogger("braid.node").warn("cannot handle SIG{}: {}", name, e.toString());
      return false;
    }
  }
}
