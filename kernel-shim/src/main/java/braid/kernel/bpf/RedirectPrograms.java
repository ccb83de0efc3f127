package braid.kernel.bpf;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.port.Ethernet;
import java.util.Arrays;

/// The eBPF programs that pass an interface's frames through a TAP. They are tc classifiers in
/// direct-action mode, and need Linux 5.11.
public final class RedirectPrograms {
  /// The transaction identifier that marks a fault management frame as a probe: "BRDP".
  public static final int PROBE = 0x4252_4450;

  /// Offset in the map's value of the deadline, in nanoseconds of `CLOCK_MONOTONIC`.
  public static final int DEADLINE = 0;

  /// Offset in the map's value of 64 bits that [#receiveAt] sets to 1 for each probe.
  public static final int PROBE_RECEIVED = 8;

  /// Offset in the map's value of 64 bits that are 0 or 1; see [#sendOnUntil].
  public static final int OVERFLOW = 16;

  /// Size of the one value of the programs' array map.
  public static final int VALUE_BYTES = 24;

  private static final int TRANSACTION = 18;

  private static final int LOAD_U16 = Sys.BPF_LDX() | Sys.BPF_MEM() | Sys.BPF_H();
  private static final int LOAD_U32 = Sys.BPF_LDX() | Sys.BPF_MEM() | Sys.BPF_W();
  private static final int LOAD_U64 = Sys.BPF_LDX() | Sys.BPF_MEM() | Sys.BPF_DW();
  private static final int LOAD_ADDRESS = Sys.BPF_LD() | Sys.BPF_IMM() | Sys.BPF_DW();
  private static final int SET = Sys.BPF_ALU64() | Sys.BPF_MOV() | Sys.BPF_K();
  private static final int COPY = Sys.BPF_ALU64() | Sys.BPF_MOV() | Sys.BPF_X();
  private static final int ADD = Sys.BPF_ALU64() | Sys.BPF_ADD() | Sys.BPF_K();
  private static final int STORE_U64 = Sys.BPF_ST() | Sys.BPF_MEM() | Sys.BPF_DW();
  private static final int IF_NOT_EQUAL = Sys.BPF_JMP32() | Sys.BPF_JNE() | Sys.BPF_K();
  private static final int IF_AT_LEAST_REGISTER = Sys.BPF_JMP() | Sys.BPF_JGE() | Sys.BPF_X();
  private static final int CALL = Sys.BPF_JMP() | Sys.BPF_CALL();
  private static final long EXIT = Sys.BPF_JMP() | Sys.BPF_EXIT();
  private static final int STACK = Sys.BPF_REG_10();
  private static final int MAP_VALUE = Sys.BPF_PSEUDO_MAP_VALUE();
  private static final int CLONE_REDIRECT = Sys.BPF_FUNC_clone_redirect();
  private static final int REDIRECT = Sys.BPF_FUNC_redirect();
  private static final int SKB_LOAD_BYTES = Sys.BPF_FUNC_skb_load_bytes();
  private static final int KTIME_GET_COARSE_NS = Sys.BPF_FUNC_ktime_get_coarse_ns();
  private static final int SKB_PROTOCOL = Sys.OFFSETOF_sk_buff_protocol();
  private static final int TO_INGRESS = Sys.BPF_F_INGRESS();
  private static final int NEXT_FILTER = Sys.TC_ACT_UNSPEC();
  private static final int DROP = Sys.TC_ACT_SHOT();
  private static final int STOLEN = Sys.TC_ACT_STOLEN();

  private RedirectPrograms() {}

