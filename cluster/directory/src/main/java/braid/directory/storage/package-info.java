/// The files of a Raft log, in the format of jgroups-raft 1.1, which all releases read. That
/// library appends the entries. This package makes the changes that it does not make safely.
///
/// **Reading order**: [LogImage] (the format, snapshots and repairs), [FileSet] (how several files
/// change at once).
///
/// **Threads**: none of its own.
@org.jspecify.annotations.NullMarked
package braid.directory.storage;
