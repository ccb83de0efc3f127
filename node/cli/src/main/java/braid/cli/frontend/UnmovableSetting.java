package braid.cli.frontend;

import braid.control.RefusedException;

/// The refusal of a setting that cannot move from the NIC to `ssi0`.
final class UnmovableSetting {
  private UnmovableSetting() {}

  /// Adds the transparent mode as a second remedy.
  static RefusedException refusal(String problem, String remedy) {
    return new RefusedException(
        RefusedException.Kind.CONFLICT,
        problem,
        remedy + ". Or use --transparent, which leaves the NIC and its settings in place");
  }
}
