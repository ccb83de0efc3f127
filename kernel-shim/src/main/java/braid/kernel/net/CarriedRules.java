package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.List;

/// What a [BridgeLease] adds so that a standby port stops the frames that its uplink stops.
/// Immutable.
///
/// @param copies of the host's chains, sets and rules, in the order of their creation
/// @param tags   EtherType and VLAN, 16 bits each, of the frames that VLAN devices take from the
///               uplink before its bridge sees them; at most [#TAGS_MAX]
public record CarriedRules(List<Copy> copies, List<Integer> tags) {
  /// Nothing.
  public static final CarriedRules NONE = new CarriedRules(List.of(), List.of());

  /// The most [Copy#bytes] together. A failover waits while the kernel takes them in one write.
  public static final int BYTES_MAX = 256 * 1024;

  /// Each is a rule that the standby port's frames pass.
  public static final int TAGS_MAX = 256;

  /// The headers of a message, and its table's name.
  static final int HEAD_BYTES = 64;

  /// One message that creates an object.
  ///
  /// @param type       NFT_MSG_NEW*
  /// @param family     NFPROTO_BRIDGE or NFPROTO_NETDEV
  /// @param attributes all but its table
  public record Copy(int type, int family, ByteBuffer attributes) {
    /// With a copy of these attributes.
    public static Copy of(int type, int family, MemorySegment attributes) {
      return new Copy(type, family, ByteBuffer.wrap(attributes.toArray(ValueLayout.JAVA_BYTE)));
    }

    /// The size of the whole message at most.
    public int bytes() {
      return HEAD_BYTES + attributes.capacity();
    }
  }

  public CarriedRules {
    copies = List.copyOf(copies);
    tags = List.copyOf(tags);
  }

  /// Appends `iifname PORT`, or else `oifname PORT`, to an open list of expressions.
  @SuppressWarnings("exports") // only this module writes copies
  public static void matchPort(NetlinkMessage out, boolean input, String port) {
    NftRule.within(out).name(input ? NftRule.Side.INPUT : NftRule.Side.OUTPUT, port);
  }

  boolean hasNetdev() {
    return copies.stream().anyMatch(copy -> copy.family == Sys.NFPROTO_NETDEV());
  }
}
