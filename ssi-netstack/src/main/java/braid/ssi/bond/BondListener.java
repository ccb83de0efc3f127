package braid.ssi.bond;

/// Called for changes in a bond, on the bond's worker, so it must not block.
@FunctionalInterface
public interface BondListener {
  /// Another member is the active one.
  void activeChanged(ActiveChange change);

  /// A member changed its state.
  default void memberChanged(String member, MemberState from, MemberState to) {}

  /// A member carries no frames any more, in a mode in which several do. When it was the active
  /// one, [#activeChanged] follows.
  default void memberLeft(MemberLeft left) {}

  /// Receive balancing has no room for further stations of the LAN, which use the active member; at
  /// most once a minute.
  ///
  /// @param known how many it has
  default void clientsRefused(int known) {}

  /// A member has begun or ceased to be [leaving][Bond#leaving].
  default void memberLeaving(String member, boolean leaving) {}
}
