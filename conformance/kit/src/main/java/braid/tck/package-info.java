/// Conformance of a vhost-user-net back-end, seen through its socket alone, clause by clause.
///
/// **Reading order**: [Conformance], then [braid.tck.report], [braid.tck.session] and
/// [braid.tck.hostile].
///
/// **Independence**: nothing here uses the code of the back-end under test, nor its layouts or
/// constants: a fault shared by both sides would not show.
///
/// **Threads**: a run uses the caller's. **Never**: a verdict from the time something took.
package braid.tck;
