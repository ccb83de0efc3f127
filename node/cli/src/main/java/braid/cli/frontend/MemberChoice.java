package braid.cli.frontend;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.INVALID;

import braid.cli.frontend.KernelNetwork.DefaultRoute;
import braid.cli.frontend.KernelNetwork.Device;
import braid.cli.frontend.KernelNetwork.Prefix;
import braid.control.RefusedException;
import braid.guest.discovery.NodeProbe;
import braid.guest.discovery.VirtioNic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Which virtio NICs become members of `ssi0`, and whose settings `ssi0` gets.
///
/// @param primary the member whose MAC address and settings move to `ssi0`
/// @param vlans   the VLAN interfaces on the primary member
/// @param members all members, in the order of their PCI addresses
/// @param ignored the virtio NICs that stay as they are
record MemberChoice(
    Candidate primary, List<Device> vlans, List<Candidate> members, List<Candidate> ignored) {
  /// A virtio NIC with its kernel interface.
  record Candidate(VirtioNic nic, Device device) {
    String name() {
      return device.name();
    }

    /// How guest.yaml names it. A MAC address that was set by software is gone after a reboot.
    String identity() {
      return device.mac().equals(device.permanentMac()) || nic.address().isEmpty()
          ? device.permanentMac()
          : nic.address();
    }

    boolean isCalled(String word) {
      return word.equals(name())
          || Stream.of(device.mac(), nic.address(), nic.address().replaceFirst("^0000:", ""))
              .anyMatch(each -> !each.isEmpty() && each.equalsIgnoreCase(word));
    }
  }

  /// Probes each NIC for a node, and chooses.
  ///
  /// @param named interface names, MAC addresses or PCI addresses of NICs that need no node
  /// @throws RefusedException if there is no member, or a member's settings would be lost
  static MemberChoice of(GuestMachine machine, KernelNetwork network, List<String> named) {
    List<Candidate> all =
        machine.virtioNics().stream()
            .flatMap(nic ->
                network.find(nic.interfaceName()).stream()
                    .map(device -> new Candidate(nic, device)))
            .toList();
    requireNics(all, named);
    List<Candidate> members = new ArrayList<>();
    List<Candidate> ignored = new ArrayList<>();
    for (Candidate each : all) {
      boolean member = named.stream().anyMatch(each::isCalled) || probe(machine, each.device());
      (member ? members : ignored).add(each);
    }
    Candidate primary =
        members.stream()
            .min(Comparator.comparingLong(each -> rank(network, each.device())))
            .orElseThrow(() ->
                new RefusedException(
                    CONFLICT,
                    "no Braid node answers on " + names(all),
                    "Check 'braid status' on the host, or name a NIC with --nic to use it"
                        + " without a node"));
    MemberChoice choice =
        new MemberChoice(
            primary, network.above(primary.device()), List.copyOf(members), List.copyOf(ignored));
    choice.requireNothingLost(network);
    return choice;
  }

  private static void requireNics(List<Candidate> all, List<String> named) {
    if (all.isEmpty()) {
      throw new RefusedException(
          CONFLICT,
          "this machine has no virtio NIC",
          "Run this command in a virtual machine; 'braid guest-config NAME --ssi' on the host"
              + " prints its devices");
    }
    for (String word : named) {
      if (all.stream().noneMatch(each -> each.isCalled(word))) {
        throw new RefusedException(
            INVALID,
            "--nic " + word + ": there is no such virtio NIC",
            "Give the name, MAC address or PCI address of one of " + names(all));
      }
    }
  }

  private static boolean probe(GuestMachine machine, Device device) {
    if (device.up()) {
      return nodeAnswers(machine, device);
    }
    try {
      return machine.run("ip", "link", "set", "dev", device.name(), "up").succeeded()
          && nodeAnswers(machine, device);
    } finally {
      machine.run("ip", "link", "set", "dev", device.name(), "down");
    }
  }

  private static boolean nodeAnswers(GuestMachine machine, Device device) {
    return IntStream.range(0, NodeProbe.SILENT_PROBES_MAX)
        .anyMatch(_ -> machine.nodeAnswers(device.name()));
  }

  /// Lowest for the best IPv4 default route; then come IPv6 default routes, then any address.
  private static long rank(KernelNetwork network, Device nic) {
    List<Device> stack = network.withUppers(nic).toList();
    boolean addressed = stack.stream().anyMatch(device -> !device.addresses().isEmpty());
    return network.defaultRoutes().stream()
        .filter(route -> stack.stream().anyMatch(device -> device.name().equals(route.device())))
        .mapToLong(MemberChoice::rank)
        .min()
        .orElse(addressed ? Long.MAX_VALUE - 1 : Long.MAX_VALUE);
  }

  private static long rank(DefaultRoute route) {
    return route.metric() + (route.ipv4() ? 0 : 1L << Integer.SIZE);
  }

  private void requireNothingLost(KernelNetwork network) {
    for (Candidate member : members) {
      for (Device device : network.withUppers(member.device()).toList()) {
        if (!device.master().isEmpty()) {
          throw UnmovableSetting.refusal(
              device.name() + " is a port of " + device.master() + ", which cannot move to ssi0",
              "Configure the addresses on " + device.name() + " itself, then try again");
        }
      }
      for (Device upper : network.above(member.device())) {
        if (!member.equals(primary)
            || !upper.kind().equals("vlan")
            || !network.above(upper).isEmpty()) {
          throw UnmovableSetting.refusal(
              "%s on %s would be lost; only plain VLANs on %s move to ssi0"
                  .formatted(upper.name(), member.name(), primary.name()),
              "Remove it, run this command again, and then create it on ssi0");
        }
      }
    }
    members.stream().filter(member -> !member.equals(primary)).forEach(this::requireRedundant);
  }

  /// A second lease on the same LAN adds nothing, but any other address would be missed.
  private void requireRedundant(Candidate member) {
    for (Prefix address : member.device().addresses()) {
      boolean sameLan =
          address.length() == 128 // DHCPv6 does not tell the prefix
              || primary.device().addresses().stream().anyMatch(own -> own.contains(address));
      if (!address.leased() || !sameLan) {
        throw UnmovableSetting.refusal(
            "%s would lose its %s %s, because ssi0 gets the settings of %s only"
                .formatted(
                    member.name(),
                    address.leased() ? "lease in another subnet," : "static address",
                    address,
                    primary.name()),
            "Move the address to %s or to a VLAN on it, or remove %s from this machine"
                .formatted(primary.name(), member.name()));
      }
    }
  }

  /// The interfaces whose settings move: the primary member and its VLANs.
  List<Device> moved() {
    return Stream.concat(Stream.of(primary.device()), vlans.stream()).toList();
  }

  static String names(List<Candidate> nics) {
    return nics.stream().map(Candidate::name).collect(Collectors.joining(", "));
  }
}
