/// Connects the devices of per-NIC guests to the NICs of their bond.
///
/// Each NIC has a [DedicatedBond], which the devices for that NIC share. [PerNicGuests] adds what
/// differs from guest to guest: which NICs carry its VLANs, and whether one of its devices must
/// lead to another NIC than its own. [DeviceChoice] has the rules for that.
///
/// **Thread**: the control thread, except where a class says otherwise.
package braid.daemon.wiring.pernic;
