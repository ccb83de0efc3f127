package braid.daemon.diagnosis;

import static braid.control.TraceResult.Outcome.DELIVERED;
import static braid.control.TraceResult.Outcome.DROPPED;
import static braid.control.TraceResult.Outcome.SENT;

import braid.control.RefusedException;
import braid.control.TraceRequest;
import braid.control.TraceResult;
import braid.control.TraceResult.Place;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.bond.UplinkMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.datapath.OwnerGuard;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.Nics;
import braid.daemon.wiring.Wiring;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.bond.BondTrace;
import braid.ssi.bond.MemberStatus;
import braid.ssi.bond.SendingRule;
import braid.ssi.vswitch.ForwardingRule;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchTrace;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows one frame through the running wiring without sending it: asks each switch and each bond
/// on its way ([Switch#ask], [braid.ssi.bond.Bond#ask]), and these answer by the methods that decide for
/// real frames. [TraceWords] has the sentences.
///
/// **Thread**: the worker's, so that the whole way is of one moment. An object follows one frame.
public final class FrameTrace {
  /// The first port of the range from which hosts take those of their own (RFC 6335).
  private static final int SOURCE_PORT = 49_152;

  /// A station that no switch knows.
  private static final long SOMEBODY = 0x02ff_ffff_fffeL;

  private static final Set<SendingRule> BY_FLOW =
      EnumSet.of(
          SendingRule.HASH,
          SendingRule.FLOW_BEGINS,
          SendingRule.FLOW_MOVES,
          SendingRule.FLOW_POOLED,
          SendingRule.FLOW_STAYS);

  private final Wiring wiring;
  private final Cluster cluster;
  private final List<String> assumed = new ArrayList<>();
  private final List<TraceResult.Step> steps = new ArrayList<>();
  private final List<String> ends = new ArrayList<>();
  private TraceResult.Outcome outcome = DROPPED;
  private String drop = "";
  private String about = "";

  private FrameTrace(Wiring wiring, Cluster cluster) {
    this.wiring = wiring;
    this.cluster = cluster;
  }

  /// The way of a frame; any thread.
  ///
  /// @throws RefusedException when there is no such guest
  public static TraceResult follow(
      NodeThreads threads, Wiring wiring, Cluster cluster, TraceRequest question) {
    return threads.call(() -> {
      FrameTrace trace = new FrameTrace(wiring, cluster);
      BridgeUnit bridge = wiring.protection().get(question.guest());
      if (bridge != null) {
        trace.fromBridge(question, bridge);
      } else if (question.guest().isEmpty()) {
        trace.fromLan(question);
      } else {
        trace.fromGuest(question);
      }
      return new TraceResult(
          trace.about,
          trace.assumed,
          trace.steps,
          trace.outcome,
          trace.ends,
          TraceWords.result(trace.outcome, trace.ends, trace.drop));
    });
  }

  private void step(Place place, String name, String rule, String text) {
    steps.add(new TraceResult.Step(place, name, rule, text, List.of()));
  }

  private void dropped(Place place, String name, String rule, String text) {
    step(place, name, rule, text);
    drop = text;
  }

  private void end(String where, TraceResult.Outcome how) {
    if (!ends.contains(where)) {
      ends.add(where);
    }
    outcome = outcome == SENT ? SENT : how;
  }

  // The frame

  private GuestUnit guest(String name) {
    List<String> known = wiring.guests().stream().map(one -> one.spec().name()).sorted().toList();
    return wiring.guests().stream()
        .filter(one -> one.spec().name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new RefusedException(
                RefusedException.Kind.INVALID,
                "there is no guest '" + name + "'",
                Bonds.remedy(name, known, "guest")));
  }

  private Frame write(TraceRequest question, GuestUnit guest) {
    long source = guest.address();
    if (source == 0) {
      source = guest.spec().deviceMac(cluster.node());
      assumed.add("its own MAC " + MacAddresses.text(source));
    }
    return write(question, source);
  }

