/// What runs on a [braid.port.Clock]: [SimClock] is virtual time, and [LimitedLog] spaces log lines.
///
/// **Threads**: see each class.
@org.jspecify.annotations.NullMarked
package braid.port.time;
