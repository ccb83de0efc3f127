package braid.control;

import java.util.List;
import java.util.Map;

/// A guest that would take the place of a machine's port on an interface of the host.
///
/// @param settings     for [Provisioning#addGuest]
/// @param devices      those that the guest would have, in their order
/// @param otherNetwork why the guest may not be on that interface's network; empty if it is
/// @param unprotectedBridge the host's bridge that the guest would use, if it is not protected;
///     otherwise empty
public record GuestPlan(
    Map<String, String> settings,
    List<Device> devices,
    String otherNetwork,
    String unprotectedBridge) {
  /// One device, with the values of [NodeView.Guest].
  public record Device(String name, String socket, String mac) {}
}
