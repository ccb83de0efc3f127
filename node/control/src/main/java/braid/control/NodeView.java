package braid.control;

import braid.control.health.Condition;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The state of a node for operators: plain values, copied at one moment.
///
/// These records are the results of the control protocol as well: a component `speedMbps` is the
/// key `speed_mbps` there, an enum constant is its lower-case name with `-`. So a component may be
/// added, but neither renamed nor removed without a new protocol version.
///
/// A MAC address is text (`02:00:00:00:00:01`), speed is in Mbit/s with 0 for unknown. Text that
/// does not apply is empty.
public final class NodeView {
  private NodeView() {}

  /// An enum constant as the protocol, the metrics and the screens write it.
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The whole node.
  ///
  /// @param node          its name
  /// @param version       of the program
  /// @param pid           its process
  /// @param startedAt     when the process became a node
  /// @param config        the configuration file, or `command line`
  /// @param configApplied when it was last applied
  /// @param ready         it can serve guests at all: `/readyz`
  /// @param conditions    what is wrong, worst first; empty when nothing is
  /// @param failures      the conditions that are faults, a line each: `/healthz` returns 503
  /// @param warnings      the conditions that are warnings, a line each
  /// @param directory     the directory of the other nodes
  /// @param guests        the devices that it serves
  /// @param bonds         its bonds
  /// @param peers         other nodes, as the fabric sees them
  /// @param ports         everything that moves frames
  /// @param certificates  its own certificate and the CA's; empty without a fabric
  /// @param bridges       those that it protects
  /// @param unsaved       changes by commands that the next reload undoes, a line each
  /// @param frontEnd      its devices if it runs in a guest, otherwise [FrontEnd#NONE]
  /// @param notes         facts and advice that do not change the node's health, a line each
  public record Status(
      String node,
      String version,
      long pid,
      Instant startedAt,
      String config,
      Instant configApplied,
      boolean ready,
      List<Condition> conditions,
      List<String> failures,
      List<String> warnings,
      Directory directory,
      List<Guest> guests,
      List<Bond> bonds,
      List<Peer> peers,
      List<Port> ports,
      List<CertificateFile> certificates,
      List<Bridge> bridges,
      List<String> unsaved,
      FrontEnd frontEnd,
      List<String> notes) {
    /// Copies the lists.
    public Status {
      conditions = List.copyOf(conditions);
      failures = List.copyOf(failures);
      warnings = List.copyOf(warnings);
      guests = List.copyOf(guests);
      bonds = List.copyOf(bonds);
      peers = List.copyOf(peers);
      ports = List.copyOf(ports);
      certificates = List.copyOf(certificates);
      bridges = List.copyOf(bridges);
      unsaved = List.copyOf(unsaved);
      notes = List.copyOf(notes);
    }
  }

  /// The front-end of a node that runs in a guest.
  ///
  /// @param interfaceName the interface that it presents; empty when the node has no front-end
  /// @param bond          the bond of its devices
  /// @param mac           the interface's address
  /// @param mtu           the interface's MTU, bytes
  /// @param devices       the guest's NICs that it uses
  /// @param nics          the cluster's NICs behind them; empty when no node lists them
  /// @param path          what carries a transparent guest's traffic, `front-end` or `kernel`;
  ///     empty in the other mode
  /// @param pathReason    why that is `kernel`, with the remedy; otherwise empty
  public record FrontEnd(
      String interfaceName,
      String bond,
      String mac,
      int mtu,
      List<Device> devices,
      List<ClusterNic> nics,
      String path,
      String pathReason) {
    /// That of a node on a host.
    public static final FrontEnd NONE = new FrontEnd("", "", "", 0, List.of(), List.of());

    /// One that is not transparent.
    public FrontEnd(
        String interfaceName,
        String bond,
        String mac,
        int mtu,
        List<Device> devices,
        List<ClusterNic> nics) {
      this(interfaceName, bond, mac, mtu, devices, nics, "", "");
    }

    /// Copies the lists.
    public FrontEnd {
      devices = List.copyOf(devices);
      nics = List.copyOf(nics);
    }
  }

  /// A NIC of a guest that its front-end uses.
  ///
  /// @param name    in the bond: `n0`, or `NODE/NIC` in the per-NIC layout
  /// @param address its PCI address, or else its interface
  /// @param mac     its own address
  /// @param driver  `vfio` for Braid's, or `kernel`
  /// @param state   `active`, `standby` or `down`
  /// @param node    the node that serves it; empty when that sends no list
  /// @param note    why Braid's driver cannot have it, with the remedy; otherwise empty
  public record Device(
      String name,
      String address,
      String mac,
      String driver,
      String state,
      String node,
      String note) {}

  /// A NIC of the cluster, as a guest uses it.
  ///
  /// @param name      `NODE/NIC`
  /// @param state     `active`, `standby` or `down`
  /// @param speedMbps its line rate, 0 when unknown
  /// @param mtu       bytes of payload, 0 when unknown
  /// @param reason    why it is down, is used last or has no device; otherwise empty
  public record ClusterNic(String name, String state, long speedMbps, int mtu, String reason) {}

