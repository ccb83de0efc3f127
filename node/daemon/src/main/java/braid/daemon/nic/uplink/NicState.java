package braid.daemon.nic.uplink;

/// Where a [NicUnit] is in its life. Its carrier, and whether it is drained or lent, are
/// independent of this.
///
/// | state | frames go through | [NicUnit#restore] | next |
/// |---|---|---|---|
/// | `WAITING` | an [AbsentPort] | tries to open it | `OPEN` |
/// | `OPEN` | its interfaces | follows the interface of `auto` | `INCOMPLETE`, `WAITING` |
/// | `INCOMPLETE` | what is left of them | also makes them again | `OPEN`, `WAITING` |
/// | `CLOSED` | nothing | does nothing | none |
///
/// Any state can become `CLOSED`.
enum NicState {
  /// No interface is open, because the host is not ready for it.
  WAITING,

  /// All its interfaces are in place.
  OPEN,

  /// It was open, and then its TAP, its bridge or its uplink went away, or its TAP was detached.
  INCOMPLETE,

  /// It was removed.
  CLOSED;

  /// Whether it holds interfaces of the host.
  boolean connected() {
    return this == OPEN || this == INCOMPLETE;
  }
}
