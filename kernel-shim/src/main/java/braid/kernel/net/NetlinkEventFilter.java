package braid.kernel.net;

import static braid.kernel.netlink.NeighbourMessages.NUD_PERMANENT;
import static braid.kernel.netlink.NeighbourMessages.RTM_DELNEIGH;
import static braid.kernel.netlink.NeighbourMessages.RTM_NEWNEIGH;

import braid.kernel.Fd;
import braid.kernel.bpf.HostUnicastFilter;
import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.TcMessages;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Keeps the socket of [NetlinkEvents] from overflowing with notifications that nobody needs.
///
/// A classic BPF program drops those about routes other than default routes, of which a router has
/// millions, about new tc filters that do not precede a node's, about IPv6 neighbours, and about
/// permanent FDB entries, of which a bridge has one for each VLAN of each port.
final class NetlinkEventFilter {
  /// The kernel doubles this, which makes room for about 5,000 FDB notifications.
  private static final int QUEUE_BYTES = 2 << 20;

  private static final int LOAD_BYTE = Sys.BPF_LD() | Sys.BPF_B() | Sys.BPF_ABS();
  private static final int JUMP_IF_EQUAL = Sys.BPF_JMP() | Sys.BPF_JEQ() | Sys.BPF_K();
  private static final int JUMP_IF_AT_LEAST = Sys.BPF_JMP() | Sys.BPF_JGE() | Sys.BPF_K();
  private static final int JUMP_IF_SET = Sys.BPF_JMP() | Sys.BPF_JSET() | Sys.BPF_K();
  private static final int RETURN = Sys.BPF_RET() | Sys.BPF_K();

  // Offsets in a message. Those of 16-bit fields name the low byte on a little-endian machine.
  private static final int TYPE_AT = Sys.OFFSETOF_nlmsghdr_nlmsg_type();
  private static final int FAMILY_AT = Sys.NLMSG_HDRLEN();
  private static final int ROUTE_PREFIX_AT = Sys.NLMSG_HDRLEN() + Sys.OFFSETOF_rtmsg_rtm_dst_len();
  private static final int NEIGHBOUR_STATE_AT = Sys.NLMSG_HDRLEN() + Sys.OFFSETOF_ndmsg_ndm_state();
  private static final int FILTER_PRIORITY_AT =
      Sys.NLMSG_HDRLEN() + Sys.OFFSETOF_tcmsg_tcm_info() + 2;

  private NetlinkEventFilter() {}

  /// Attaches the program, and enlarges the socket's queue as far as the process may.
  static void attach(Fd socket) {
    attach(socket, program());
  }

  /// The same for [RuleEvents], which needs only the static ones of all neighbours and FDB entries.
  static void attachForRules(Fd socket) {
    attach(
        socket,
        new long[] {
          instruction(LOAD_BYTE, TYPE_AT, 0, 0),
          instruction(JUMP_IF_EQUAL, RTM_NEWNEIGH, 1, 0),
          instruction(JUMP_IF_EQUAL, RTM_DELNEIGH, 0, 4),
          instruction(LOAD_BYTE, FAMILY_AT, 0, 0),
          instruction(JUMP_IF_EQUAL, NetlinkMessage.AF_BRIDGE, 0, 3),
          instruction(LOAD_BYTE, NEIGHBOUR_STATE_AT, 0, 0),
          instruction(JUMP_IF_SET, Sys.NUD_NOARP(), 0, 1),
          // Accept, and drop.
          instruction(RETURN, -1, 0, 0),
          instruction(RETURN, 0, 0, 0)
        });
  }

  private static void attach(Fd socket, long[] program) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment instructions = arena.allocateFrom(ValueLayout.JAVA_LONG, program);
      // struct sock_fprog
      MemorySegment filter =
          arena.allocateFrom(ValueLayout.JAVA_LONG, program.length, instructions.address());
      Linux.check(set(socket, HostUnicastFilter.ATTACH, filter), "setsockopt", "filter rtnetlink");
      SocketBuffer.RECEIVE.resize(socket, QUEUE_BYTES);
    }
  }

  private static int set(Fd socket, int option, MemorySegment value) {
    return LinuxSocket.setsockopt(
        socket, Sys.SOL_SOCKET(), option, value.address(), (int) value.byteSize());
  }

  private static long[] program() {
    return new long[] {
      instruction(LOAD_BYTE, TYPE_AT, 0, 0),
      instruction(JUMP_IF_EQUAL, NetlinkEvents.RTM_NEWTFILTER, 0, 5),
      // A tc filter.
      instruction(LOAD_BYTE, FILTER_PRIORITY_AT + 1, 0, 0),
      instruction(JUMP_IF_AT_LEAST, TcMessages.FIRST_PRIORITY >> 8, 0, 14),
      instruction(JUMP_IF_EQUAL, TcMessages.FIRST_PRIORITY >> 8, 0, 14),
      instruction(LOAD_BYTE, FILTER_PRIORITY_AT, 0, 0),
      instruction(JUMP_IF_AT_LEAST, TcMessages.FIRST_PRIORITY & 0xff, 12, 11),
      // No tc filter.
      instruction(JUMP_IF_EQUAL, Sys.RTM_NEWROUTE(), 1, 0),
      instruction(JUMP_IF_EQUAL, Sys.RTM_DELROUTE(), 0, 2),
      // A route.
      instruction(LOAD_BYTE, ROUTE_PREFIX_AT, 0, 0),
      instruction(JUMP_IF_EQUAL, 0, 7, 8),
      // Anything else.
      instruction(JUMP_IF_EQUAL, RTM_NEWNEIGH, 1, 0),
      instruction(JUMP_IF_EQUAL, RTM_DELNEIGH, 0, 5),
      // A neighbour.
      instruction(LOAD_BYTE, FAMILY_AT, 0, 0),
      instruction(JUMP_IF_EQUAL, Sys.AF_INET(), 3, 0),
      instruction(JUMP_IF_EQUAL, NetlinkMessage.AF_BRIDGE, 0, 3),
      instruction(LOAD_BYTE, NEIGHBOUR_STATE_AT, 0, 0),
      instruction(JUMP_IF_SET, NUD_PERMANENT, 1, 0),
      // Accept, and drop.
      instruction(RETURN, -1, 0, 0),
      instruction(RETURN, 0, 0, 0)
    };
  }

  /// A `struct sock_filter`. A jump skips `ifTrue` or `ifFalse` instructions.
  private static long instruction(int code, int operand, int ifTrue, int ifFalse) {
    return (long) operand << 32 | (long) ifFalse << 24 | (long) ifTrue << 16 | code;
  }
}
