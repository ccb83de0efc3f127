/// `braid guest`: the bond inside a guest, presented to its kernel as one interface
/// ([InGuestBond]).
package braid.daemon.inguest;
