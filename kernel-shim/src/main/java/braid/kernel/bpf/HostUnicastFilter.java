package braid.kernel.bpf;

import braid.kernel.jextract.Sys;
import braid.port.Ethernet;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/// The classic BPF programs by which a packet socket leaves out, or selects, the host's own
/// traffic.
///
/// Of what arrives, that is unicast for the interface's own address. The program tests the kernel's
/// packet type, so it stays right when that address changes. Of what the host sends, it takes only
/// multicast, ARP replies and frames for given stations. Addresses are compared by their low 32
/// bits.
public final class HostUnicastFilter {
  /// `SO_ATTACH_FILTER` of asm-generic/socket.h, which is `SO_GET_FILTER` when read.
  public static final int ATTACH = Sys.SO_ATTACH_FILTER();

  private static final int LOAD_WORD = Sys.BPF_LD() | Sys.BPF_W() | Sys.BPF_ABS();
  private static final int LOAD_HALF = Sys.BPF_LD() | Sys.BPF_H() | Sys.BPF_ABS();
  private static final int LOAD_BYTE = Sys.BPF_LD() | Sys.BPF_B() | Sys.BPF_ABS();
  private static final int JUMP_IF_EQUAL = Sys.BPF_JMP() | Sys.BPF_JEQ() | Sys.BPF_K();
  private static final int JUMP_IF_SET = Sys.BPF_JMP() | Sys.BPF_JSET() | Sys.BPF_K();
  private static final int JUMP = Sys.BPF_JMP() | Sys.BPF_JA();
  private static final int RETURN = Sys.BPF_RET() | Sys.BPF_K();
  private static final int PACKET_TYPE = Sys.SKF_AD_OFF() + Sys.SKF_AD_PKTTYPE();
  private static final int WHOLE_FRAME = -1;

  /// A station's first request is answered before the station can be in the filter.
  private static final int ARP_REPLY = 2;

  private static final int ARP_OPERATION = Ethernet.HEADER_BYTES + 6;

  /// Offset of the low 32 bits in an address.
  private static final int LOW = 2;

  /// A conditional jump skips 255 instructions at most.
  private static final int GROUP = 250;

  /// The last instruction before the stations.
  private static final long LOAD_DESTINATION = statement(LOAD_WORD, Ethernet.DESTINATION + LOW);

  private HostUnicastFilter() {}

  /// A `struct sock_fprog` in `arena`.
  ///
  /// @param pass     whether unicast for the host is received after all
  /// @param host     the interface's address; other senders on this host are left out
  /// @param stations low 32 bits of their addresses
  /// @param first    instructions that run before, and may drop a frame
  public static MemorySegment program(
      Arena arena, boolean pass, long host, int[] stations, List<Long> first) {
    LongStream.Builder code = LongStream.builder();
    first.forEach(code::add);
    LongStream.of(
            statement(LOAD_WORD, PACKET_TYPE),
            jump(JUMP_IF_EQUAL, Sys.PACKET_HOST(), 0, 1),
            statement(RETURN, pass ? WHOLE_FRAME : 0),
            jump(JUMP_IF_EQUAL, Sys.PACKET_OUTGOING(), 0, 9),
            statement(LOAD_WORD, Ethernet.SOURCE + LOW),
            jump(JUMP_IF_EQUAL, (int) host, 1, 0),
            statement(RETURN, 0),
            statement(LOAD_BYTE, Ethernet.DESTINATION),
            jump(JUMP_IF_SET, 1, 4, 0),
            statement(LOAD_HALF, Ethernet.TYPE),
            jump(JUMP_IF_EQUAL, Ethernet.TYPE_ARP, 0, 3),
            statement(LOAD_HALF, ARP_OPERATION),
            jump(JUMP_IF_EQUAL, ARP_REPLY, 0, 1),
            statement(RETURN, WHOLE_FRAME),
            LOAD_DESTINATION)
        .forEach(code);
    for (int from = 0; from < stations.length; from += GROUP) {
      int to = Math.min(from + GROUP, stations.length);
      for (int i = from; i < to; i++) {
        code.add(jump(JUMP_IF_EQUAL, stations[i], to - i, 0));
      }
      code.add(statement(JUMP, 1)).add(statement(RETURN, WHOLE_FRAME));
    }
    return program(arena, code.add(statement(RETURN, 0)).build().toArray());
  }

  /// A `struct sock_fprog` of these instructions, in `arena`.
  public static MemorySegment program(Arena arena, long[] code) {
    long address = arena.allocateFrom(ValueLayout.JAVA_LONG, code).address();
    return arena.allocateFrom(ValueLayout.JAVA_LONG, code.length, address);
  }

  /// A `struct sock_fprog` that passes only unicast for the host, and only of two EtherTypes. The
  /// kernel has taken a VLAN tag out before.
  ///
  /// @param alias a further address of the host
  /// @param master the address of the interface's bridge
  public static MemorySegment only(Arena arena, long alias, long master, int type, int otherType) {
    long[] code = {
      LOAD_DESTINATION,
      jump(JUMP_IF_EQUAL, (int) alias, 3, 0),
      jump(JUMP_IF_EQUAL, (int) master, 2, 0),
      statement(LOAD_WORD, PACKET_TYPE),
      jump(JUMP_IF_EQUAL, Sys.PACKET_HOST(), 0, 4),
      statement(LOAD_HALF, Ethernet.TYPE),
      jump(JUMP_IF_EQUAL, type, 1, 0),
      jump(JUMP_IF_EQUAL, otherType, 0, 1),
      statement(RETURN, WHOLE_FRAME),
      statement(RETURN, 0)
    };
    return program(arena, code);
  }

  /// A `struct sock_fprog` that passes no frame.
  public static MemorySegment nothing(Arena arena) {
    return program(arena, new long[] {statement(RETURN, 0)});
  }

  /// The stations of a [#program], from its instructions.
  public static int[] stations(long[] code) {
    int last = Arrays.stream(code).boxed().toList().lastIndexOf(LOAD_DESTINATION);
    return Arrays.stream(code, last < 0 ? code.length : last, code.length)
        .filter(instruction -> (instruction & 0xffff) == JUMP_IF_EQUAL)
        .mapToInt(instruction -> (int) (instruction >>> 32))
        .toArray();
  }

  static long statement(int code, int operand) {
    return jump(code, operand, 0, 0);
  }

  /// A `struct sock_filter`: code u16, jump if true u8, jump if false u8, operand u32.
  static long jump(int code, int operand, int skipIfTrue, int skipIfFalse) {
    return (long) operand << 32 | (long) skipIfFalse << 24 | (long) skipIfTrue << 16 | code;
  }
}
