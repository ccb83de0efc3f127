package braid.guest.ssi;

import braid.ssi.view.NicList;
import java.util.Locale;

/// How a stack uses a NIC of the cluster, or one of its own devices.
public enum NicUse {
  /// It carries the stack's traffic.
  ACTIVE,
  /// It can take over.
  STANDBY,
  /// It cannot be used.
  DOWN;

  static NicUse of(NicList.State state) {
    return switch (state) {
      case ACTIVE -> ACTIVE;
      case STANDBY -> STANDBY;
      case DOWN -> DOWN;
    };
  }

  /// The word that `braid status` prints.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
