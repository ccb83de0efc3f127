package braid.tck.device;

import org.jspecify.annotations.Nullable;

/// The front-end or its driver broke a rule, so that the session cannot go on.
final class Breach extends RuntimeException {
  private static final long serialVersionUID = 1;

  Breach(String what) {
    super(what);
  }

  static <T> T missing(@Nullable T value, String what) {
    if (value == null) {
      throw new Breach(what);
    }
    return value;
  }

  static void unless(boolean kept, String what) {
    if (!kept) {
      throw new Breach(what);
    }
  }
}
