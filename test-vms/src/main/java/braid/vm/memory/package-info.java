/// Judges whether a node's memory grows during a soak. Start at [braid.vm.memory.SoakMemory]. All
/// of it belongs to the soak's thread.
package braid.vm.memory;
