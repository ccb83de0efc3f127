package braid.kernel.filter;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.TcAction;
import braid.kernel.netlink.TcMessages;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The `clsact` qdisc of one interface, and classic BPF filters with `mirred` actions in it. A
/// filter is identified by its hook, its priority and its handle, which is 1 unless it is given.
///
/// **Thread**: any. **Errors**: [LinuxException] when the kernel refuses.
///
/// @param netlink stays the caller's
/// @param index   of the interface
/// @param name    of the interface, for messages
record TrafficControl(Netlink netlink, int index, String name) {
  private static final int TCMSG_BYTES = Sys.SIZEOF_tcmsg();
  private static final int TCM_IFINDEX = Sys.OFFSETOF_tcmsg_tcm_ifindex();
  private static final int TCM_PARENT = Sys.OFFSETOF_tcmsg_tcm_parent();
  private static final int DIRECT_ACTION = Sys.TCA_BPF_FLAG_ACT_DIRECT();
  private static final int EVERY_PROTOCOL = Sys.ETH_P_ALL() << 8;
  private static final int HANDLE = 1;
  private static final int MESSAGE_BYTES = 512;
  private static final int TCM_HANDLE = Sys.OFFSETOF_tcmsg_tcm_handle();
  private static final int TCM_INFO = Sys.OFFSETOF_tcmsg_tcm_info();

  /// `TCA_OPTIONS`, `TCA_BPF_ACT`, the first action, `TCA_ACT_STATS` and `TCA_STATS_BASIC`.
  private static final List<Integer> PATH_TO_STATS = List.of(2, Sys.TCA_BPF_ACT(), 1, 4, 1);

  /// The options by which each kind of filter has an action. A BPF program may act itself.
  private static final Map<String, List<Integer>> ACTIONS =
      Map.of(
          "u32", List.of(Sys.TCA_U32_ACT(), Sys.TCA_U32_POLICE()),
          "fw", List.of(Sys.TCA_FW_ACT(), Sys.TCA_FW_POLICE()),
          "basic", List.of(Sys.TCA_BASIC_ACT(), Sys.TCA_BASIC_POLICE()),
          "flower", List.of(Sys.TCA_FLOWER_ACT()),
          "matchall", List.of(Sys.TCA_MATCHALL_ACT()),
          "bpf",
              List.of(
                  Sys.TCA_BPF_ACT(), Sys.TCA_BPF_POLICE(), Sys.TCA_BPF_FLAGS(), Sys.TCA_BPF_FD()));

  /// Where a filter sees frames.
  enum Hook {
    INGRESS(0xffff_fff2),
    EGRESS(0xffff_fff3);

    private final int parent;

    Hook(int parent) {
      this.parent = parent;
    }
  }

  /// A filter as the kernel lists it.
  ///
  /// @param handle  0 in the entry that stands for a whole priority
  /// @param packets that its first action has seen, if it is one of [#put]; 32 bits that wrap
  record Filter(int priority, int handle, int packets, long bytes) {}

  TrafficControl(Netlink netlink, Link link) {
    this(netlink, link.index(), link.name());
  }

  /// Whether somebody has replaced the root qdisc. The kernel's default has no handle.
  boolean hasOwnRootQdisc() {
    return qdiscs(Sys.TC_H_ROOT(), body -> body.get(ValueLayout.JAVA_INT, TCM_HANDLE)).stream()
        .anyMatch(handle -> handle != 0);
  }

  /// The kind of the qdisc in the place of `clsact`; empty when there is none.
  String qdisc() {
    return kindAt(Sys.TC_H_CLSACT());
  }

  /// Whether the root qdisc is `noqueue`, which gives each frame straight to the driver.
  boolean hasNoQueue() {
    return kindAt(Sys.TC_H_ROOT()).equals("noqueue");
  }

  /// Replaces the default root qdisc by `noqueue`. The kernel refuses to replace any other.
  void setNoQueue() {
    if (!hasNoQueue()) {
      int flags = Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL();
      NetlinkClient.of(netlink)
          .request(
              message(Sys.RTM_NEWQDISC(), flags, 0, Sys.TC_H_ROOT(), 0, 0)
                  .attribute(Sys.TCA_KIND(), "noqueue"),
              "remove the queue of " + name);
    }
  }

  private String kindAt(int parent) {
    return qdiscs(
            parent,
            body ->
                NetlinkMessage.string(
                    NetlinkMessage.find(body.asSlice(TCMSG_BYTES), Sys.TCA_KIND())))
        .stream()
        .findFirst()
        .orElse("");
  }

