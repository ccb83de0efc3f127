/// Ports that wrap another port: [ThroughPort] is their base, [CapturePort] copies frames into a
/// [CaptureRing], and [FaultyPort] loses them on purpose.
///
/// **Threads**: that of the wrapped port; another thread reads a ring.
@org.jspecify.annotations.NullMarked
package braid.port.wrap;
