/// What `braid conformance device` and `braid conformance driver` share: the choice of tests, what
/// fails a run, and the reports. Begin with [RunOptions] and [ReportedRun].
package braid.cli.conformance;
