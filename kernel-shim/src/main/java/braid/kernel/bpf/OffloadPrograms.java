package braid.kernel.bpf;

import static braid.kernel.bpf.HostUnicastFilter.jump;
import static braid.kernel.bpf.HostUnicastFilter.statement;
import static braid.kernel.bpf.StationPrograms.IF_EQUAL;
import static braid.kernel.bpf.StationPrograms.IF_SET;
import static braid.kernel.bpf.StationPrograms.JUMP;
import static braid.kernel.bpf.StationPrograms.LOAD_BYTE;
import static braid.kernel.bpf.StationPrograms.LOAD_HALF;
import static braid.kernel.bpf.StationPrograms.LOAD_WORD;
import static braid.kernel.bpf.StationPrograms.MATCH;
import static braid.kernel.bpf.StationPrograms.MISS;

import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.jextract.Sys;
import braid.port.Ethernet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The classic BPF programs that select the frames which the kernel forwards for a guest.
///
/// Only *simple* frames are selected: unicast that carries IPv4, or IPv6 directly followed by TCP
/// or UDP. So ARP, neighbour discovery and whatever an extension header could hide are left to the
/// node, which checks them. So are frames with a service tag (802.1ad), which are in no guest's
/// VLAN.
public final class OffloadPrograms {
  private static final int PACKET_TYPE = Sys.SKF_AD_OFF() + Sys.SKF_AD_PKTTYPE();
  private static final int TAG_TYPE = Sys.SKF_AD_OFF() + Sys.SKF_AD_VLAN_TPID();

  private static final int NEXT_HEADER = Ethernet.HEADER_BYTES + 6;
  private static final int TCP = 6;
  private static final int UDP = 17;

  /// Goes on after its end for a simple frame.
  private static final List<Long> SIMPLE =
      List.of(
          statement(LOAD_WORD, TAG_TYPE),
          jump(IF_EQUAL, Ethernet.TYPE_SERVICE_VLAN, 8, 0),
          statement(LOAD_BYTE, Ethernet.DESTINATION),
          jump(IF_SET, 1, 6, 0),
          statement(LOAD_HALF, Ethernet.TYPE),
          jump(IF_EQUAL, Ethernet.TYPE_IPV4, 5, 0),
          jump(IF_EQUAL, Ethernet.TYPE_IPV6, 0, 3),
          statement(LOAD_BYTE, NEXT_HEADER),
          jump(IF_EQUAL, TCP, 2, 0),
          jump(IF_EQUAL, UDP, 1, 0),
          MISS);

  private OffloadPrograms() {}

  /// Selects every simple frame.
  public static List<Long> simple() {
    return join(SIMPLE, List.of(MATCH));
  }

  /// Selects the simple frames from these stations, unless they are for a local address.
  ///
  /// @param local compared by their low 32 bits, so that a few more frames may be left out
  public static List<Long> from(Collection<Station> stations, Collection<Long> local) {
    return join(
        SIMPLE,
        StationPrograms.exact(Ethernet.SOURCE, stations),
        unless(Ethernet.DESTINATION, local),
        List.of(MATCH));
  }

  /// Selects the simple frames for these stations, unless they are from a local address.
  ///
  /// @param local as for [#from]
  public static List<Long> to(Collection<Station> stations, Collection<Long> local) {
    return join(
        SIMPLE,
        StationPrograms.exact(Ethernet.DESTINATION, stations),
        unless(Ethernet.SOURCE, local),
        List.of(MATCH));
  }

  /// The start of a packet socket's filter. It drops the received frames that [#to] selects without
  /// local addresses, and goes on after its end for all others.
  public static List<Long> dropTo(Collection<Station> stations) {
    List<Long> received =
        List.of(
            statement(LOAD_WORD, PACKET_TYPE), jump(IF_EQUAL, Sys.PACKET_OUTGOING(), 0, 1), MISS);
    return inverted(join(received, to(stations, List.of())));
  }

  /// Goes on after its end unless the address at `offset` is in the set.
  private static List<Long> unless(int offset, Collection<Long> macs) {
    List<Station> stations = macs.stream().map(mac -> new Station(mac, 0)).toList();
    return macs.isEmpty()
        ? List.of()
        : inverted(join(StationPrograms.low(offset, stations), List.of(MATCH)));
  }

  /// Misses where `program` matches, and goes on after its end where it misses.
  private static List<Long> inverted(List<Long> program) {
    List<Long> code = new ArrayList<>();
    for (long instruction : program) {
      long toEnd = statement(JUMP, program.size() - code.size() - 1);
      code.add(instruction == MATCH ? MISS : instruction == MISS ? toEnd : instruction);
    }
    return code;
  }

  @SafeVarargs
  private static List<Long> join(List<Long>... parts) {
    Stream.Builder<Long> code = Stream.builder();
    for (List<Long> part : parts) {
      part.forEach(code);
    }
    return code.build().toList();
  }
}
