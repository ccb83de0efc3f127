package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.rules.PortRule.Side;
import braid.kernel.rules.PortRule.Test;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The match by which iptables looks at the ports of a bridged packet.
///
/// @param info a `struct xt_physdev_info`
record Physdev(MemorySegment info) {
  static final String NAME = "physdev";

  private static final int IN = Sys.XT_PHYSDEV_OP_IN();
  private static final int OUT = Sys.XT_PHYSDEV_OP_OUT();

  List<Test> tests() {
    List<Test> tests = new ArrayList<>();
    if ((used() & IN) != 0) {
      MemorySegment mask = info.asSlice(Sys.OFFSETOF_xt_physdev_info_in_mask());
      tests.add(maskedName(Side.IN, info, mask, (inverted() & IN) != 0));
    }
    if ((used() & OUT) != 0) {
      MemorySegment name = info.asSlice(Sys.OFFSETOF_xt_physdev_info_physoutdev());
      MemorySegment mask = info.asSlice(Sys.OFFSETOF_xt_physdev_info_out_mask());
      tests.add(maskedName(Side.OUT, name, mask, (inverted() & OUT) != 0));
    }
    return tests;
  }

  /// Its other options, as text.
  String rest() {
    return (used() & ~(IN | OUT)) + "/" + (inverted() & ~(IN | OUT));
  }

  private int used() {
    return info.get(ValueLayout.JAVA_BYTE, Sys.OFFSETOF_xt_physdev_info_bitmask());
  }

  private int inverted() {
    return info.get(ValueLayout.JAVA_BYTE, Sys.OFFSETOF_xt_physdev_info_invert());
  }

  /// The comparison of an interface's name that iptables and arptables make.
  static Test maskedName(Side side, MemorySegment name, MemorySegment mask, boolean inverted) {
    byte[] wanted = name.asSlice(0, Sys.IFNAMSIZ()).toArray(ValueLayout.JAVA_BYTE);
    byte[] bits = mask.asSlice(0, Sys.IFNAMSIZ()).toArray(ValueLayout.JAVA_BYTE);
    return Test.of(
        side,
        HexFormat.of().formatHex(wanted) + HexFormat.of().formatHex(bits) + inverted,
        port -> {
          byte[] given = PortIdentity.padded(port.name());
          int different = 0;
          for (int i = 0; i < given.length; i++) {
            different |= (given[i] ^ wanted[i]) & bits[i];
          }
          return (different == 0) != inverted;
        });
  }
}
