package braid.directory;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One NIC as its node describes it. The node is its owner: only that node publishes it.
///
/// Records of other nodes are checked against the limits below, so that no peer fills this node's
/// memory or its operator's screen.
///
/// @param node          the node that has it, 1 to 63 characters
/// @param nic           the node's name for it, 1 to 63 characters; unique within the node
/// @param mac           MAC address, 48 bits, first octet highest
/// @param kind          its kind, as in the configuration: `tap`, `packet`, `macvtap`, `xdp`
/// @param speedMbps     line rate in Mbit/s, 0 when unknown
/// @param carrier       whether it has a link
/// @param mtu           bytes, 68 to 65535
/// @param offloads      its hardware offloads, named as in `ethtool`, sorted; may be empty
/// @param loadPercent   how busy it is, 0 to 100, of its line rate
/// @param fabricAddress where other nodes can use it; null when they cannot
/// @param users         guests and bonds of its own node that use it, sorted; a single one owns it
/// @param addresses     all addresses of its node's fabric, if the node takes standby connections;
///     otherwise empty. At most [NodeAddress#MAX]
/// @param lan           what its node knows of the LAN behind it
public record NicRecord(
    String node,
    String nic,
    long mac,
    String kind,
    int speedMbps,
    boolean carrier,
    int mtu,
    List<String> offloads,
    int loadPercent,
    @Nullable Endpoint fabricAddress,
    List<String> users,
    List<NodeAddress> addresses,
    NicLan lan) {

  /// Longest name or word in a record, characters.
  public static final int TEXT_MAX = 63;

  /// Most offloads, and most users, of one record.
  public static final int LIST_MAX = 64;

  /// Highest MAC address.
  static final long MAC_MAX = 0xFFFF_FFFF_FFFFL;

  private static final int MTU_MIN = 68; // RFC 791: every IPv4 link takes this
  private static final int MTU_MAX = 0xFFFF;

  /// Checks all limits.
  public NicRecord {
    text("node", node);
    text("nic", nic);
    text("kind", kind);
    range("mac", mac, 0, MAC_MAX);
    range("speed", speedMbps, 0, Integer.MAX_VALUE);
    range("mtu", mtu, MTU_MIN, MTU_MAX);
    range("load", loadPercent, 0, 100);
    offloads = words("offloads", offloads);
    users = words("users", users);
    range("number of addresses", addresses.size(), 0, NodeAddress.MAX);
    addresses = List.copyOf(addresses);
  }

  /// A NIC of a node that has at most one address.
  public NicRecord(
      String node,
      String nic,
      long mac,
      String kind,
      int speedMbps,
      boolean carrier,
      int mtu,
      List<String> offloads,
      int loadPercent,
      @Nullable Endpoint fabricAddress,
      List<String> users) {
    this(
        node,
        nic,
        mac,
        kind,
        speedMbps,
        carrier,
        mtu,
        offloads,
        loadPercent,
        fabricAddress,
        users,
        List.of(),
        NicLan.UNKNOWN);
  }

  /// The same NIC with other addresses of its node.
  public NicRecord with(List<NodeAddress> all) {
    return new NicRecord(
        node,
        nic,
        mac,
        kind,
        speedMbps,
        carrier,
        mtu,
        offloads,
        loadPercent,
        fabricAddress,
        users,
        all,
        lan);
  }

  /// The same NIC with other knowledge of its LAN.
  public NicRecord with(NicLan known) {
    return new NicRecord(
        node,
        nic,
        mac,
        kind,
        speedMbps,
        carrier,
        mtu,
        offloads,
        loadPercent,
        fabricAddress,
        users,
        addresses,
        known);
  }

  /// Its name among those of all nodes, `NODE/NIC`.
  public String name() {
    return node + "/" + nic;
  }

  /// As its node publishes it, for [#parse].
  public byte[] bytes() {
    return new Publication(node, 0, 0, List.of(this)).bytes();
  }

  /// Reads the result of [#bytes].
  ///
  /// @throws IllegalArgumentException when it is none
  public static NicRecord parse(byte[] bytes) {
    return Publication.parse(bytes).nics().getFirst();
  }

  /// The same NIC with another load, which changes all the time and is therefore sent less often.
  NicRecord withLoad(int percent) {
    return new NicRecord(
        node,
        nic,
        mac,
        kind,
        speedMbps,
        carrier,
        mtu,
        offloads,
        percent,
        fabricAddress,
        users,
        addresses,
        lan);
  }

  private static List<String> words(String what, List<String> words) {
    range("number of " + what, words.size(), 0, LIST_MAX);
    for (String word : words) {
      text(what, word);
    }
    return sorted(words);
  }

  /// An immutable list in order: the same one when it is that already.
  static List<String> sorted(List<String> words) {
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).compareTo(words.get(i)) > 0) {
        String[] all = words.toArray(new String[0]);
        Arrays.sort(all);
        return List.of(all);
      }
    }
    return List.copyOf(words);
  }

  static void text(String what, String text) {
    boolean printable = !text.isEmpty() && text.length() <= TEXT_MAX;
    for (int i = 0; printable && i < text.length(); i++) {
      printable = text.charAt(i) > ' ' && text.charAt(i) < 0x7F;
    }
    if (!printable) {
      throw new IllegalArgumentException(
          what + " is not 1 to " + TEXT_MAX + " printable ASCII characters without spaces");
    }
  }

  static void range(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(what + " " + value + " is not in " + min + " to " + max);
    }
  }
}
