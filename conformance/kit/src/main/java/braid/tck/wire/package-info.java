/// What both sides of the kit share: vhost-user messages, and what the kernel offers beyond
/// `braid.kernel`.
///
/// **Reading order**: [Request], [WireMessage], [MessageSocket], [FrontEnd].
///
/// **Threads**: each object belongs to one. **Never**: a check of what is sent; the other side has
/// to bear anything.
package braid.tck.wire;
