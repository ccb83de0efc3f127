package braid.cli.frontend;

import braid.cli.frontend.KernelNetwork.Device;
import braid.cli.frontend.KernelNetwork.Prefix;
import braid.control.RefusedException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The configuration of an interface and its VLANs in a supported network manager.
sealed interface NetworkSettings permits NetworkdSettings, IfupdownSettings {
  /// Managers that configure every interface that they see, and so the members too.
  List<String> UNSUPPORTED = List.of("NetworkManager", "connman", "dhcpcd", "wicked");

  /// The manager's name, for the user.
  String manager();

  /// The text that configures this interface; empty if the manager does not configure it.
  Optional<String> configuration(Device device);

  /// Whether this [#configuration] asks for a DHCP lease.
  boolean usesDhcp(String configuration);

  /// The name that a VLAN of the interface will have on `ssi0`.
  String nameOnSsi0(Device vlan);

  /// The lines of the plan that depend on the manager; see [SwitchPlan].
  List<String> planLines(List<Device> vlans);

  /// Finds the manager of the primary member.
  ///
  /// @throws RefusedException if it is not supported, or if an address or a VLAN is not in its
  ///     configuration and would be lost
  static NetworkSettings of(GuestMachine machine, MemberChoice choice) {
    String remedy = "Configure the network with systemd-networkd, netplan or ifupdown";
    for (String unit : UNSUPPORTED) {
      if (machine.isActive(unit)) {
        throw UnmovableSetting.refusal(
            unit + " is running, and its settings cannot move to ssi0",
            remedy + ", disable " + unit + ", and try again");
      }
    }
    Device primary = choice.primary().device();
    NetworkSettings settings =
        NetworkdSettings.find(machine, primary)
            .or(() -> IfupdownSettings.find(machine, primary))
            .orElseThrow(() ->
                UnmovableSetting.refusal(
                    "no supported network manager has configured " + primary.name(),
                    remedy + ", and try again"));
    choice.moved().forEach(device -> requireConfigured(settings, device));
    return settings;
  }

  private static void requireConfigured(NetworkSettings settings, Device device) {
    String text =
        settings.configuration(device).orElseThrow(() -> unconfigured(settings, device.name()));
    // A lease without an end looks like a static address.
    boolean endlessLease =
        settings.usesDhcp(text)
            && device.addresses().stream().noneMatch(each -> each.isIpv4() && each.leased());
    for (Prefix address : device.addresses()) {
      if (address.leased() || mentions(text, address.parsed())) {
        continue;
      }
      if (!endlessLease || !address.isIpv4()) {
        throw unconfigured(settings, "the address " + address + " of " + device.name());
      }
      endlessLease = false;
    }
  }

  private static boolean mentions(String text, InetAddress address) {
    return Pattern.compile("[0-9a-fA-F]*[.:][0-9a-fA-F.:]+")
        .matcher(text)
        .results()
        .anyMatch(word -> isLiteral(word.group(), address));
  }

  private static boolean isLiteral(String word, InetAddress address) {
    try {
      return InetAddress.ofLiteral(word).equals(address);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static RefusedException unconfigured(NetworkSettings settings, String what) {
    return UnmovableSetting.refusal(
        what + " is not in the configuration of " + settings.manager() + ", and would be lost",
        "Add it there or remove it, and try again");
  }
}