  /// It lists all qdiscs of the host, because the kernel answers a request for a single one by a
  /// notification to every listener, which looks like a change.
  private <T> List<T> qdiscs(int parent, Function<MemorySegment, T> property) {
    return NetlinkClient.of(netlink)
        .list(
            NetlinkMessage.all(Sys.RTM_GETQDISC(), TCMSG_BYTES, 0),
            "read the qdisc of " + name,
            ArrayList<T>::new,
            (found, body) -> {
              if (body.get(ValueLayout.JAVA_INT, TCM_IFINDEX) == index
                  && body.get(ValueLayout.JAVA_INT, TCM_PARENT) == parent) {
                found.add(property.apply(body));
              }
            });
  }

  /// Adds the `clsact` qdisc, unless the interface has it or an `ingress` qdisc.
  void addQdisc() {
    try {
      NetlinkClient.of(netlink)
          .request(TcMessages.qdisc(index, "clsact"), "add a clsact qdisc to " + name);
    } catch (LinuxException e) {
      if (e.errno() != Sys.EEXIST()) {
        throw e;
      }
    }
  }

  /// Removes the `clsact` qdisc unless it has a filter.
  void removeUnusedQdisc() {
    if (qdisc().equals("clsact") && !hasFilters(Hook.INGRESS) && !hasFilters(Hook.EGRESS)) {
      NetlinkClient.of(netlink)
          .request(
              message(Sys.RTM_DELQDISC(), Sys.NLM_F_ACK(), 0, Sys.TC_H_CLSACT(), 0, 0),
              "remove the clsact qdisc of " + name);
    }
  }

  private boolean hasFilters(Hook hook) {
    return !priorities(hook).isEmpty();
  }

  /// The priorities of all filters at a hook, perhaps with repetitions.
  List<Integer> priorities(Hook hook) {
    return filters(hook).stream().map(Filter::priority).toList();
  }

  /// Whether a hook has any filter besides the one that [#put] makes with this priority.
  boolean hasOtherFilter(Hook hook, int priority) {
    return filters(hook).stream()
        .anyMatch(it -> it.priority() != priority || (it.handle() != 0 && it.handle() != HANDLE));
  }

  /// Whether the root qdisc has a filter, as even a default `fq_codel` can.
  boolean hasRootFilter() {
    return !filters(0).isEmpty();
  }

  /// Whether another program has a filter that does more than choose a class, at either hook or at
  /// the root qdisc.
  boolean hasActingFilter() {
    return IntStream.of(Hook.INGRESS.parent, Hook.EGRESS.parent, 0)
        .anyMatch(parent -> filters(parent, TrafficControl::acts).contains(true));
  }

  private static boolean acts(MemorySegment body) {
    MemorySegment attributes = body.asSlice(TCMSG_BYTES);
    String kind = NetlinkMessage.string(NetlinkMessage.find(attributes, Sys.TCA_KIND()));
    MemorySegment options = NetlinkMessage.find(attributes, TcMessages.TCA_OPTIONS);
    if (kind.equals("bpf")
        && FilterSlot.reserved(body.get(ValueLayout.JAVA_INT, TCM_INFO) >>> 16)) {
      return false;
    }
    List<Integer> actions = ACTIONS.get(kind);
    return actions == null
        || actions.stream().anyMatch(type -> NetlinkMessage.find(options, type).byteSize() > 0);
  }

  List<Filter> filters(Hook hook) {
    return filters(hook.parent);
  }

  private List<Filter> filters(int parent) {
    return filters(parent, TrafficControl::parse);
  }

  private <T> List<T> filters(int parent, Function<MemorySegment, T> property) {
    return NetlinkClient.of(netlink)
        .list(
            message(Sys.RTM_GETTFILTER(), Sys.NLM_F_DUMP(), 0, parent, 0, 0),
            "list the tc filters of " + name,
            ArrayList<T>::new,
            (all, body) -> all.add(property.apply(body)));
  }

