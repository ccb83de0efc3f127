package braid.guest.ssi;

import braid.guest.VirtioNetPort;
import braid.guest.member.Device;
import braid.port.Counter;
import braid.port.FramePool;
import braid.port.Port;
import braid.ssi.view.NicList;
import braid.ssi.view.RefusalCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out why a program's frames stop while its worker runs. Each problem has a counter of the
/// stack's port, and one log line when it begins.
///
/// **Thread**: [#look] on the worker; [#report] after it, on the thread that has waited for it.
final class StackProblems {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// A state is a problem when it has lasted so long.
  private static final long LASTING_NANOS = 2_000_000_000L;

  /// Drops are a problem for so long after the last one.
  private static final long DROPS_SHOWN_NANOS = 10_000_000_000L;

  /// With so many of a device's 256 buffers held, the next large frame does not fit.
  private static final int HELD_MAX = 240;

  /// These grow in healthy operation: the LAN floods copies, and a failed device had probes.
  private static final Set<String> USUAL =
      Set.of(
          "rx_drop_inactive", "rx_drop_own", "tx_drop_device_orphaned", "tx_drop_device_link_down");

  private static final Map<String, String> DROPS =
      Map.ofEntries(
          Map.entry(ProgramPort.DROP_SHORT, "they have no Ethernet header. Set their headLength"),
          Map.entry(ProgramPort.DROP_LONG, "they exceed the devices' MTU. See mtu()"),
          Map.entry(ProgramPort.DROP_UNREAD, "no pump calls receive. Call it in every turn"),
          Map.entry("rx_drop_ip_conflict", "another station uses an IP address of the host"),
          Map.entry(
              "rx_drop_ip_fragment", "the IP host joins no fragments. Send shorter datagrams"),
          Map.entry("rx_drop_ip_invalid", "their headers or checksums are wrong"),
          Map.entry("rx_drop_ip_socket_full", "a channel does not read, and its SO_RCVBUF is full"),
          Map.entry("tx_drop_ip_no_room", "the port or the pool is exhausted"),
          Map.entry("tx_drop_ip_no_route", "the IP host has no gateway. Add one to its IpConfig"),
          Map.entry("tx_drop_ip_too_long", "they exceed the MTU of the stack or of their path"),
          Map.entry("tx_drop_ip_unresolved", "their next hop does not tell its MAC address"),
          Map.entry("tx_drop_no_member", "no device has a link. Wait for it with awaitLink"),
          Map.entry("tx_drop_member_full", "the device has no room. Ask room() before send"),
          Map.entry(
              "tx_drop_device_header",
              "their virtio header is wrong, or exceeds offloads(). Call plainHeader"),
          Map.entry(
              counterOf(RefusalCause.ADDRESS),
              "the node refuses their source address. Add it to the guest's 'allow' on the host"),
          Map.entry(
              counterOf(RefusalCause.VLAN),
              "the node refuses their VLAN tag. See the guest's 'vlan' on the host"),
          Map.entry(counterOf(RefusalCause.GROUP), "the node does not forward their group address"),
          Map.entry(counterOf(RefusalCause.HEADER), "the node refuses their virtio header"));

  /// A state that has held since some time, in which a number that shows progress has not changed.
  private record Stall(String counter, String text, long progress, long since) {}

  private final ProgramPort port;
  private final Map<Port, Map<String, Long>> deviceTotals = new HashMap<>();
  private final Map<String, Long> totals = new HashMap<>();
  private final Map<String, Long> droppedAt = new HashMap<>();
  private Map<String, Stall> stalls = Map.of();
  private Map<String, String> shown = Map.of();
  private long now;

  StackProblems(ProgramPort port) {
    this.port = port;
  }

  private static String counterOf(RefusalCause why) {
    return switch (why) {
      case ADDRESS -> "tx_drop_node_address";
      case VLAN -> "tx_drop_node_vlan";
      case GROUP -> "tx_drop_node_group";
      case HEADER -> "tx_drop_node_header";
    };
  }

