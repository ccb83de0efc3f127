/// Replaces the log of owners when Raft cannot go on with it: a majority of the voters is lost for
/// good, or a disk has lost committed entries. The log only mirrors the attached guests, so an
/// empty one is soon complete again.
///
/// **Reading order**: [Generations] (how logs are numbered and kept apart), [LogPosition] and
/// [LogReport] (what nodes tell each other), [LogComparison] (when a log is replaced).
///
/// **Threads**: none of its own. **Never** in this package: files and JGroups.
@org.jspecify.annotations.NullMarked
package braid.directory.generation;
