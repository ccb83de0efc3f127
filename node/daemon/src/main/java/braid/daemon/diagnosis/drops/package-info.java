/// Turns lasting drops into warnings that name the guest, the address and the remedy.
///
/// [DropCause] classifies every drop counter. [DropMonitor] samples the counters, a [DropSeries]
/// decides when drops count as lasting, and [DropWarnings] and [AddressAdvice] write the
/// conditions.
package braid.daemon.diagnosis.drops;