  /// Reads the state, and adds the drops of the devices and their nodes to the port's counters.
  ///
  /// @param nanos on the worker's clock
  void look(List<Device> devices, FramePool pool, @Nullable StackTap tap, long nanos) {
    now = nanos;
    Map<String, Stall> found = new HashMap<>();
    List<Port> present = devices.stream().map(Device::port).toList();
    deviceTotals
        .keySet()
        .removeIf(it -> !present.contains(it) && (tap == null || !it.equals(tap.port())));
    if (tap != null) {
      if (tap.port().gone()) {
        note(found, "", "tap_deleted", "the TAP was deleted. Open the stack again", 0);
      }
      countDrops(tap.port(), "_drop_tap_");
    } else if (pool.available() == 0) {
      String text = "the pool is empty. Send or release each frame that you take";
      note(found, "", "pool_empty", text, port.counters().txFrames.get());
    }
    String noRoom = "the pump takes no frames: it calls receive only with a max of 0";
    note(found, "", "receive_without_room", noRoom, port.reads());
    for (Device device : devices) {
      VirtioNetPort driver = StackDevices.driver(device).port();
      String about = "device " + device.key() + ": ";
      if (driver.heldBuffers() >= HELD_MAX) {
        String text = "the program holds its buffers. Send or release each frame that you receive";
        note(found, about, "receive_buffers_held", text, driver.counters().rxFrames.get());
      }
      if (!driver.problem().isEmpty()) {
        note(found, about, "device_failed", driver.problem(), 0);
      }
      countDrops(device);
    }
    stalls = found;
  }

  private void note(
      Map<String, Stall> found, String about, String counter, String text, long progress) {
    Stall before = stalls.get(about + counter);
    long since = before != null && before.progress == progress ? before.since : now;
    found.put(about + counter, new Stall(counter, about + text, progress, since));
  }

  private void countDrops(Port of, String infix) {
    for (Counter counter : of.counters().all()) {
      if (counter.name().contains("_drop_")) {
        add(of, counter.name().replace("_drop_", infix), counter.get());
      }
    }
  }

  private void countDrops(Device device) {
    countDrops(device.port(), "_drop_device_");
    NicList list = device.list();
    if (list != null) {
      for (RefusalCause why : RefusalCause.values()) {
        add(device.port(), counterOf(why), list.guest().refused().getOrDefault(why, 0L));
      }
    }
  }

  /// @param total begins again at 0 with each session of a node
  private void add(Port device, String counter, long total) {
    Long before = deviceTotals.computeIfAbsent(device, _ -> new HashMap<>()).put(counter, total);
    port.counters().shared(counter).add(before == null || total < before ? total : total - before);
  }

  /// Returns the problems at the last [#look], and logs the new ones.
  List<String> report() {
    Map<String, String> present = new TreeMap<>();
    stalls.forEach((key, stall) -> {
      if (now - stall.since >= LASTING_NANOS) {
        present.put(key, stall.text);
        port.counters().shared(stall.counter).add(shown.containsKey(key) ? 0 : 1);
      }
    });
    for (Counter counter : port.counters().all()) {
      String name = counter.name();
      long total = counter.get();
      if (name.contains("_drop_")
          && !USUAL.contains(name)
          && total > totals.getOrDefault(name, 0L)) {
        totals.put(name, total);
        droppedAt.put(name, now);
      }
    }
    droppedAt.values().removeIf(at -> now - at >= DROPS_SHOWN_NANOS);
    for (String name : droppedAt.keySet()) {
      String why = DROPS.containsKey(name) ? ": " + DROPS.get(name) : "";
      present.put(name, "frames are dropped (" + name + ")" + why);
    }
    present.forEach((key, text) -> {
      if (!shown.containsKey(key)) {
        LOG.warn("{}", text);
      }
    });
    shown = present;
    return List.copyOf(present.values());
  }
}
