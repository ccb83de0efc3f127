/// What runs on a [braid.port.Clock]: [SimClock] is virtual time, [LogLimiter] limits log
/// lines, a [StallMeter] measures a worker's stalls, and a [GraceSource] delays the verdict on a
/// silent peer.
///
/// **Threads**: see each class.
@org.jspecify.annotations.NullMarked
package braid.port.time;
