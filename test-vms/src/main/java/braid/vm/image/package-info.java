/// What a user's disk image needs in order to boot. The image itself is never written.
package braid.vm.image;
