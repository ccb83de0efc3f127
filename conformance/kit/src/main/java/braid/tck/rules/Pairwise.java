package braid.tck.rules;

import java.util.ArrayList;
import java.util.List;

/// Few sets of bits that hold, for every two of them, both, either and neither.
///
/// Bit number `i` is in set `s` as bit `s` of `i` says, and in the inverse of each set as it does
/// not; two numbers differ in some place, which gives either without the other, and the full and
/// the empty set give both and neither.
final class Pairwise {
  private Pairwise() {}

  static List<Long> sets(long bits) {
    List<Long> sets = new ArrayList<>(List.of(bits, 0L));
    int count = Long.bitCount(bits);
    for (int place = 0; 1 << place < count; place++) {
      long set = 0;
      int number = 0;
      for (long left = bits; left != 0; left &= left - 1) {
        if ((number++ >>> place & 1) != 0) {
          set |= Long.lowestOneBit(left);
        }
      }
      sets.add(set);
      sets.add(bits & ~set);
    }
    return sets;
  }
}