  private Frame write(TraceRequest question, long source) {
    TraceRequest.End to = question.to();
    if (to == null) {
      throw new IllegalArgumentException("a guest's frame without a destination");
    }
    long destination = question.mac() == 0 ? macOf(to.address()) : question.mac();
    AskedFrame asked =
        new AskedFrame(
            destination, source, question.vlan(), question.payload(), from(question, source), to);
    about =
        "%s to %s%s, %s"
            .formatted(
                MacAddresses.text(source),
                destination == SOMEBODY ? "a host of the LAN" : MacAddresses.text(destination),
                question.vlan() == 0 ? "" : " in VLAN " + question.vlan(),
                asked.words());
    return asked.frame();
  }

  private TraceRequest.End from(TraceRequest question, long source) {
    TraceRequest.End given = question.from();
    boolean ipv6 = question.to() != null && question.to().address() instanceof Inet6Address;
    InetAddress address = given == null ? shown(source, ipv6) : given.address();
    if (address == null) {
      address = InetAddress.ofLiteral(ipv6 ? "::" : "0.0.0.0");
      assumed.add("source address " + address.getHostAddress() + " (--from)");
    }
    int port = given == null ? 0 : given.port();
    if (port == 0) {
      port = SOURCE_PORT;
      boolean echo = question.payload() == TraceRequest.Payload.ICMP;
      assumed.add((echo ? "identifier " : "source port ") + port + " (--from)");
    }
    return new TraceRequest.End(address, port);
  }

