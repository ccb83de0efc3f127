package braid.kernel.bpf;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Makes eBPF maps, and loads and finds eBPF programs.
///
/// **Thread**: any. **Errors**: [braid.kernel.LinuxException]; EPERM without CAP_BPF.
public final class Ebpf {
  /// Room for the part of `union bpf_attr` that we use; the kernel takes the rest for zeros.
  private static final int ATTRIBUTE_BYTES = 64;

  private static final int PROG_QUERY = Sys.BPF_PROG_QUERY();
  private static final int QUERY_COUNT = Sys.OFFSETOF_bpf_attr_query_prog_cnt();

  // linux/bpf.h, since Linux 6.6.
  private static final int TCX_INGRESS = 46;
  private static final int TCX_EGRESS = 47;

  private Ebpf() {}

  /// Whether the interface of this index has a tcx program at its ingress, or else at its egress.
  /// It needs CAP_NET_ADMIN.
  public static boolean hasTcxProgram(int link, boolean ingress) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment query = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
      query.set(ValueLayout.JAVA_INT, 0, link);
      query.set(ValueLayout.JAVA_INT, 4, ingress ? TCX_INGRESS : TCX_EGRESS);
      int result = Linux.bpf(PROG_QUERY, query.address(), ATTRIBUTE_BYTES);
      // Linux before 6.6 has no tcx, and a kernel may be built without eBPF.
      if (result == -Sys.EINVAL() || result == -Sys.ENOSYS()) {
        return false;
      }
      Linux.check(result, "bpf BPF_PROG_QUERY", "look for tcx programs");
      return query.get(ValueLayout.JAVA_INT, QUERY_COUNT) > 0;
    }
  }

  /// A `struct bpf_insn`: code u8, destination and source u4, offset s16, immediate s32.
  public static long instruction(int code, int destination, int source, int offset, int value) {
    return (long) value << 32 | (offset & 0xffffL) << 16 | source << 12 | destination << 8 | code;
  }

  /// Makes a map with keys of 32 bits, which the caller owns.
  ///
  /// @param tried the purpose, for the error
  public static Fd map(int type, int valueBytes, int entries, int flags, String tried) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment map =
          arena.allocateFrom(ValueLayout.JAVA_INT, type, Integer.BYTES, valueBytes, entries, flags);
      int result = Linux.bpf(Sys.BPF_MAP_CREATE(), map.address(), (int) map.byteSize());
      return new Fd(Linux.check(result, "bpf BPF_MAP_CREATE", tried));
    }
  }

  /// Loads a program named `braid`, which the caller owns.
  ///
  /// @param tried the purpose, for the error
  public static Fd load(int type, long[] instructions, String tried) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
      program.set(ValueLayout.JAVA_INT, 0, type);
      program.set(ValueLayout.JAVA_INT, 4, instructions.length);
      MemorySegment code = arena.allocateFrom(ValueLayout.JAVA_LONG, instructions);
      program.set(ValueLayout.JAVA_LONG, 8, code.address());
      program.set(ValueLayout.JAVA_LONG, 16, arena.allocateFrom("").address()); // license
      program.setString(48, "braid");
      int result = Linux.bpf(Sys.BPF_PROG_LOAD(), program.address(), ATTRIBUTE_BYTES);
      return new Fd(Linux.check(result, "bpf BPF_PROG_LOAD", tried));
    }
  }
}
