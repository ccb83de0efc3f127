package braid.kernel.rules;

import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.rules.PortRule.Effect;
import braid.kernel.rules.PortRule.Side;
import braid.kernel.rules.PortRule.Test;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Parses a table of [LegacyTables] into one sequence of rules, in which a rule with the effect
/// `OTHER` stands between any two chains. They do not refer to the table's memory. Pure.
final class LegacyRules {
  /// Where the entries of a packet filter differ.
  enum Layout {
    IP(Sys.SIZEOF_ipt_entry(), Sys.OFFSETOF_ipt_entry_target_offset()),
    IP6(Sys.SIZEOF_ip6t_entry(), Sys.OFFSETOF_ip6t_entry_target_offset()),
    ARP(Sys.SIZEOF_arpt_entry(), Sys.OFFSETOF_arpt_entry_target_offset());

    private final int bytes;

    /// The offset of the target is stored here, and that of the next entry behind it.
    private final int offsetsAt;

    Layout(int bytes, int offsetsAt) {
      this.bytes = bytes;
      this.offsetsAt = offsetsAt;
    }
  }

  private static final PortRule BORDER = PortRule.untested(Effect.OTHER);
  private static final Set<String> LOGGING = Set.of("LOG", "NFLOG");
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
  private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED;

  /// In a name of ebtables this stands for any rest.
  private static final char WILDCARD = 1;

  private LegacyRules() {}

  /// @param hooks the offsets at which the built-in chains begin
  static void read(Layout layout, MemorySegment entries, int[] hooks, Consumer<PortRule> rules) {
    for (int at = 0; at < entries.byteSize(); ) {
      int start = at;
      at += unsigned(entries, start + layout.offsetsAt + Short.BYTES);
      if (Arrays.stream(hooks).anyMatch(hook -> hook == start)) {
        rules.accept(BORDER);
      }
      rules.accept(rule(layout, entries.asSlice(start, at - start), at));
    }
  }

  /// @param next the offset of the next entry in the table
  private static PortRule rule(Layout layout, MemorySegment entry, int next) {
    int targetAt = unsigned(entry, layout.offsetsAt);
    MemorySegment head = NftReader.copy(entry.asSlice(0, layout.offsetsAt));
    List<Test> tests = layout == Layout.ARP ? takeArpPorts(head) : new ArrayList<>();
    List<MemorySegment> parts = new ArrayList<>(List.of(head, entry.asSlice(targetAt)));
    StringBuilder rest = new StringBuilder();
    for (int at = layout.bytes; at < targetAt; at += unsigned(entry, at)) {
      MemorySegment match = entry.asSlice(at, unsigned(entry, at));
      if (name(match).equals(Physdev.NAME)) {
        Physdev physdev = new Physdev(match.asSlice(Sys.OFFSETOF_xt_entry_match_data()));
        tests.addAll(physdev.tests());
        rest.append(physdev.rest());
      } else if (!name(match).equals("comment")) {
        parts.add(match);
      }
    }
    Effect effect = effect(entry.asSlice(targetAt), next);
    if (tests.isEmpty()) {
      return PortRule.untested(effect);
    }
    parts.forEach(part -> rest.append(NftReader.hex(part)));
    return new PortRule(tests, rest::toString, effect);
  }

  /// The standard target has no name. It holds a negated verdict, or the offset to go on at.
  private static Effect effect(MemorySegment target, int next) {
    if (!name(target).isEmpty()) {
      return LOGGING.contains(name(target)) ? Effect.NONE : Effect.OTHER;
    }
    int verdict = target.get(INT, Sys.OFFSETOF_xt_entry_match_data());
    return effect(verdict, -Sys.NF_DROP() - 1, -Sys.NF_ACCEPT() - 1, next);
  }

  private static Effect effect(int verdict, int drop, int accept, int none) {
    if (verdict == drop) {
      return Effect.DROP;
    }
    return verdict == accept ? Effect.ACCEPT : verdict == none ? Effect.NONE : Effect.OTHER;
  }