  /// How a protected bridge forwards.
  public enum BridgeState {
    /// Through its uplink, and no other NIC can take over.
    UNPROTECTED,
    /// Through its uplink, and another NIC stands by.
    PROTECTED,
    /// Through another NIC.
    FAILED_OVER
  }

  /// A protected bridge. Its members are those of the bond with its name.
  ///
  /// @param uplink    its interface to the LAN; empty while the bridge cannot be protected
  /// @param standby   the interface of its standby port, and the port that counts its frames
  /// @param via       the uplink, or the member in use instead
  /// @param failovers how often it has left its uplink
  /// @param accepted  the differences between uplink and standby port that its key `accept` allows
  public record Bridge(
      String name,
      BridgeState state,
      String uplink,
      String standby,
      String via,
      long failovers,
      List<String> accepted) {}

  /// A file with certificates.
  ///
  /// @param file    where it is
  /// @param expires when the first of them does
  public record CertificateFile(String file, Instant expires) {}

  /// A guest's device.
  ///
  /// @param name     the node's name for it
  /// @param socket   vhost-user socket
  /// @param attached a front-end is connected and its driver is ready
  /// @param mac      of the device
  /// @param mtu      of the device, bytes
  /// @param uplink   the bond or NIC it is joined to
  /// @param refusal  why it is kept off the network, empty when it is not
  /// @param queues   pairs of queues
  /// @param mode     `server`: the node makes the socket; `client`: the front-end does
  /// @param tap      the kernel interface that it is, in place of a socket
  /// @param view     it may list the NICs of its bond
  /// @param nic      the one NIC that this device of a `per-nic` guest uses, as `NODE/NIC`; else
  ///     empty
  /// @param offloaded    the kernel forwards its unicast to the LAN, from it, or both
  /// @param notOffloaded why a direction passes the node; empty when none does, or the node has no
  ///     offload
  /// @param fixedMemory  it is declared to have neither a balloon nor virtio-mem
  /// @param connected    a VMM is connected, whether or not the driver is ready
  /// @param sendsThrough the NIC through which a `per-nic` guest sends by this device now, as
  ///     `NODE/NIC`; else empty
  public record Guest(
      String name,
      String socket,
      boolean attached,
      String mac,
      int mtu,
      String uplink,
      String refusal,
      int queues,
      String mode,
      String tap,
      boolean view,
      String nic,
      boolean offloaded,
      String notOffloaded,
      boolean fixedMemory,
      boolean connected,
      String sendsThrough) {}

  /// A bond.
  ///
  /// @param name      of the bond
  /// @param mode      `active-backup`, `flowlet`, ...
  /// @param up        some member is usable
  /// @param speedMbps sum of the usable members' speeds
  /// @param active    the member in use, or the first one in mode balance-alb; empty when none is
  ///                  or several are
  /// @param options   the other options, as in the configuration
  /// @param members   its members in the order of their rank
  /// @param singleFailures each of these alone would leave it without a usable member
  /// @param redundant it is known to outlast the failure of any one link of this host, and of any
  ///                  one other node
  /// @param paths     to its members on other nodes; each member's best first
  public record Bond(
      String name,
      String mode,
      boolean up,
      long speedMbps,
      String active,
      Map<String, String> options,
      List<Member> members,
      List<SingleFailure> singleFailures,
      boolean redundant,
      List<Path> paths) {
    /// Copies map and lists.
    public Bond {
      options = new LinkedHashMap<>(options);
      members = List.copyOf(members);
      singleFailures = List.copyOf(singleFailures);
      paths = List.copyOf(paths);
    }
  }

  /// Something that all usable members of a bond need.
  ///
  /// @param kind `link`: an interface of this host; `node`: another node
  /// @param name of that interface or node
  /// @param text why, such as `all paths to beta and gamma use eth0`
  public record SingleFailure(String kind, String name, String text) {}

  /// A path to a member on another node.
  ///
  /// @param member  the member's name
  /// @param address of the far end
  /// @param link    the physical interface by which it leaves this host; empty when unknown
  /// @param use     `active`, `standby`, `unused`, `failed`
  /// @param reason  why it has failed
  public record Path(String member, String address, String link, String use, String reason) {}

  /// A member of a bond.
  ///
  /// @param name         its port's name
  /// @param node         the node whose NIC it is
  /// @param state        `down`, `probing`, `holding`, `up`
  /// @param active       frames are sent through it
  /// @param draining     traffic was moved off it
  /// @param up           carrier
  /// @param speedMbps    of its line
  /// @param priority     higher is preferred
  /// @param distance     0: a NIC of this node; 1: of another
  /// @param failures     how often it stopped being usable
  /// @param missed       continuity messages that never came
  /// @param silenceMicros since the last continuity message, µs; 0 when none was heard
  /// @param note         what beacons have found, or cannot find, about its LAN; empty for nothing
  /// @param rule         the rule of the failover plan that ranks it
  /// @param lossPercent  the share of probes that are lost through its NIC
  /// @param pooling      why a pooling bond uses it or not; empty in other modes
  public record Member(
      String name,
      String node,
      String state,
      boolean active,
      boolean draining,
      boolean up,
      long speedMbps,
      int priority,
      int distance,
      long failures,
      long missed,
      long silenceMicros,
      String note,
      String rule,
      int lossPercent,
      String pooling) {}

