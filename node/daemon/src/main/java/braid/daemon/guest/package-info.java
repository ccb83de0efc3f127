/// The guests of this node ([GuestUnit]): how each is attached, and its way to a bond or a NIC.
package braid.daemon.guest;
