/// Runs programs on this machine or in a guest, through one interface: [Launcher].
package braid.vm.exec;
