/// Draws sessions from the choices that a specification leaves open, and reduces a failure to the
/// choices that it needs. Nothing here knows virtio.
///
/// **Reading order**: [Choice], [SessionPlan], [Combinations], [Search], [Shrinker].
///
/// **Threads**: the caller's.
package braid.tck.choice;
