package braid.kernel.net;

import static braid.kernel.bpf.Ebpf.instruction;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.bpf.Ebpf;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.xdp_md;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// The XDP program that gives the frames of an interface to an AF_XDP socket, before the host's
/// network stack sees them.
///
/// It is `return bpf_redirect_map(&sockets, ctx->rx_queue_index, XDP_PASS)`: a frame of a queue
/// without a socket goes to the host. A BPF link attaches it, which ends with its descriptor, so
/// also with this process, however that ends.
///
/// **Control thread.**
final class XdpProgram implements AutoCloseable {

  // Operation codes, linux/bpf_common.h and linux/bpf.h.
  private static final int LOAD_U32 = Sys.BPF_LDX() | Sys.BPF_MEM() | Sys.BPF_W();
  private static final int LOAD_IMMEDIATE_64 =
      Sys.BPF_LD() | Sys.BPF_IMM() | Sys.BPF_DW(); // two instructions
  private static final int MOVE_IMMEDIATE = Sys.BPF_ALU64() | Sys.BPF_MOV() | Sys.BPF_K();
  private static final int CALL = Sys.BPF_JMP() | Sys.BPF_CALL();
  private static final int EXIT = Sys.BPF_JMP() | Sys.BPF_EXIT();

  /// Room for the part of `union bpf_attr` that any of our calls has; the kernel takes the missing
  /// rest for zeros.
  private static final int ATTRIBUTE_BYTES = 64;

  private final Fd sockets;
  private final Fd link;
  private final boolean generic;

  private XdpProgram(Fd sockets, Fd link, boolean generic) {
    this.sockets = sockets;
    this.link = link;
    this.generic = generic;
  }

  /// Attaches the program, in the driver where that can, otherwise in the kernel's generic hook
  /// behind it. The host gets all frames until [#redirect].
  ///
  /// @throws LinuxException EBUSY or EEXIST when the interface has another program, EPERM without
  ///     CAP_NET_ADMIN and CAP_BPF
  static XdpProgram attach(Link to, int queues) {
    String tried = "attach an XDP program to " + to.name();
    Fd sockets = Ebpf.map(Sys.BPF_MAP_TYPE_XSKMAP(), Integer.BYTES, queues, 0, tried);
    try (Fd program = load(sockets, tried)) {
      int link = link(program, to, Sys.XDP_FLAGS_DRV_MODE());
      boolean generic = link < 0 && !taken(link);
      if (generic) {
        link = link(program, to, Sys.XDP_FLAGS_SKB_MODE());
      }
      if (taken(link)) {
        throw LinuxException.because(
            "bpf BPF_LINK_CREATE",
            -link,
            "cannot "
                + tried
                + ": another program has one there; end that program (a program that loaded it for"
                + " good is undone by 'ip link set "
                + to.name()
                + " xdp off'), or use 'packet'");
      }
      return new XdpProgram(
          sockets, new Fd(Linux.check(link, "bpf BPF_LINK_CREATE", tried)), generic);
    } catch (RuntimeException e) {
      sockets.close();
      throw e;
    }
  }

  private static boolean taken(int result) {
    return result == -Sys.EBUSY() || result == -Sys.EEXIST();
  }

  private static Fd load(Fd sockets, String tried) {
    long[] instructions = {
      instruction(LOAD_U32, 2, 1, (int) xdp_md.rx_queue_index$offset(), 0),
      instruction(LOAD_IMMEDIATE_64, 1, Sys.BPF_PSEUDO_MAP_FD(), 0, sockets.number()),
      0,
      instruction(MOVE_IMMEDIATE, 3, 0, 0, Sys.XDP_PASS()),
      instruction(CALL, 0, 0, 0, Sys.BPF_FUNC_redirect_map()),
      instruction(EXIT, 0, 0, 0, 0)
    };
    return Ebpf.load(Sys.BPF_PROG_TYPE_XDP(), instructions, tried);
  }

  private static int link(Fd program, Link to, int mode) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment link = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
      link.set(ValueLayout.JAVA_INT, 0, program.number());
      link.set(ValueLayout.JAVA_INT, 4, to.index());
      link.set(ValueLayout.JAVA_INT, 8, Sys.BPF_XDP());
      link.set(ValueLayout.JAVA_INT, 12, mode);
      return bpf(Sys.BPF_LINK_CREATE(), link);
    }
  }

  /// From now on the frames of `queue` go to `socket`, which is bound to it, until that is closed.
  ///
  /// @throws LinuxException when the kernel refuses
  void redirect(int queue, Fd socket) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = arena.allocate(ATTRIBUTE_BYTES, Long.BYTES);
      entry.set(ValueLayout.JAVA_INT, 0, sockets.number());
      entry.set(
          ValueLayout.JAVA_LONG, 8, arena.allocateFrom(ValueLayout.JAVA_INT, queue).address());
      MemorySegment value = arena.allocateFrom(ValueLayout.JAVA_INT, socket.number());
      entry.set(ValueLayout.JAVA_LONG, 16, value.address());
      Linux.check(
          bpf(Sys.BPF_MAP_UPDATE_ELEM(), entry),
          "bpf BPF_MAP_UPDATE_ELEM",
          "redirect frames to an AF_XDP socket");
    }
  }

  private static int bpf(int command, MemorySegment attributes) {
    return Linux.bpf(command, attributes.address(), (int) attributes.byteSize());
  }

  /// The driver cannot run it: the kernel does, once it has made a buffer of its own of each frame.
  boolean generic() {
    return generic;
  }

  /// Takes the program off the interface: the host gets the frames again.
  @Override
  public void close() {
    link.close();
    sockets.close();
  }
}