  private static Filter parse(MemorySegment body) {
    MemorySegment stats = body.asSlice(TCMSG_BYTES);
    boolean bpf = NetlinkMessage.string(NetlinkMessage.find(stats, Sys.TCA_KIND())).equals("bpf");
    for (int type : PATH_TO_STATS) {
      stats = bpf ? NetlinkMessage.find(stats, type) : MemorySegment.NULL;
    }
    // struct gnet_stats_basic: bytes u64, packets u32.
    boolean counted = stats.byteSize() >= Long.BYTES + Integer.BYTES;
    return new Filter(
        body.get(ValueLayout.JAVA_INT, TCM_INFO) >>> 16,
        body.get(ValueLayout.JAVA_INT, TCM_HANDLE),
        counted ? stats.get(ValueLayout.JAVA_INT_UNALIGNED, Long.BYTES) : 0,
        counted ? stats.get(ValueLayout.JAVA_LONG_UNALIGNED, 0) : 0);
  }

  /// Whether [#put] has made this filter. Its program must be short enough for one page of memory.
  boolean has(Hook hook, int priority) {
    try {
      NetlinkClient.of(netlink)
          .request(
              filter(Sys.RTM_GETTFILTER(), 0, hook, priority, HANDLE, 0),
              "read a tc filter of " + name);
      return true;
    } catch (LinuxException e) {
      unlessAbsent(e);
      return false;
    }
  }

  /// The same for one of several filters with this priority.
  void put(Hook hook, int priority, int handle, List<Long> program, TcAction... actions) {
    long[] code = program.stream().mapToLong(Long::longValue).toArray();
    NetlinkMessage out =
        filter(
            Sys.RTM_NEWTFILTER(),
            Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE(),
            hook,
            priority,
            handle,
            code.length * Long.BYTES);
    int options = out.open(TcMessages.TCA_OPTIONS);
    out.attribute(Sys.TCA_BPF_OPS_LEN(), MemorySegment.ofArray(new short[] {(short) code.length}))
        .attribute(Sys.TCA_BPF_OPS(), MemorySegment.ofArray(code));
    int list = out.open(Sys.TCA_BPF_ACT());
    for (int i = 0; i < actions.length; i++) {
      actions[i].write(out, i + 1);
    }
    NetlinkClient.of(netlink).request(out.close(list).close(options), "add a tc filter to " + name);
  }

  /// Adds or replaces a filter that is an eBPF program in direct-action mode.
  void put(Hook hook, int priority, Fd program) {
    NetlinkMessage out =
        filter(
            Sys.RTM_NEWTFILTER(),
            Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE(),
            hook,
            priority,
            HANDLE,
            0);
    int options = out.open(TcMessages.TCA_OPTIONS);
    out.attribute(Sys.TCA_BPF_FD(), program.number()).attribute(Sys.TCA_BPF_FLAGS(), DIRECT_ACTION);
    NetlinkClient.of(netlink).request(out.close(options), "add a tc filter to " + name);
  }

  /// Removes a filter if it is there. One of another kind at that priority stays.
  void remove(Hook hook, int priority) {
    remove(hook, priority, 0);
  }

  /// The same for one of several filters with this priority; a handle of 0 stands for all.
  void remove(Hook hook, int priority, int handle) {
    try {
      NetlinkClient.of(netlink)
          .request(
              message(Sys.RTM_DELTFILTER(), Sys.NLM_F_ACK(), handle, hook.parent, priority << 16, 0)
                  .attribute(Sys.TCA_KIND(), "bpf"),
              "remove a tc filter of " + name);
    } catch (LinuxException e) {
      unlessAbsent(e);
    }
  }

  /// The kernel answers EINVAL when the qdisc is missing or has no filters.
  private static void unlessAbsent(LinuxException e) {
    if (e.errno() != Sys.ENOENT() && e.errno() != Sys.EINVAL() && e.errno() != Sys.ENODEV()) {
      throw e;
    }
  }

  private NetlinkMessage filter(
      int type, int flags, Hook hook, int priority, int handle, int moreBytes) {
    int info = priority << 16 | EVERY_PROTOCOL;
    return message(type, flags | Sys.NLM_F_ACK(), handle, hook.parent, info, moreBytes)
        .attribute(Sys.TCA_KIND(), "bpf");
  }

  private NetlinkMessage message(
      int type, int flags, int handle, int parent, int info, int moreBytes) {
    NetlinkMessage message = new NetlinkMessage(type, flags, MESSAGE_BYTES + moreBytes);
    // struct tcmsg: family and padding, ifindex, handle, parent, info.
    message
        .body(TCMSG_BYTES)
        .copyFrom(MemorySegment.ofArray(new int[] {0, index, handle, parent, info}));
    return message;
  }
}
