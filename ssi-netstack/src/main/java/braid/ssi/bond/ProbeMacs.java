package braid.ssi.bond;

import java.util.BitSet;
import java.util.List;

/// The addresses from which a bond's members probe. A bit for each hash value spares nearly every
/// other address the search.
///
/// **Thread**: the bond's.
final class ProbeMacs {
  private static final int HASH_BITS = 12;

  private final List<Member> members;
  private final BitSet hashes = new BitSet(1 << HASH_BITS);

  ProbeMacs(List<Member> members) {
    this.members = members;
  }

  /// A member was added or removed.
  void membersChanged() {
    hashes.clear();
    members.forEach(member -> hashes.set(hash(member.probeMac())));
  }

  boolean contains(long mac) {
    return hashes.get(hash(mac)) && search(mac);
  }

  private boolean search(long mac) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).probeMac() == mac) {
        return true;
      }
    }
    return false;
  }

  private static int hash(long mac) {
    return (int) ((mac * 0x9e37_79b9_7f4a_7c15L) >>> (Long.SIZE - HASH_BITS));
  }
}
