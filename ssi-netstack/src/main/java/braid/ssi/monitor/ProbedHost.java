package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// One target as it is reached through one NIC: in which VLAN, and from which sender address.
///
/// The VLAN is the one in which the target last answered, or, while it is silent, was last heard
/// sending ARP or a neighbour advertisement. A silent target is also looked for with every second
/// probe: without a tag, and in the VLANs in which the NIC received unicast.
///
/// No I/O; time is an argument, in nanoseconds.
final class ProbedHost {
  private static final int UNKNOWN = -1;

  private final TargetProbe.Question question;
  private final TargetEvidence evidence;
  private final @Nullable ArpSender sender;
  private int vlan = UNKNOWN;
  private int searched;
  private boolean searchesNext;

  /// @param slowest the longest time between two probes
  ProbedHost(TargetProbe.Question question, TargetEvidence evidence, long slowest) {
    this.question = question;
    this.evidence = evidence;
    this.sender = question instanceof ArpProbe arp ? new ArpSender(arp, evidence, slowest) : null;
  }

  /// It is lost, or has not been probed yet.
  void silent(long now) {
    searchesNext = false;
    if (sender != null) {
      sender.silent(now);
    }
  }

  /// Reads a frame from the LAN.
  ///
  /// @param hearing it is the target that answers at present
  /// @return whether the frame answers a probe from `probeMac`
  boolean answers(Frame frame, int type, long probeMac, boolean hearing, long now) {
    boolean answer = question.answers(frame, type, probeMac);
    if (answer || (!hearing && question.fromHost(frame))) {
      vlan = ProbeVlan.vlan(frame);
      searchesNext = false;
    }
    if (answer) {
      evidence.vlan = vlan;
    }
    // The same address in another VLAN is another host.
    if (sender != null && (vlan == UNKNOWN || vlan == ProbeVlan.vlan(frame))) {
      sender.heard(frame, answer, now);
    }
    return answer;
  }

  /// The target's MAC in an answer.
  long mac(Frame answer) {
    return question.host(answer);
  }

  /// Writes a probe.
  ///
  /// @param to      the target's MAC, 0 to broadcast
  /// @param hearing any target of the bond answers through the NIC
  /// @param vlans   where to look for it otherwise
  /// @param limited for [ArpLimiter] to count
  void write(
      Frame frame,
      long probeMac,
      long to,
      boolean hearing,
      BitSet vlans,
      boolean limited,
      long now) {
    int known = vlan == UNKNOWN ? evidence.vlan : vlan;
    int chosen = !hearing && searchesNext ? search(vlans) : known;
    searchesNext = !hearing && !searchesNext;
    question.write(frame, probeMac, to);
    if (sender != null) {
      if (chosen != known || !sender.zero(hearing, now)) {
        ArpProbe.linkLocalSender(frame, probeMac);
      }
      if (limited) {
        ArpProbe.markLimited(frame);
      }
    }
    ProbeVlan.insert(frame, chosen);
  }

  private int search(BitSet vlans) {
    vlans.set(evidence.vlan);
    int next = vlans.nextSetBit(searched + 1);
    searched = next < 0 || next == Ethernet.VLAN_MASK ? ProbeVlan.NONE : next;
    return searched;
  }
}
