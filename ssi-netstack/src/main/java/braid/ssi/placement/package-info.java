/// The policy of pooling: when a bond uses further ports besides its active one, and for what.
///
/// Each direction has two decisions. [OpenPorts] decides which [PooledPort]s are open, and
/// [Placement] which of them each [Flow] uses. [FlowGroups] finds the flows among the frames that a
/// bond sends.
///
/// Results depend only on the arguments of the calls so far: nothing here reads a clock, sends or
/// allocates. Rates are bits per second, times are nanoseconds, and the thread is the bond's.
package braid.ssi.placement;
