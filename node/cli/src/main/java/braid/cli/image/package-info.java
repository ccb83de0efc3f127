/// The options that `braid conformance driver` shares with the test VMs.
@org.jspecify.annotations.NullMarked
package braid.cli.image;