  /// The address that a guest has shown to a bond.
  private @Nullable InetAddress shown(long mac, boolean ipv6) {
    return shown()
        .filter(each -> each.getValue() == mac && each.getKey() instanceof Inet6Address == ipv6)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  private Stream<Map.Entry<InetAddress, Long>> shown() {
    return wiring.allBonds().stream().flatMap(bond -> bond.bond().addresses().stream());
  }

  private long macOf(InetAddress ip) {
    long mac = AskedFrame.group(ip);
    if (mac == 0) {
      mac =
          shown()
              .filter(each -> each.getKey().equals(ip))
              .mapToLong(Map.Entry::getValue)
              .findFirst()
              .orElse(0);
    }
    if (mac == 0) {
      assumed.add(ip.getHostAddress() + " is not behind this node (--mac)");
      return SOMEBODY;
    }
    return mac;
  }

  // Outwards

  private void fromGuest(TraceRequest question) {
    GuestUnit named = guest(question.guest());
    // An added device sends with the address of the kernel's NIC, never with its own.
    if (named.spec().perNic().transparent()) {
      named = guest(GuestUnit.guestName(named.spec()));
    }
    Frame frame = write(question, named);
    GuestUnit guest = holder(named, frame.mac(Ethernet.SOURCE));
    GuestSpec spec = guest.spec();
    if (!guest.refusal().isEmpty()) {
      String why = "it is kept off the network: " + guest.refusal();
      dropped(Place.GUEST, spec.name(), "refused", why);
      return;
    }
    GuestSpec.Behind behind = spec.behind();
    long source = frame.mac(Ethernet.SOURCE);
    if (behind.bond()) {
      BondUnit bond = wiring.bondOf(guest);
      SwitchTrace passage = bond.switchUsers().hub().ask(guest.endName(), frame);
      if (enters(guest, source, passage)
          && leaves(behind.name(), bond.switchUsers(), frame, passage)) {
        through(bond, frame);
      }
    } else {
      NicUnit nic = Nics.require(wiring, behind.name());
      SwitchTrace passage = nic.switchUsers().hub().ask(guest.endName(), frame);
      if (enters(guest, source, passage)
          && leaves(behind.name(), nic.switchUsers(), frame, passage)) {
        out(nic);
      }
    }
  }

  /// The device of a per-NIC guest that holds this address now; otherwise the named one.
  private GuestUnit holder(GuestUnit named, long source) {
    return wiring.guests().stream()
        .filter(one -> GuestUnit.guestName(one.spec()).equals(named.spec().name()))
        .filter(one -> one.hasOwnPort() && one.addresses().settings().macs().contains(source))
        .findFirst()
        .orElse(named);
  }

  /// A frame of the host itself.
  private void fromBridge(TraceRequest question, BridgeUnit bridge) {
    String name = bridge.spec().name();
    Frame frame = write(question, bridge.mac());
    if (bridge.nic() == null) {
      dropped(
          Place.GUEST, name, "unprotected", "the node does not follow it: " + bridge.obstacle());
      return;
    }
    boolean over = bridge.failedOver();
    step(
        Place.GUEST,
        name,
        over ? "failed-over" : "bridge",
        "the bridge forwards it to "
            + (over ? bridge.spec().standby() : bridge.uplink() + ", in the kernel"));
    through(bridge.bond(), frame);
  }

  /// The guest's own port.
  private boolean enters(GuestUnit guest, long source, SwitchTrace passage) {
    String name = guest.spec().name();
    if (passage.rule() == ForwardingRule.REFUSED) {
      dropped(Place.GUEST, name, "refused", TraceWords.refusal(passage.drop(), guest.spec()));
      return false;
    }
    step(Place.GUEST, name, "accepted", TraceWords.accepted(guest, source, passage.waits()));
    return true;
  }

  /// The switch before a bond or NIC; its other ports are followed here.
  ///
  /// @return the frame goes on to the uplink
  private boolean leaves(String name, SwitchUsers users, Frame frame, SwitchTrace passage) {
    long destination = frame.mac(Ethernet.DESTINATION);
    String mac = destination == SOMEBODY ? "that host" : MacAddresses.text(destination);
    String text = TraceWords.forwarding(mac, passage, users.hub().name());
    String rule = Field.word(passage.rule());
    if (passage.to().isEmpty()) {
      dropped(Place.SWITCH, name, rule, text);
      return false;
    }
    step(Place.SWITCH, name, rule, text);
    boolean up = false;
    for (String port : passage.to()) {
      if (port.equals(users.hub().name())) {
        up = true;
      } else {
        arrive(port, frame);
      }
    }
    return up;
  }

  private void through(BondUnit unit, Frame frame) {
    String name = unit.spec().name();
    BondTrace passage = unit.bond().ask(frame);
    List<TraceResult.Choice> members =
        unit.bond().members().stream()
            .sorted(Comparator.comparing(MemberStatus::name))
            .map(member -> choice(unit, member, passage))
            .toList();
    boolean guessed = !assumed.isEmpty() && BY_FLOW.contains(passage.rule());
    String text = TraceWords.sending(unit.spec(), passage, guessed);
    steps.add(new TraceResult.Step(Place.BOND, name, Field.word(passage.rule()), text, members));
    drop = passage.members().isEmpty() ? name + ": " + text : drop;
    for (String picked : passage.members()) {
      switch (unit.member(picked)) {
        case LocalMember local -> {
          NicUnit nic = local.nic();
          SwitchTrace next = nic.switchUsers().hub().ask(local.endName(), frame);
          if (leaves(nic.spec().name(), nic.switchUsers(), frame, next)) {
            out(nic);
          }
        }
        case UplinkMember uplink -> out(uplink.nic());
        case RemoteMember remote -> over(remote, frame);
        case DeviceMember _ ->
            steps.add(
                new TraceResult.Step(
                    Place.NIC, picked, "device", "goes to the host's node", List.of()));
        case null -> dropped(Place.BOND, name, "gone", picked + " is being taken out");
      }
    }
  }

  private TraceResult.Choice choice(BondUnit unit, MemberStatus member, BondTrace passage) {
    boolean picked = passage.members().contains(member.name());
    String reason = TraceWords.state(unit.spec().settings().mode(), member);
    return new TraceResult.Choice(member.name(), member.inUse(), picked, reason);
  }

  private void out(NicUnit nic) {
    String name = nic.spec().name();
    String text = TraceWords.nic(nic);
    if (nic.link().up()) {
      step(Place.NIC, name, "carrier", text);
      end(name, SENT);
    } else {
      dropped(Place.NIC, name, "no-carrier", text);
    }
  }

  /// Another node's NIC: what that node knows is not asked, except who owns the source.
  private void over(RemoteMember member, Frame frame) {
    String name = member.nic().node() + "/" + member.nic().nic();
    long source = frame.mac(Ethernet.SOURCE);
    if (!member.connected()) {
      dropped(Place.NODE, name, "not-connected", "there is no session to it now");
    } else if (OwnerGuard.refuses(cluster.map(), cluster.node(), source)) {
      String text = "it drops the frame: another node owns " + MacAddresses.text(source);
      dropped(Place.NODE, name, "not-owner", text);
    } else {
      String text = TraceWords.remote(member, cluster.map());
      step(Place.NODE, name, "connected", text);
      end(name, SENT);
    }
  }

  // Inwards

  private void fromLan(TraceRequest question) {
    InetAddress any = InetAddress.ofLiteral("0.0.0.0");
    TraceRequest.End nobody = new TraceRequest.End(any, SOURCE_PORT);
    AskedFrame asked =
        new AskedFrame(
            question.mac(), SOMEBODY, question.vlan(), question.payload(), nobody, nobody);
    String vlan = question.vlan() == 0 ? "" : " in VLAN " + question.vlan();
    about = "a host of the LAN to " + MacAddresses.text(question.mac()) + vlan;
    wiring.nics().stream()
        .sorted(Comparator.comparing((NicUnit nic) -> nic.spec().name()))
        .forEach(nic -> in(nic, asked.frame()));
    drop = "no guest of this node gets it";
  }

  private void in(NicUnit nic, Frame frame) {
    String name = nic.spec().name();
    if (!nic.link().up()) {
      dropped(Place.NIC, name, "no-carrier", "nothing comes in: " + TraceWords.nic(nic));
      return;
    }
    step(Place.NIC, name, "carrier", "if it comes in here:");
    Switch hub = nic.switchUsers().hub();
    leaves(name, nic.switchUsers(), frame, hub.ask(hub.name(), frame));
  }

  /// The frame comes out of a switch's port that is not its uplink.
  private void arrive(String port, Frame frame) {
    for (GuestUnit guest : wiring.guests()) {
      if (guest.endName().equals(port)) {
        reach(guest);
        return;
      }
    }
    for (BondUnit bond : wiring.allBonds()) {
      for (MemberUnit member : bond.members()) {
        if (member instanceof LocalMember local && local.endName().equals(port)) {
          up(bond, member.name(), frame);
          return;
        }
      }
    }
    for (BridgeUnit bridge : wiring.protection().all()) {
      String name = bridge.spec().name();
      if (port.equals(bridge.spec().standby() + "@" + name)) {
        step(Place.GUEST, name, "failed-over", "the bridge gets the frame by its standby port");
        end(name, DELIVERED);
        return;
      }
    }
    String node = port.replaceFirst("/.*", "");
    step(Place.NODE, node, "session", "its bond gets the frame, by the session " + port);
    end(node, SENT);
  }

  private void reach(GuestUnit guest) {
    String name = guest.spec().name();
    if (guest.ready()) {
      step(Place.GUEST, name, "attached", "its driver gets the frame");
      end(name, DELIVERED);
    } else {
      dropped(Place.GUEST, name, "absent", "no driver is there to take the frame");
    }
  }

  private void up(BondUnit bond, String member, Frame frame) {
    String name = bond.spec().name();
    String refusal = bond.bond().refusal(member, frame);
    if (!refusal.isEmpty()) {
      dropped(Place.BOND, name, "refused", TraceWords.inward(refusal, member));
      return;
    }
    step(Place.BOND, name, "accepted", "it takes the frame from " + member);
    Switch hub = bond.switchUsers().hub();
    leaves(name, bond.switchUsers(), frame, hub.ask(hub.name(), frame));
  }
}
