/// Memory that several nodes map, and the bytes that they exchange through it.
///
/// **Reading order**: [SharedMemory] (the file, as a table), [LanePair] (two rings with one writer
/// and one reader each).
///
/// **Trust.** Who can map the file is trusted like a certificate. Even so, a number that another
/// node wrote is read once and checked, and bytes are copied before anybody looks at them: a peer
/// that breaks the rules, dies, or makes the file shorter ends its own sessions only.
///
/// **Never** in this package: sockets, records, sessions.
package braid.fabric.shm;
