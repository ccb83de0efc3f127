package braid.control;

import java.util.List;

/// The way that a frame would take through the node now: the answer of op `trace`, with keys as in
/// [NodeView].
///
/// @param frame   the frame in words
/// @param assumed what of it was neither given nor known, each with its value
/// @param steps   what decides about it, in the order of its way
/// @param outcome what becomes of it in the end
/// @param ends    where it comes to: `vm2` (a guest), `a0` (out by a NIC of this node), `beta/b0`
///                (of another); several for a frame with copies, none when it is dropped
/// @param result  the outcome in a sentence
public record TraceResult(
    String frame,
    List<String> assumed,
    List<Step> steps,
    Outcome outcome,
    List<String> ends,
    String result) {
  /// Copies the lists.
  public TraceResult {
    assumed = List.copyOf(assumed);
    steps = List.copyOf(steps);
    ends = List.copyOf(ends);
  }

  /// What becomes of a frame.
  public enum Outcome {
    /// It goes nowhere.
    DROPPED,
    /// It leaves through a NIC.
    SENT,
    /// Only guests of this node get it.
    DELIVERED
  }

  /// What a step is about.
  public enum Place {
    /// A guest of this node and its port.
    GUEST,
    /// The switch before a bond or a NIC.
    SWITCH,
    /// A bond.
    BOND,
    /// A NIC of this node.
    NIC,
    /// Another node and its NIC.
    NODE
  }

  /// One thing that decides.
  ///
  /// @param place   what it is
  /// @param name    its name
  /// @param rule    what decides there, a fixed word such as `known`, `hash` or `flow-stays`
  /// @param text    the same for people
  /// @param members of a bond, otherwise empty
  public record Step(Place place, String name, String rule, String text, List<Choice> members) {
    /// Copies the list.
    public Step {
      members = List.copyOf(members);
    }
  }

  /// A member that a bond could choose.
  ///
  /// @param name   of the member
  /// @param usable the bond uses it now
  /// @param picked this frame goes there
  /// @param reason its state, and why it is not used
  public record Choice(String name, boolean usable, boolean picked, String reason) {}
}
