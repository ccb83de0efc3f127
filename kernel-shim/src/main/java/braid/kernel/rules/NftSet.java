package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/// A set or map of nftables, as it was read. Immutable.
///
/// @param definition its attributes
/// @param elements   sorted by key, the end of an interval before a start with the same key
record NftSet(String name, MemorySegment definition, List<Element> elements) {
  /// An interval is either one element with a `last`, or two of which the second is an `end`.
  ///
  /// @param key  empty in the element `*`
  /// @param last empty unless it is an interval of a concatenation
  /// @param data what a map gives for it, as text
  @SuppressWarnings("ArrayRecordComponent") // elements are compared by their text
  record Element(byte[] key, byte[] last, boolean end, String data) {
    static Element parse(MemorySegment attributes) {
      int flags = NftReader.number(attributes, Sys.NFTA_SET_ELEM_FLAGS());
      return new Element(
          NftReader.value(attributes, Sys.NFTA_SET_ELEM_KEY()),
          NftReader.value(attributes, Sys.NFTA_SET_ELEM_KEY_END()),
          (flags & Sys.NFT_SET_ELEM_INTERVAL_END()) != 0,
          NftReader.hex(NetlinkMessage.find(attributes, Sys.NFTA_SET_ELEM_DATA())));
    }

    /// Its text without some bytes of the key.
    private String without(int from, int to) {
      return cut(key, from, to) + "-" + cut(last, from, to) + (end ? "!" : ":") + data;
    }

    private static String cut(byte[] bytes, int from, int to) {
      HexFormat hex = HexFormat.of();
      return bytes.length == 0
          ? ""
          : hex.formatHex(bytes, 0, from) + hex.formatHex(bytes, to, bytes.length);
    }

    private boolean covers(int from, byte[] field) {
      return key.length > 0
          && compare(key, from, field) <= 0
          && compare(last.length == 0 ? key : last, from, field) >= 0;
    }

    private static int compare(byte[] bytes, int from, byte[] field) {
      return Arrays.compareUnsigned(bytes, from, from + field.length, field, 0, field.length);
    }
  }

  NftSet {
    elements =
        elements.stream()
            .sorted(
                Comparator.<Element, byte[]>comparing(Element::key, Arrays::compareUnsigned)
                    .thenComparing(element -> !element.end))
            .toList();
  }

  int flags() {
    return NftReader.number(definition, Sys.NFTA_SET_FLAGS());
  }

  int keyBytes() {
    return NftReader.number(definition, Sys.NFTA_SET_KEY_LEN());
  }

  /// Whether its elements come or go without a notification.
  boolean changesByItself() {
    return (flags() & (Sys.NFT_SET_EVAL() | Sys.NFT_SET_TIMEOUT())) != 0;
  }

  /// Equal for sets that always have the same elements.
  String text() {
    return (flags() & Sys.NFT_SET_ANONYMOUS()) == 0
        ? name
        : elements.stream().map(one -> one.without(0, 0)).collect(Collectors.joining(","));
  }

  /// What a lookup finds if one field of the key is known.
  ///
  /// @param from the field's offset in the key
  /// @return as a [PortRule.Test#outcome]
  String find(int from, byte[] field) {
    boolean whole = field.length == keyBytes();
    List<Element> found;
    if (whole && (flags() & Sys.NFT_SET_INTERVAL()) != 0) {
      found =
          elements.reversed().stream()
              .filter(one -> one.key.length > 0 && Element.compare(one.key, 0, field) <= 0)
              .limit(1)
              .filter(one -> !one.end)
              .toList();
    } else {
      found = elements.stream().filter(one -> one.covers(from, field)).toList();
    }
    if (found.isEmpty()) {
      return elements.isEmpty() || elements.getFirst().key.length > 0 ? PortRule.NO : "*";
    }
    return whole && (flags() & Sys.NFT_SET_MAP()) == 0
        ? PortRule.YES
        : found.stream()
            .map(one -> one.without(from, from + field.length))
            .sorted()
            .collect(Collectors.joining(","));
  }
}
