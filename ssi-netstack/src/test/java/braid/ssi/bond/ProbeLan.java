package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.monitor.ArpLimiter;
import braid.ssi.monitor.Monitor;
import braid.ssi.monitor.TargetWatch;
import braid.ssi.wire.LocalAddresses;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Two NICs on a LAN with hosts that answer probes, in virtual time. Each bond has both NICs as
/// members and shares nothing else with other bonds, as if it were on a node of its own. A bond has
/// a turn only when a frame waits or its deadline has come.
final class ProbeLan implements BondListener {
  static final long MS = 1_000_000;
  static final long SECOND = 1000 * MS;
  private static final long GUEST = 0x0200_0001_0000L;

  final SimClock clock = new SimClock(1000 * SECOND);
  final List<Bond> bonds = new ArrayList<>();
  final List<Nic> nics = new ArrayList<>();
  final List<ActiveChange> changes = new ArrayList<>();
  private final Pools pools;
  private final List<Host> hosts = new ArrayList<>();
  private final Frame[] batch = new Frame[64];
  private boolean framesWait = true;

  /// A host on the LAN.
  static final class Host {
    final int ip;
    long mac;
    int vlan;
    long delay;
    boolean up = true;

    /// It ignores senders outside its subnet.
    boolean strict;

    /// Requests for its address from 0.0.0.0, and those of them that came while it was down.
    int fromZero;

    int conflicts;