  /// Sends frames on another interface until a deadline. Fault management frames concern one link,
  /// and stay on it, except that probes are always redirected.
  ///
  /// While [#OVERFLOW] is set, a frame that the other interface refuses stays too. Only the
  /// redirect of a clone reports a refusal, and only if that interface has no qdisc.
  public static long[] sendOnUntil(int link, Fd map) {
    long[] redirect = {set(1, link), set(2, 0), call(REDIRECT), EXIT};
    long[] pass = {set(0, NEXT_FILTER), EXIT};
    long[] saveFrame = {Ebpf.instruction(COPY, 6, 1, 0, 0)};
    long[] tryRedirect = {
      Ebpf.instruction(COPY, 1, 6, 0, 0),
      set(2, link),
      set(3, 0),
      call(CLONE_REDIRECT),
      Ebpf.instruction(IF_NOT_EQUAL, 0, 0, 2, 0),
      set(0, STOLEN),
      EXIT
    };
    long[] skipIfOverflow = {Ebpf.instruction(IF_NOT_EQUAL, 2, 0, redirect.length, 0)};
    long[] send = join(skipIfOverflow, redirect, tryRedirect);
    long[] skipIfExpired = {
      call(KTIME_GET_COARSE_NS),
      Ebpf.instruction(LOAD_ADDRESS, 1, MAP_VALUE, 0, map.number()),
      0,
      Ebpf.instruction(LOAD_U64, 2, 1, OVERFLOW, 0),
      Ebpf.instruction(LOAD_U64, 1, 1, DEADLINE, 0),
      Ebpf.instruction(IF_AT_LEAST_REGISTER, 0, 1, send.length, 0)
    };
    return join(saveFrame, ifFaultManagement(redirect, pass), skipIfExpired, send, pass);
  }

  /// Lets another interface receive all frames. Unlike `mirred`, this redirect derives the packet's
  /// type anew from its destination, so the two interfaces need not have one address.
  /// Probes are recorded in the map, and dropped.
  public static long[] receiveAt(int link, Fd map) {
    long[] redirect = {set(1, link), set(2, TO_INGRESS), call(REDIRECT), EXIT};
    long[] record = {
      Ebpf.instruction(LOAD_ADDRESS, 1, MAP_VALUE, 0, map.number()),
      0,
      Ebpf.instruction(STORE_U64, 1, 0, PROBE_RECEIVED, 1),
      set(0, DROP),
      EXIT
    };
    return join(ifFaultManagement(record, redirect), redirect);
  }

  /// The start of a program, which runs one of two branches for a fault management frame.
  private static long[] ifFaultManagement(long[] probe, long[] other) {
    long[] skipUnlessProbe = {
      Ebpf.instruction(LOAD_U32, 1, STACK, -8, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 1, 0, probe.length, Integer.reverseBytes(PROBE))
    };
    long[] body = join(copyToStack(TRANSACTION, Integer.BYTES), skipUnlessProbe, probe, other);
    long[] skipOtherTypes = {
      Ebpf.instruction(LOAD_U32, 2, 1, SKB_PROTOCOL, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 2, 0, body.length, networkOrder(Ethernet.TYPE_CFM))
    };
    return join(skipOtherTypes, body);
  }

  /// Copies up to 8 bytes of the frame to offset -8 of the stack, or zeros if it is too short.
  private static long[] copyToStack(int offset, int bytes) {
    return new long[] {
      set(2, offset),
      Ebpf.instruction(COPY, 3, STACK, 0, 0),
      Ebpf.instruction(ADD, 3, 0, 0, -8),
      set(4, bytes),
      call(SKB_LOAD_BYTES)
    };
  }

  private static long[] join(long[]... parts) {
    return Arrays.stream(parts).flatMapToLong(Arrays::stream).toArray();
  }

  /// Drops the frames with this source address.
  public static long[] dropFrom(long mac) {
    long[] compare = {
      set(0, NEXT_FILTER),
      Ebpf.instruction(LOAD_U32, 1, STACK, -8, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 1, 0, 3, Integer.reverseBytes((int) (mac >>> 16))),
      Ebpf.instruction(LOAD_U16, 1, STACK, -4, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 1, 0, 1, networkOrder((int) mac)),
      set(0, DROP),
      EXIT
    };
    return join(copyToStack(Ethernet.SOURCE, 6), compare);
  }

  private static int networkOrder(int low16Bits) {
    return Integer.reverseBytes(low16Bits) >>> 16;
  }

  private static long set(int register, int value) {
    return Ebpf.instruction(SET, register, 0, 0, value);
  }

  private static long call(int function) {
    return Ebpf.instruction(CALL, 0, 0, 0, function);
  }
}
