/// The one type of the stack that programs name: the [BondMode]. The bond itself is in
/// `braid.ssi.bond`.
package braid.ssi;
