/// Moves an interface of a libvirt domain to the node and back: `braid attach` and `braid detach`.
///
/// **Reading order**: `Attacher` and `Detacher` (the order of the steps), `Domain` (what `virsh` is
/// asked), `FormerPort` (what is carried over or refused), `DomainEdit` (merges the XML of
/// `guest-config` into a definition), `UndoLog` (records and undoes those edits), `RecordFormat`
/// (what a valid record is). Before an attached domain starts, libvirt's hook runs `StartCheck`,
/// which reaches the node through `NodeAccess`.
///
/// All of it runs on the command's thread. Errors are [braid.control.RefusedException].
@org.jspecify.annotations.NullMarked
package braid.cli.libvirt;
