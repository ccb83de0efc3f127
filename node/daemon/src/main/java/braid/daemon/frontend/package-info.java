/// The front-end in a guest: its virtio NICs as the members of a node's bond, below the `tap` guest
/// `ssi0`.
///
/// ```
///   kernel ── ssi0 ── GuestUnit ── Switch ── BondUnit ─┬─ Device n0 ── our driver, through VFIO
///                                                      └─ Device n1 ── the kernel's interface
/// ```
/// [GuestFrontEnd] is the part of a node that the section `front-end` configures. The packages
/// `braid.guest.discovery` and `braid.guest.member` find the devices and make them members.
/// [KernelDriver] moves the frames of one that the kernel keeps.
///
/// [ForegroundStack] puts the same bond and guest together for plain `braid guest`.
package braid.daemon.frontend;
