package braid.kernel.net;

import braid.port.Ethernet;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// The classic BPF programs by which a packet socket leaves out, or selects, unicast for its
/// interface's own address. They test the kernel's packet type, so they stay right when that
/// address changes.
final class HostUnicastFilter {
  /// `SO_ATTACH_FILTER` of asm-generic/socket.h.
  static final int ATTACH = 26;

  // linux/bpf_common.h, linux/filter.h and linux/if_packet.h.
  private static final int LOAD_WORD = 0x20; // BPF_LD | BPF_W | BPF_ABS
  private static final int LOAD_HALF = 0x28; // BPF_LD | BPF_H | BPF_ABS
  private static final int JUMP_IF_EQUAL = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
  private static final int RETURN = 0x06; // BPF_RET | BPF_K
  private static final int PACKET_TYPE = -0x1000 + 4; // SKF_AD_OFF + SKF_AD_PKTTYPE
  private static final int PACKET_HOST = 0;
  private static final int WHOLE_FRAME = -1;

  private HostUnicastFilter() {}

  /// A `struct sock_fprog` in `arena`.
  ///
  /// @param pass whether those frames are received after all
  static MemorySegment program(Arena arena, boolean pass) {
    long[] code = {
      instruction(LOAD_WORD, 0, PACKET_TYPE),
      instruction(JUMP_IF_EQUAL, 1, PACKET_HOST),
      instruction(RETURN, 0, pass ? WHOLE_FRAME : 0),
      instruction(RETURN, 0, WHOLE_FRAME)
    };
    return program(arena, code);
  }

  /// A `struct sock_fprog` that passes only such unicast, and only of two EtherTypes. The kernel
  /// has taken a VLAN tag out before.
  static MemorySegment only(Arena arena, int type, int otherType) {
    long[] code = {
      instruction(LOAD_WORD, 0, PACKET_TYPE),
      instruction(JUMP_IF_EQUAL, 5, PACKET_HOST),
      instruction(LOAD_HALF, 0, Ethernet.TYPE),
      instruction(JUMP_IF_EQUAL, 1, type),
      instruction(RETURN, 0, WHOLE_FRAME),
      instruction(JUMP_IF_EQUAL, 1, otherType),
      instruction(RETURN, 0, WHOLE_FRAME),
      instruction(RETURN, 0, 0)
    };
    return program(arena, code);
  }

  private static MemorySegment program(Arena arena, long[] code) {
    long address = arena.allocateFrom(ValueLayout.JAVA_LONG, code).address();
    return arena.allocateFrom(ValueLayout.JAVA_LONG, code.length, address);
  }

  /// A `struct sock_filter`: code u16, jump if true u8, jump if false u8, operand u32.
  private static long instruction(int code, int skipIfFalse, int operand) {
    return (long) operand << 32 | (long) skipIfFalse << 24 | code;
  }
}
