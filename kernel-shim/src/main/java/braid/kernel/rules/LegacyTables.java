package braid.kernel.rules;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Compares uplinks and their standby ports in the tables of `iptables-legacy`, `ip6tables-legacy`,
/// `arptables-legacy` and `ebtables-legacy`, which Proxmox VE uses. The kernel reports no change of
/// these, and gives them out by socket options.
///
/// One thread.
final class LegacyTables {
  private static final List<String> IP_TABLES =
      List.of("filter", "nat", "mangle", "raw", "security");

  /// One of the four packet filters.
  ///
  /// @param module the kernel module with its socket options
  /// @param tables all that it can have
  private record Filter(
      String program, String module, List<String> tables, int domain, int info, int entries) {
    int level() {
      return domain == Sys.AF_INET6() ? Sys.IPPROTO_IPV6() : Sys.IPPROTO_IP();
    }
  }

  private static final Filter IP =
      new Filter(
          "iptables",
          "ip_tables",
          IP_TABLES,
          Sys.AF_INET(),
          Sys.IPT_SO_GET_INFO(),
          Sys.IPT_SO_GET_ENTRIES());
  private static final Filter IP6 =
      new Filter(
          "ip6tables",
          "ip6_tables",
          IP_TABLES,
          Sys.AF_INET6(),
          Sys.IP6T_SO_GET_INFO(),
          Sys.IP6T_SO_GET_ENTRIES());
  private static final Filter ARP =
      new Filter(
          "arptables",
          "arp_tables",
          List.of("filter"),
          Sys.AF_INET(),
          Sys.ARPT_SO_GET_INFO(),
          Sys.ARPT_SO_GET_ENTRIES());
  private static final Filter BRIDGE =
      new Filter(
          "ebtables",
          "ebtables",
          List.of("filter", "nat", "broute"),
          Sys.AF_INET(),
          Sys.EBT_SO_GET_INFO(),
          Sys.EBT_SO_GET_ENTRIES());

  /// A table that is replaced between the two calls is read again.
  private static final int READS_MAX = 20;

  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;

  /// The size of each table that had no difference at its last reading, by the difference's name.
  private final Map<String, Integer> alike = new HashMap<>();

  /// Each request for a table that the kernel lacks would make it run modprobe.
  private final Set<String> lacking = new HashSet<>();

  /// @param thorough false skips a table that had no difference and has kept its size
  List<Difference> compare(List<PortIdentity.Pair> pairs, boolean thorough) {
    List<Difference> found = new ArrayList<>();
    if (thorough) {
      alike.clear();
    }
    for (Filter filter : List.of(IP, IP6, ARP, BRIDGE)) {
      for (String table : tablesOf(filter)) {
        String name = filter.program + "-legacy/" + table;
        try {
          List<PortRule> rules = read(filter, table, name, pairs);
          for (PortIdentity.Pair pair : pairs) {
            if (!ChainComparison.alike(rules, pair)) {
              alike.remove(name);
              found.add(difference(name, filter, table, pair));
            }
          }
        } catch (LinuxException e) {
          alike.remove(name);
          if (e.errno() == Sys.ENOENT()) {
            lacking.add(name);
          } else if (e.errno() != Sys.ENOPROTOOPT() && e.errno() != Sys.EAFNOSUPPORT()) {
            found.add(Difference.unreadable(name, e));
          }
        }
      }
    }
    return found;
  }

  /// Gives `each` the name and the rules of every table that can be read.
  void readAll(BiConsumer<String, List<PortRule>> each) {
    alike.clear();
    for (Filter filter : List.of(IP, IP6, ARP, BRIDGE)) {
      for (String table : tablesOf(filter)) {
        String name = filter.program + "-legacy/" + table;
        try (Arena arena = Arena.ofConfined();
            Fd socket = open(filter)) {
          List<PortRule> rules = new ArrayList<>();
          readOnce(arena, socket, filter, table, name, rules::add);
          each.accept(name, rules);
        } catch (LinuxException _) {
          // A comparison tells a table that the kernel lacks from one that it refuses.
        }
      }
    }
  }

  private static Difference difference(
      String name, Filter filter, String table, PortIdentity.Pair pair) {
    String uplink = pair.uplink().name();
    String standby = pair.standby().name();
    return new Difference(
        name,
        "table %s of %s-legacy treats %s otherwise than %s"
            .formatted(table, filter.program, standby, uplink),
        "Next to each of its rules for %s or %s, add the same rule for the other"
            .formatted(uplink, standby));
  }