    Host(int ip) {
      this.ip = ip;
      this.mac = 0x0200_0002_0000L + (ip & 0xff);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Delayed(long at, byte[] bytes) {}

  final class Nic {
    final PipePort device = new PipePort("nic", "wire", 256);
    final Port port;
    final Map<Long, PipePort> users = new HashMap<>();
    final List<Long> probeTimes = new ArrayList<>();
    private final ArrayDeque<Delayed> answers = new ArrayDeque<>();
    boolean sends = true;
    boolean receives = true;

    Nic(boolean limiter) {
      port = limiter ? new ArpLimiter(device, pools.control, clock) : device;
    }

    void silent(boolean on) {
      sends = !on;
      receives = !on;
    }

    /// The most probes that the wire had in any second.
    int peak() {
      int most = 0;
      for (int first = 0, last = 0; last < probeTimes.size(); last++) {
        while (probeTimes.get(last) - probeTimes.get(first) > SECOND) {
          first++;
        }
        most = Math.max(most, last - first + 1);
      }
      return most;
    }

    void arrives(byte[] bytes) {
      if (receives) {
        device.far().send(new Frame[] {pools.frame(bytes)}, 1);
      }
    }

    private void pump() {
      for (PipePort user : users.values().stream().distinct().toList()) {
        port.send(batch, user.far().receive(batch, batch.length));
      }
      for (byte[] bytes : take(device.far())) {
        wire(bytes);
      }
      while (!answers.isEmpty() && answers.peek().at() <= clock.nanos()) {
        arrives(answers.remove().bytes());
      }
      for (byte[] bytes : take(port)) {
        long to = Packets.mac(bytes, 0);
        users.entrySet().stream()
            .filter(user -> user.getKey() == to || to == Ethernet.BROADCAST)
            .map(Map.Entry::getValue)
            .distinct()
            .forEach(user -> user.far().send(new Frame[] {pools.frame(bytes)}, 1));
        framesWait = true;
      }
    }

    private void wire(byte[] sent) {
      boolean tagged = Packets.type(sent) == Ethernet.TYPE_VLAN;
      int vlan = tagged ? ByteBuffer.wrap(sent).getShort(14) : 0;
      byte[] bytes = tagged ? untagged(sent) : sent;
      probeTimes.add(clock.nanos());
      for (Host host : hosts) {
        long to = Packets.mac(bytes, 0);
        if (sends && host.vlan == vlan && (to == host.mac || Ethernet.group(to))) {
          asked(host, bytes);
        }
      }
    }

    private void asked(Host host, byte[] probe) {
      long asker = Packets.mac(probe, 6);
      if (Packets.type(probe) == Ethernet.TYPE_IPV6) {
        if (host.up && Packets.int32(probe, 74) == host.ip) {
          answer(host, Packets.advertisement(asker, host.mac, probe));
        }
      } else if (Packets.int32(probe, 38) == host.ip) {
        int sender = Packets.int32(probe, 28);
        host.fromZero += sender == 0 ? 1 : 0;
        host.conflicts += sender == 0 && !host.up ? 1 : 0;
        if (host.up && (sender == 0 || !host.strict)) {
          answer(host, Packets.arp(asker, 2, host.mac, host.ip, asker, sender));
        }
      }
    }

    private void answer(Host host, byte[] bytes) {
      answers.add(new Delayed(clock.nanos() + host.delay, tagged(bytes, host.vlan)));
    }
  }

  /// @param limiter the NICs are a node's; otherwise the bonds have them to themselves
  ProbeLan(Pools pools, boolean limiter) {
    this.pools = pools;
    nics.add(new Nic(limiter));
    nics.add(new Nic(limiter));
  }

  Host host(int ip) {
    hosts.add(new Host(ip));
    return hosts.getLast();
  }

  Bond bond(Monitor target) {
    long guest = GUEST + bonds.size();
    BondConfig config =
        BondConfig.DEFAULT.withMonitors(target).withPrimary("m0").withAnnouncements(0, 100 * MS);
    Bond bond =
        new Bond(
            "b", LocalAddresses.of(guest), config, pools.control, clock, this, new TargetWatch());
    for (int i = 0; i < nics.size(); i++) {
      long mac = 0x0200_0003_0000L + 2L * bonds.size() + i;
      PipePort member = new PipePort("m" + i, "end", 256);
      nics.get(i).users.put(mac, member);
      nics.get(i).users.put(guest, member);
      bond.add(member, new MemberConfig("m" + i, mac, 0, 0));
    }
    bonds.add(bond);
    return bond;
  }

  /// The host broadcasts an ARP request for its own address from `sender`.
  void broadcasts(Host host, int sender) {
    byte[] bytes = Packets.arp(Ethernet.BROADCAST, 1, host.mac, sender, 0, host.ip);
    nics.forEach(nic -> nic.arrives(tagged(bytes, host.vlan)));
  }

  /// Runs without traffic.
  void run(long nanos) {
    run(nanos, 0, 0);
  }

  /// Runs while each bond's guest is sent a frame in `vlan` each `gap`; none if that is 0.
  void run(long nanos, long gap, int vlan) {
    for (long end = clock.nanos() + nanos; clock.nanos() < end; clock.advance(MS)) {
      for (int i = 0; gap > 0 && clock.nanos() % gap == 0 && i < bonds.size(); i++) {
        Nic active = nics.get(bonds.get(i).activeMember().equals("m1") ? 1 : 0);
        active.arrives(tagged(Packets.numbered(GUEST + i, Lab.PEER, 0), vlan));
      }
      boolean all = framesWait;
      framesWait = false;
      for (Bond bond : bonds) {
        if (all || bond.deadline() <= clock.nanos()) {
          // As a worker does: until a turn brings nothing.
          take(bond);
          take(bond);
        }
      }
      nics.forEach(Nic::pump);
    }
  }

  private List<byte[]> take(Port port) {
    List<byte[]> frames = new ArrayList<>();
    for (int n = port.receive(batch, 64); n > 0; n = port.receive(batch, 64)) {
      for (int i = 0; i < n; i++) {
        frames.add(batch[i].toBytes());
        batch[i].release();
      }
    }
    return frames;
  }

  private static byte[] tagged(byte[] bytes, int vlan) {
    if (vlan == 0) {
      return bytes;
    }
    ByteBuffer out = ByteBuffer.allocate(bytes.length + 4).put(bytes, 0, 12);
    return out.putInt(0x8100_0000 | vlan).put(bytes, 12, bytes.length - 12).array();
  }

  private static byte[] untagged(byte[] bytes) {
    byte[] out = Arrays.copyOf(bytes, bytes.length - 4);
    System.arraycopy(bytes, 16, out, 12, bytes.length - 16);
    return out;
  }

  void close() {
    bonds.forEach(Bond::close);
    for (Nic nic : nics) {
      nic.users.values().forEach(PipePort::drain);
      nic.device.drain();
    }
  }

  @Override
  public void activeChanged(ActiveChange change) {
    changes.add(change);
  }
}
