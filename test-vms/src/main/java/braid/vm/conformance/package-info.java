/// The conformance kit on real devices and drivers, which are started here from Debian's packages.
///
/// **Reading order**: [DeviceTarget], [DriverTarget], [Judgement] (`./dev conformance`). Without
/// privileges, [UnprivilegedNode] and [InProcessGuest] stand in for our two targets.
///
/// **Threads**: one. **Never**: a rule or a test; those are the kit's.
package braid.vm.conformance;
