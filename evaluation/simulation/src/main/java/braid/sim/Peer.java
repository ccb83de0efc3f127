package braid.sim;

import braid.port.Ethernet;
import java.util.List;
import java.util.random.RandomGenerator;

/// A host out in the network: sends numbered frames to every guest, at the MAC that it has learned
/// by ARP; answers ARP.
final class Peer implements SimLan.Plug {
  static final long MAC = 0x0200_00ff_ff01L;

  private static final long MS = 1_000_000;

  private final EventQueue time;
  private final RandomGenerator random;
  private final SimLan lan;
  private final List<Vm> guests;
  private final int[] sent;
  private final long[] learned;
  private final int port;
  private final int vlan;

  /// @param vlan of the guests, 0 for none
  Peer(EventQueue time, RandomGenerator random, SimLan lan, List<Vm> guests, int vlan) {
    this.vlan = vlan;
    this.time = time;
    this.random = random;
    this.lan = lan;
    this.guests = guests;
    this.sent = new int[guests.size()];
    this.learned = guests.stream().mapToLong(Vm::mac).toArray();
    this.port = lan.plug(this);
    time.after(50 * MS, this::beat);
  }

  private void beat() {
    for (int i = 0; i < sent.length; i++) {
      int flow = random.nextInt(Plan.FLOWS);
      int stream = Plan.STREAM_IN + i;
      byte[] frame = Frames.numbered(learned[i], MAC, stream, flow, sent[i]++, 64);
      lan.send(vlan == 0 ? frame : Frames.tagged(frame, vlan), port);
    }
    time.after(MS + random.nextLong(2 * MS), this::beat);
  }

  /// How many frames went to a guest so far.
  int sent(int guest) {
    return sent[guest];
  }

  @Override
  public void arrives(byte[] frame) {
    boolean tagged = Frames.type(frame) == Ethernet.TYPE_VLAN;
    byte[] plain = tagged ? Frames.untagged(frame) : frame;
    if (Frames.type(plain) != Ethernet.TYPE_ARP) {
      return;
    }
    long asker = Frames.mac(plain, 22);
    int askerIp = Frames.int32(plain, 28);
    for (int i = 0; i < learned.length; i++) {
      learned[i] = askerIp == Frames.ip(guests.get(i).mac()) ? asker : learned[i];
    }
    if (plain[21] == 1 && Frames.int32(plain, 38) == Frames.ip(MAC)) {
      byte[] answer = Frames.arp(asker, 2, MAC, Frames.ip(MAC), asker, askerIp);
      lan.send(tagged ? Frames.tagged(answer, vlan) : answer, port);
    }
  }
}
