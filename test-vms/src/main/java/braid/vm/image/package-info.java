/// What a user's disk image needs in order to boot and take commands: [Firmware], a [CloudSeed],
/// and for the front-end a [GuestPackage]. The image itself is never written.
package braid.vm.image;
