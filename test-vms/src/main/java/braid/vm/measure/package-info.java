/// Generates traffic in guests and namespaces ([Iperf], [Traffic], [UdpProbe]), reads the reports, and
/// records a result with its machine ([ResultFile], [Environment]).
///
/// **Threads**: a test thread calls.
@org.jspecify.annotations.NullMarked
package braid.vm.measure;
