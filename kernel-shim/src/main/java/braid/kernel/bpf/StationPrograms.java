package braid.kernel.bpf;

import static braid.kernel.bpf.HostUnicastFilter.jump;
import static braid.kernel.bpf.HostUnicastFilter.statement;

import braid.kernel.jextract.Sys;
import braid.port.Ethernet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Classic BPF programs that select frames by their addresses, for tc and for packet sockets. Each
/// element of a program is one `struct sock_filter`. Sets are searched as binary trees.
public final class StationPrograms {
  static final int LOAD_WORD = Sys.BPF_LD() | Sys.BPF_W() | Sys.BPF_ABS();
  static final int LOAD_HALF = Sys.BPF_LD() | Sys.BPF_H() | Sys.BPF_ABS();
  static final int LOAD_BYTE = Sys.BPF_LD() | Sys.BPF_B() | Sys.BPF_ABS();
  private static final int SHIFT_LEFT = Sys.BPF_ALU() | Sys.BPF_LSH() | Sys.BPF_K();
  private static final int AND = Sys.BPF_ALU() | Sys.BPF_AND() | Sys.BPF_K();
  private static final int OR_X = Sys.BPF_ALU() | Sys.BPF_OR() | Sys.BPF_X();
  private static final int A_TO_X = Sys.BPF_MISC() | Sys.BPF_TAX();
  private static final int X_TO_A = Sys.BPF_MISC() | Sys.BPF_TXA();
  static final int JUMP = Sys.BPF_JMP() | Sys.BPF_JA();
  static final int IF_EQUAL = Sys.BPF_JMP() | Sys.BPF_JEQ() | Sys.BPF_K();
  private static final int IF_GREATER = Sys.BPF_JMP() | Sys.BPF_JGT() | Sys.BPF_K();
  static final int IF_SET = Sys.BPF_JMP() | Sys.BPF_JSET() | Sys.BPF_K();
  private static final int RETURN = Sys.BPF_RET() | Sys.BPF_K();
  private static final int VLAN_TAG = Sys.SKF_AD_OFF() + Sys.SKF_AD_VLAN_TAG();

  static final long MATCH = statement(RETURN, -1);
  static final long MISS = statement(RETURN, 0);

  /// Offset of the low 32 bits in an address.
  private static final int LOW = 2;

  private static final int IP_PROTOCOL = Ethernet.HEADER_BYTES + 9;
  private static final int ICMP = 1;
  private static final int VLAN_BITS = 12;
  private static final int LEAF_STATIONS = 16;

  private static final Comparator<Station> BY_LOW_BITS =
      Comparator.comparingLong(station -> station.mac() & 0xffff_ffffL);

  /// A MAC address in a VLAN.
  ///
  /// @param mac  in the low 48 bits
  /// @param vlan of its outer tag on the wire, 0 for none
  public record Station(long mac, int vlan) {}

  private StationPrograms() {}

  /// Selects every frame.
  public static List<Long> all() {
    return List.of(MATCH);
  }

  /// Selects broadcast and multicast.
  public static List<Long> group() {
    return List.of(statement(LOAD_BYTE, Ethernet.DESTINATION), jump(IF_SET, 1, 0, 1), MATCH, MISS);
  }

  /// Selects ICMP over IPv4.
  public static List<Long> icmp() {
    return List.of(
        statement(LOAD_HALF, Ethernet.TYPE),
        jump(IF_EQUAL, Ethernet.TYPE_IPV4, 0, 3),
        statement(LOAD_BYTE, IP_PROTOCOL),
        jump(IF_EQUAL, ICMP, 0, 1),
        MATCH,
        MISS);
  }

  /// Selects unicast for these stations in any VLAN. Only the low 32 bits are compared, so it may
  /// select more.
  public static List<Long> to(Collection<Station> stations) {
    return to(stations, MISS);
  }

  /// Selects the same, and all broadcast and multicast.
  public static List<Long> groupOrTo(Collection<Station> stations) {
    return to(stations, MATCH);
  }

  private static List<Long> to(Collection<Station> stations, long ifGroup) {
    List<Long> code =
        new ArrayList<>(
            List.of(statement(LOAD_BYTE, Ethernet.DESTINATION), jump(IF_SET, 1, 0, 1), ifGroup));
    code.addAll(low(Ethernet.DESTINATION, stations));
    code.add(MATCH);
    return code;
  }

