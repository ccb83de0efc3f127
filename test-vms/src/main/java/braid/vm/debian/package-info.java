/// A Debian 13 virtual machine as a user has one: systemd, the stock kernel, and a disk that keeps
/// its contents over a reboot. `dev.d/debian.sh` makes the image, and [DebianVm] boots a copy.
@org.jspecify.annotations.NullMarked
package braid.vm.debian;
