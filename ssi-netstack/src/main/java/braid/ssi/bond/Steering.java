package braid.ssi.bond;

import braid.port.Frame;

/// Chooses the member that carries a frame: one implementation for each way. The bond's worker
/// only.
sealed interface Steering
    permits OneMember,
        RoundRobin,
        HashSteering,
        Flowlets,
        TransmitBalance,
        AdaptiveBalance,
        PooledFlows {
  /// The member for `frame`. It must not keep the frame.
  ///
  /// @param inUse at least one member
  Member pick(Frame frame, MembersInUse inUse, long now);

  /// The member that [#pick] would return, and why. Every later choice is as if nobody had asked.
  /// `frame` may get that member's address as its source, as a real one does.
  Pick ask(Frame frame, MembersInUse inUse, long now);

  /// Changes the options; flows stay on their members.
  ///
  /// @return false when it keeps no flows: make another one with these options
  default boolean reconfigure(BondConfig.Balance next) {
    return false;
  }

  /// A member was removed; forget it.
  default void left(Member member) {}
}