  /// The state of the connection to another node.
  public enum PeerState {
    /// Connecting for the first time.
    CONNECTING,
    /// Frames flow.
    CONNECTED,
    /// Was connected, and tries again and again.
    LOST,
    /// One side refused the other: certificate, name, version.
    REFUSED,
    /// Its node has said goodbye, and has not come back yet.
    STOPPED
  }

  /// Another node.
  ///
  /// @param node     its name
  /// @param address  that we connect to, or that it connected from
  /// @param state    of the connection
  /// @param reason   why it is not connected
  /// @param since    of that state
  /// @param counters how often each event happened, such as `connected`, `lost`, `refused`
  public record Peer(
      String node,
      String address,
      PeerState state,
      String reason,
      Instant since,
      Map<String, Long> counters) {
    /// Copies the map.
    public Peer {
      counters = new LinkedHashMap<>(counters);
    }
  }

  /// The directory of NICs, as this node sees it.
  ///
  /// @param kind    `none`, `file`, `jgroups`
  /// @param stale   its data may be out of date
  /// @param reason  why it is stale
  /// @param version of the map
  /// @param nodes   the nodes it sees alive
  /// @param voters  the nodes whose majority decides; empty unless the kind is `jgroups`
  /// @param stopped the nodes that have said goodbye, and have not come back yet
  public record Directory(
      String kind,
      boolean stale,
      String reason,
      long version,
      List<String> nodes,
      List<String> voters,
      List<String> stopped) {
    /// Copies the lists.
    public Directory {
      nodes = List.copyOf(nodes);
      voters = List.copyOf(voters);
      stopped = List.copyOf(stopped);
    }
  }

  /// The NICs of all nodes.
  ///
  /// @param version grows with each change
  /// @param stale   may be out of date
  /// @param reason  why it is stale
  /// @param since   when it was last up to date
  /// @param nics    in any order; kept by node and name
  public record NicMap(long version, boolean stale, String reason, Instant since, List<Nic> nics) {
    /// Copies and sorts the list.
    public NicMap {
      nics =
          nics.stream().sorted(Comparator.comparing(Nic::node).thenComparing(Nic::name)).toList();
    }
  }

  /// A NIC of some node.
  ///
  /// @param node     its node
  /// @param name     its name there
  /// @param kind     `tap`, `packet`, `macvtap`, `xdp`
  /// @param mac      its own address
  /// @param up       carrier
  /// @param speedMbps of its line
  /// @param mtu      bytes
  /// @param offloads its hardware offloads: `csum`, `tso4`, ...
  /// @param load     how busy its line is, percent
  /// @param address  where its node's fabric listens
  /// @param lan      its `network`, or else the segment that beacons have found; empty for neither
  public record Nic(
      String node,
      String name,
      String kind,
      String mac,
      boolean up,
      long speedMbps,
      int mtu,
      List<String> offloads,
      int load,
      String address,
      String lan) {
    /// Copies the list.
    public Nic {
      offloads = List.copyOf(offloads);
    }
  }

  /// What a port is for.
  public enum PortKind {
    /// A guest's device, or a bridge's standby port.
    GUEST,
    /// A NIC of this node.
    NIC,
    /// A NIC of another node.
    REMOTE,
    /// The session through which another node uses one of our NICs.
    SESSION,
    /// A bond.
    BOND,
    /// A port of a switch.
    SWITCH
  }

  /// A port.
  ///
  /// @param name      unique in the node
  /// @param kind      what it is for
  /// @param up        carrier
  /// @param speedMbps of its line
  /// @param counters  frames, bytes, and drops by reason, as the port names them
  public record Port(
      String name, PortKind kind, boolean up, long speedMbps, Map<String, Long> counters) {
    /// Routine drops: copies that a switch floods to members not in use, frames that come back to
    /// their sender, and frames for a port without carrier, which is reported by itself.
    static final Set<String> ROUTINE =
        Set.of(
            "inactive",
            "own",
            "same_end",
            "not_flooded",
            "fabric_loop",
            "borrowing",
            "reserved_group",
            "link_down",
            "interface_down",
            "queue_disabled",
            "detached");

    /// Copies the map.
    public Port {
      counters = new LinkedHashMap<>(counters);
    }

    /// The counter is of drops that an operator should look at.
    ///
    /// @param counter a name such as `tx_drop_full`
    public static boolean loss(String counter) {
      return (counter.startsWith("rx_drop_") || counter.startsWith("tx_drop_"))
          && !ROUTINE.contains(counter.substring(8));
    }
  }

  /// A NIC to plug in.
  ///
  /// @param name     unique in the node
  /// @param settings keys and values as below `nics:` in the configuration
  public record NicSpec(String name, Map<String, String> settings) {
    /// Copies the map.
    public NicSpec {
      settings = new LinkedHashMap<>(settings);
    }
  }
}
