/// Reads the running wiring for operators and changes nothing: status ([NodeViews]), health
/// conditions ([Diagnosis]) and `braid trace` ([FrameTrace]).
package braid.daemon.diagnosis;