  /// Goes on after its end if the low bits of the address at `offset` are those of a station.
  static List<Long> low(int offset, Collection<Station> stations) {
    List<Long> code = new ArrayList<>(List.of(statement(LOAD_WORD, offset + LOW)));
    code.addAll(tree(stations.stream().sorted(BY_LOW_BITS).toList(), 0, StationPrograms::lowLeaf));
    return code;
  }

  /// Selects exactly the frames from one of `sources` to one of `destinations` in their VLAN.
  public static List<Long> between(Collection<Station> sources, Collection<Station> destinations) {
    return Stream.of(
            exact(Ethernet.DESTINATION, destinations), exact(Ethernet.SOURCE, sources), all())
        .flatMap(List::stream)
        .toList();
  }

  /// Goes on after its end if the address at `offset` is in the set. X holds the high bits and the
  /// VLAN, and A the low bits.
  static List<Long> exact(int offset, Collection<Station> stations) {
    long loadLow = statement(LOAD_WORD, offset + LOW);
    List<Long> code =
        new ArrayList<>(
            List.of(
                statement(LOAD_WORD, VLAN_TAG),
                statement(AND, Ethernet.VLAN_MASK),
                statement(A_TO_X, 0),
                statement(LOAD_HALF, offset),
                statement(SHIFT_LEFT, VLAN_BITS),
                statement(OR_X, 0),
                statement(A_TO_X, 0),
                loadLow));
    code.addAll(
        tree(stations.stream().sorted(BY_LOW_BITS).toList(), 0, leaf -> exactLeaf(leaf, loadLow)));
    return code;
  }

  /// @param after instructions between the end of this subtree and the place where a hit goes on
  /// @param leaf  tests a few stations; it ends in a miss, and a hit jumps over the next
  ///     instruction
  private static List<Long> tree(
      List<Station> sorted, int after, Function<List<Station>, List<Long>> leaf) {
    int split = split(sorted);
    List<Long> code = new ArrayList<>();
    if (split == 0) {
      code.addAll(leaf.apply(sorted));
      code.add(MISS);
      code.add(statement(JUMP, after));
      return code;
    }
    List<Long> above = tree(sorted.subList(split, sorted.size()), after, leaf);
    List<Long> below = tree(sorted.subList(0, split), after + above.size(), leaf);
    code.add(jump(IF_GREATER, (int) sorted.get(split - 1).mac(), 0, 1));
    code.add(statement(JUMP, below.size()));
    code.addAll(below);
    code.addAll(above);
    return code;
  }

  /// Where to divide the stations so that equal low bits stay together; 0 for a leaf.
  private static int split(List<Station> sorted) {
    int middle = sorted.size() / 2;
    for (int away = 0; sorted.size() > LEAF_STATIONS && away < middle; away++) {
      for (int at : new int[] {middle - away, middle + away + 1}) {
        if (at < sorted.size() && BY_LOW_BITS.compare(sorted.get(at - 1), sorted.get(at)) != 0) {
          return at;
        }
      }
    }
    return 0;
  }

  private static List<Long> lowLeaf(List<Station> stations) {
    int[] lows = stations.stream().mapToInt(station -> (int) station.mac()).distinct().toArray();
    List<Long> code = new ArrayList<>();
    for (int i = 0; i < lows.length; i++) {
      code.add(jump(IF_EQUAL, lows[i], lows.length - i, 0));
    }
    return code;
  }

  /// A conditional jump is too short for one address in many VLANs, so hits use a plain one.
  private static List<Long> exactLeaf(List<Station> stations, long loadLow) {
    List<Long> code = new ArrayList<>();
    for (int i = 0; i < stations.size(); i++) {
      Station station = stations.get(i);
      code.add(jump(IF_EQUAL, (int) station.mac(), 0, 4));
      code.add(statement(X_TO_A, 0));
      code.add(jump(IF_EQUAL, (int) (station.mac() >>> 32) << VLAN_BITS | station.vlan(), 0, 1));
      code.add(statement(JUMP, 5 * (stations.size() - i - 1) + 2));
      code.add(loadLow);
    }
    return code;
  }
}