  /// In its forward chain arptables sees a bridge's ports. They are erased from `head`.
  private static List<Test> takeArpPorts(MemorySegment head) {
    List<Test> tests = new ArrayList<>();
    int inverted = unsigned(head, Sys.OFFSETOF_arpt_entry_invflags());
    for (Side side : Side.values()) {
      boolean in = side == Side.IN;
      int flag = in ? Sys.ARPT_INV_VIA_IN() : Sys.ARPT_INV_VIA_OUT();
      MemorySegment name =
          field(head, in ? Sys.OFFSETOF_arpt_entry_iniface() : Sys.OFFSETOF_arpt_entry_outiface());
      MemorySegment mask =
          field(
              head,
              in
                  ? Sys.OFFSETOF_arpt_entry_iniface_mask()
                  : Sys.OFFSETOF_arpt_entry_outiface_mask());
      if (!NetlinkMessage.string(name).isEmpty()) {
        tests.add(Physdev.maskedName(side, name, mask, (inverted & flag) != 0));
        name.fill((byte) 0);
        mask.fill((byte) 0);
        inverted &= ~flag;
      }
    }
    head.set(SHORT, Sys.OFFSETOF_arpt_entry_invflags(), (short) inverted);
    return tests;
  }

  /// The same for ebtables, where a chain begins with a header whose first word is 0.
  static void readBridge(MemorySegment entries, Consumer<PortRule> rules) {
    for (long at = 0; at < entries.byteSize(); ) {
      boolean header = entries.get(INT, at) == 0;
      int bytes =
          header
              ? Sys.SIZEOF_ebt_entries()
              : entries.get(INT, at + Sys.OFFSETOF_ebt_entry_next_offset());
      rules.accept(header ? BORDER : bridgeRule(NftReader.copy(entries.asSlice(at, bytes))));
      at += bytes;
    }
  }

  private static PortRule bridgeRule(MemorySegment entry) {
    List<Test> tests = new ArrayList<>();
    int flags = entry.get(INT, Sys.OFFSETOF_ebt_entry_invflags());
    for (Side side : Side.values()) {
      boolean in = side == Side.IN;
      boolean inverted = (flags & (in ? Sys.EBT_IIN() : Sys.EBT_IOUT())) != 0;
      MemorySegment field =
          field(entry, in ? Sys.OFFSETOF_ebt_entry_in() : Sys.OFFSETOF_ebt_entry_out());
      String name = NetlinkMessage.string(field);
      if (!name.isEmpty()) {
        tests.add(Test.of(side, name + inverted, port -> matches(name, port.name()) != inverted));
        field.fill((byte) 0);
      }
    }
    entry.set(INT, Sys.OFFSETOF_ebt_entry_invflags(), flags & ~(Sys.EBT_IIN() | Sys.EBT_IOUT()));
    MemorySegment target = entry.asSlice(entry.get(INT, Sys.OFFSETOF_ebt_entry_target_offset()));
    Effect effect =
        NetlinkMessage.string(target).equals("standard")
            ? effect(
                target.get(INT, Sys.OFFSETOF_ebt_entry_target_data()),
                Sys.EBT_DROP(),
                Sys.EBT_ACCEPT(),
                Sys.EBT_CONTINUE())
            : Effect.OTHER;
    return tests.isEmpty()
        ? PortRule.untested(effect)
        : new PortRule(tests, () -> NftReader.hex(entry), effect);
  }

  private static boolean matches(String pattern, String name) {
    int wildcard = pattern.indexOf(WILDCARD);
    return wildcard < 0 ? name.equals(pattern) : name.startsWith(pattern.substring(0, wildcard));
  }

  private static MemorySegment field(MemorySegment entry, int at) {
    return entry.asSlice(at, Sys.IFNAMSIZ());
  }

  /// Of a match or a target.
  private static String name(MemorySegment extension) {
    int at = Sys.OFFSETOF_xt_entry_match_name();
    return NetlinkMessage.string(extension.asSlice(at, Sys.OFFSETOF_xt_entry_match_data() - at));
  }

  private static int unsigned(MemorySegment bytes, int at) {
    return Short.toUnsignedInt(bytes.get(SHORT, at));
  }
}
