package braid.ssi.vswitch;

import java.util.List;

/// What a [Switch] would do with a frame: the answer of [Switch#ask].
///
/// @param rule  what decides
/// @param drop  the counter of the drop, such as `tx_drop_spoofed`; empty when the frame goes on
/// @param waits what it waits for before it goes on
/// @param to    names of the ports that get it: first the one whose way `frame` is now made for,
///             then those that get copies; empty when it is dropped
public record SwitchTrace(ForwardingRule rule, String drop, Wait waits, List<String> to) {
  /// Why a frame does not go on at once.
  public enum Wait {
    /// It does.
    NONE,
    /// The port has used up its rate.
    RATE,
    /// The queue to the uplink is full.
    ROOM,
    /// The uplink has no carrier; if that lasts, the frame is dropped.
    CARRIER
  }

  /// Copies the list.
  public SwitchTrace {
    to = List.copyOf(to);
  }
}
