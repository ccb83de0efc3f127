package braid.control;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Changes that a node saves beside its configuration file, so that they outlast a reload, a
/// restart and an upgrade. Each is idempotent.
///
/// Settings are keys and values as in the file; an empty value takes a key out. **Threads** and
/// **errors** are those of [NodeControl].
public interface Provisioning {
  /// How long [#protect] may wait for a node that has just started to find its peers.
  Duration PATIENCE = Duration.ofSeconds(20);

  /// Adds a guest: by default at `/run/braid/NAME.sock`, behind the node's only bond or NIC.
  ///
  /// @return false when it exists with these settings
  boolean addGuest(String name, Map<String, String> settings);

  /// Checks a guest for [#addGuest], and changes nothing.
  ///
  /// @param interfaceName the host's bridge or interface that the machine uses so far, which gives
  ///     the guest its VLAN and its default MTU; empty for none
  GuestPlan planGuest(String name, Map<String, String> settings, String interfaceName);

  /// Describes the guest that serves a libvirt domain at a socket, or would once the domain starts.
  ///
  /// @return the texts of the operation `guest.lookup`; empty if there would be no such guest
  Map<String, String> lookUpGuest(String socket);

  /// Changes some settings of an added guest.
  ///
  /// @return false when it has them already
  boolean setGuest(String name, Map<String, String> settings);

  /// Removes an added guest.
  ///
  /// @return false when there is none of that name
  boolean removeGuest(String name);

  /// Protects a bridge, or changes some of its settings.
  ///
  /// @param dryRun check everything and change nothing
  /// @return what is done to the host, a line each; empty when it is protected so already
  List<String> protect(String bridge, Map<String, String> settings, boolean dryRun);

  /// Undoes [#protect].
  ///
  /// @return false when it is not protected
  boolean unprotect(String bridge);

  /// [NodeControl#addNic], saved.
  void addNic(NodeView.NicSpec nic);

  /// [NodeControl#removeNic] for a NIC of [#addNic].
  void removeNic(String name, boolean force);

  /// [NodeControl#setOptions], saved.
  void setOptions(String bond, Map<String, String> options);
}