  /// Asking for a table creates it, so it asks only for those that are in use. Only root may list
  /// them, and nobody those of ebtables; then their modules tell, unless they are built in.
  private static List<String> tablesOf(Filter filter) {
    if (!filter.equals(BRIDGE)) {
      try {
        return Files.readAllLines(Path.of("/proc/thread-self/net/" + filter.module + "_names"));
      } catch (NoSuchFileException _) {
        return List.of();
      } catch (IOException _) {
        // The node is not root.
      }
    }
    String prefix = filter.program.substring(0, filter.program.length() - 1) + "_";
    return loaded(filter.module)
        ? filter.tables.stream().filter(table -> loaded(prefix + table)).toList()
        : filter.tables;
  }

  private static boolean loaded(String module) {
    return Files.exists(Path.of("/sys/module", module, "initstate"));
  }

  private List<PortRule> read(
      Filter filter, String table, String name, List<PortIdentity.Pair> pairs) {
    if (lacking.contains(name)) {
      return List.of();
    }
    for (int attempt = 1; ; attempt++) {
      try (Arena arena = Arena.ofConfined();
          Fd socket = open(filter)) {
        TableRules rules = new TableRules(pairs);
        readOnce(arena, socket, filter, table, name, rule -> rules.add(table, rule));
        return rules.chains().getOrDefault(table, List.of());
      } catch (LinuxException e) {
        int replaced = filter.equals(BRIDGE) ? Sys.EINVAL() : Sys.EAGAIN();
        if (e.errno() != replaced || attempt == READS_MAX) {
          throw e;
        }
        alike.remove(name);
      }
    }
  }

  private static Fd open(Filter filter) {
    int type = Sys.SOCK_DGRAM() | Sys.SOCK_CLOEXEC();
    return new Fd(
        Linux.check(
            LinuxSocket.socket(filter.domain, type, 0), "socket", "read " + filter.program));
  }

  private void readOnce(
      Arena arena, Fd socket, Filter filter, String table, String name, Consumer<PortRule> rules) {
    boolean bridge = filter.equals(BRIDGE);
    boolean arp = filter.equals(ARP);
    int infoBytes = arp ? Sys.SIZEOF_arpt_getinfo() : Sys.SIZEOF_ipt_getinfo();
    int sizeAt = arp ? Sys.OFFSETOF_arpt_getinfo_size() : Sys.OFFSETOF_ipt_getinfo_size();
    MemorySegment info = arena.allocate(bridge ? Sys.SIZEOF_ebt_replace() : infoBytes, Long.BYTES);
    info.setString(0, table);
    get(socket, filter, filter.info, info, info.byteSize());
    int size = info.get(INT, bridge ? Sys.OFFSETOF_ebt_replace_entries_size() : sizeAt);
    if (Integer.valueOf(size).equals(alike.put(name, size))) {
      return;
    }
    if (bridge) {
      MemorySegment entries = arena.allocate(size, Long.BYTES);
      info.set(ValueLayout.ADDRESS, Sys.OFFSETOF_ebt_replace_entries(), entries);
      info.set(INT, Sys.OFFSETOF_ebt_replace_num_counters(), 0);
      get(socket, filter, filter.entries, info, info.byteSize() + size);
      LegacyRules.readBridge(entries, rules);
      return;
    }
    MemorySegment answer = arena.allocate((long) Sys.SIZEOF_ipt_get_entries() + size, Long.BYTES);
    answer.setString(0, table);
    answer.set(INT, Sys.OFFSETOF_ipt_get_entries_size(), size);
    get(socket, filter, filter.entries, answer, answer.byteSize());
    int hooks = arp ? Sys.NF_ARP_NUMHOOKS() : Sys.NF_INET_NUMHOOKS();
    LegacyRules.read(
        arp
            ? LegacyRules.Layout.ARP
            : filter.equals(IP) ? LegacyRules.Layout.IP : LegacyRules.Layout.IP6,
        answer.asSlice(Sys.SIZEOF_ipt_get_entries()),
        info.asSlice(Sys.OFFSETOF_ipt_getinfo_hook_entry(), (long) hooks * Integer.BYTES)
            .toArray(INT),
        rules);
  }

  private static void get(Fd socket, Filter filter, int option, MemorySegment value, long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      long length = arena.allocateFrom(INT, (int) bytes).address();
      Linux.check(
          LinuxSocket.getsockopt(socket, filter.level(), option, value.address(), length),
          "getsockopt",
          "read " + filter.program);
    }
  }
}
