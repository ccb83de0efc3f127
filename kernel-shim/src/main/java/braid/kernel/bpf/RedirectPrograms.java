package braid.kernel.bpf;

import braid.kernel.Fd;
import braid.port.Ethernet;

/// The eBPF programs that pass an interface's frames through a TAP. They are tc classifiers in
/// direct-action mode, and need Linux 5.11.
public final class RedirectPrograms {
  // linux/bpf.h and linux/pkt_cls.h
  private static final int LOAD_U16 = 0x69;
  private static final int LOAD_U32 = 0x61;
  private static final int LOAD_U64 = 0x79;
  private static final int LOAD_ADDRESS = 0x18;
  private static final int SET = 0xb7;
  private static final int COPY = 0xbf;
  private static final int ADD = 0x07;
  private static final int IF_EQUAL = 0x16;
  private static final int IF_NOT_EQUAL = 0x56;
  private static final int IF_AT_LEAST_REGISTER = 0x3d;
  private static final int CALL = 0x85;
  private static final long EXIT = 0x95;
  private static final int STACK = 10;
  private static final int MAP_VALUE = 2;
  private static final int REDIRECT = 23;
  private static final int SKB_LOAD_BYTES = 26;
  private static final int KTIME_GET_COARSE_NS = 160;
  private static final int SKB_PROTOCOL = 16;
  private static final int TO_INGRESS = 1;
  private static final int NEXT_FILTER = -1;
  private static final int DROP = 2;

  private RedirectPrograms() {}

  /// Sends frames on another interface until a deadline. Fault management frames concern one link,
  /// and stay on it.
  ///
  /// @param deadline an array map of one value: nanoseconds of `CLOCK_MONOTONIC`
  public static long[] sendOnUntil(int link, Fd deadline) {
    return new long[] {
      Ebpf.instruction(LOAD_U32, 2, 1, SKB_PROTOCOL, 0),
      Ebpf.instruction(IF_EQUAL, 2, 0, 9, networkOrder(Ethernet.TYPE_CFM)),
      call(KTIME_GET_COARSE_NS),
      Ebpf.instruction(LOAD_ADDRESS, 1, MAP_VALUE, 0, deadline.number()),
      0,
      Ebpf.instruction(LOAD_U64, 1, 1, 0, 0),
      Ebpf.instruction(IF_AT_LEAST_REGISTER, 0, 1, 4, 0),
      set(1, link),
      set(2, 0),
      call(REDIRECT),
      EXIT,
      set(0, NEXT_FILTER),
      EXIT
    };
  }

  /// Lets another interface receive all frames. Unlike `mirred`, this redirect derives the packet's
  /// type anew from its destination, so the two interfaces need not have one address.
  public static long[] receiveAt(int link) {
    return new long[] {set(1, link), set(2, TO_INGRESS), call(REDIRECT), EXIT};
  }

  /// Drops the frames with this source address.
  public static long[] dropFrom(long mac) {
    return new long[] {
      set(2, Ethernet.SOURCE),
      Ebpf.instruction(COPY, 3, STACK, 0, 0),
      Ebpf.instruction(ADD, 3, 0, 0, -8),
      set(4, 6),
      call(SKB_LOAD_BYTES),
      set(0, NEXT_FILTER),
      Ebpf.instruction(LOAD_U32, 1, STACK, -8, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 1, 0, 3, Integer.reverseBytes((int) (mac >>> 16))),
      Ebpf.instruction(LOAD_U16, 1, STACK, -4, 0),
      Ebpf.instruction(IF_NOT_EQUAL, 1, 0, 1, networkOrder((int) mac)),
      set(0, DROP),
      EXIT
    };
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
