package braid.vm.cluster;

/// What a program that has ended left behind.
///
/// @param status its exit status
/// @param output its standard output and standard error, as lines without a final line break
public record CommandResult(int status, String output) {}
