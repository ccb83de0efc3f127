/// How a transparent guest's traffic changes between the kernel's NIC and the devices that were
/// added for Braid's driver.
///
/// **Reading order**: [ClaimMessage] (the protocol); in the guest [ClaimClientPort] and [PathLease]
/// (when to use the added devices); on the host [ClaimPort] and [TransparentGuest] (which device
/// gets a frame).
///
/// **Threads**: the first worker. Nothing here calls the kernel.
package braid.daemon.guest.claim;
