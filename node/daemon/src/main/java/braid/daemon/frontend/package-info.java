/// The front-end in a guest: its virtio NICs as the members of a node's bond, below the `tap` guest
/// `ssi0`.
///
/// ```
///   kernel ── ssi0 ── GuestUnit ── Switch ── BondUnit ─┬─ Device n0 ── our driver, through VFIO
///                                                      └─ Device n1 ── the kernel's interface
/// ```
/// [GuestFrontEnd] is the part of a node that the section `front-end` configures. [DeviceScan]
/// finds the NICs ([VirtioNic]) on which a node answers ([NodeProbe]). A [Device] is one of them in
/// the bond, with a [DeviceDriver]. [ClusterNics] merges the lists of NICs that the nodes send.
///
/// [ForegroundStack] puts the same bond and guest together for plain `braid guest`.
package braid.daemon.frontend;
