/// Beacons in virtual time: the real monitors, rankings and bonds on simulated LANs.
///
/// **Reading order**: [SegmentRun] (the faults and the rules of one seed), [SegmentWorld] (time and
/// the directory), [BeaconNode], [BeaconNic], [SwitchedLans].
package braid.sim.segment;
