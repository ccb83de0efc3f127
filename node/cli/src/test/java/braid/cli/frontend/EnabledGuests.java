package braid.cli.frontend;

import braid.cli.frontend.Enablement.Driver;
import braid.cli.frontend.Enablement.Request;
import braid.ssi.BondMode;
import java.nio.file.Path;
import java.util.List;

/// Runs `braid guest enable` on three simulated machines, for a release's baseline. Together their
/// files have every key that the command writes.
public final class EnabledGuests {
  private EnabledGuests() {}

  /// Writes the machines' root directories `networkd`, `ifupdown` and `transparent` into a folder.
  public static void record(Path folder) {
    networkd(machine(folder.resolve("networkd")));
    ifupdown(machine(folder.resolve("ifupdown")));
    transparent(machine(folder.resolve("transparent")));
  }

  /// Runs `braid guest disable` on the machine `transparent`.
  ///
  /// @return the command lines that it ran
  public static List<String> disableTransparent(Path root) {
    FakeGuestMachine machine = machine(root);
    machine.answer(Enablement.SCRIPT + " disable-transparent", "");
    new Enablement(machine, _ -> {}).disable();
    return machine.commands;
  }

  private static void transparent(FakeGuestMachine machine) {
    machine.answer("tc -V", "");
    machine.answer("systemctl enable --now braid-guest-transparent", "");
    machine.answer("sh -c " + TransparentEnablement.AWAIT_START + " braid-guest-transparent", "");
    new Enablement(machine, _ -> {})
        .enableTransparent(new Request(List.of(), BondMode.BALANCE_TLB, Driver.AUTO, false));
  }

  /// Two NICs with a node behind them, one without, and a VLAN on the first.
  private static FakeGuestMachine machine(Path root) {
    FakeGuestMachine machine = new FakeGuestMachine(root);
    machine.nic("enp1s0", "").put("mtu", 9000);
    machine.nic("enp2s0", "");
    machine.nic("enp3s0", "");
    machine.withNode.remove("enp3s0");
    machine.lease("enp1s0", "10.0.0.5", 100);
    machine.stack("enp1s0.20", "vlan", "enp1s0");
    machine.address("enp1s0.20", "10.20.0.5", 24);
    return machine;
  }

  private static void networkd(FakeGuestMachine machine) {
    machine.networkd(
        "enp1s0",
        "/etc/systemd/network/lan.network",
        "[Match]\nName=enp1s0\n[Network]\nDHCP=yes\nVLAN=enp1s0.20\n");
    machine.networkd(
        "enp1s0.20",
        "/etc/systemd/network/vlan.network",
        "[Match]\nName=enp1s0.20\n[Network]\nAddress=10.20.0.5/24\n");
    machine.answer("udevadm info --query=property /sys/class/net/enp1s0", "ID_NET_NAME_SLOT=ens3");
    new Enablement(machine, _ -> {}).enable(Request.DEFAULT);
  }

  private static void ifupdown(FakeGuestMachine machine) {
    machine.write("/run/network/ifstate", "lo=lo\nenp1s0=enp1s0\n");
    machine.write(
        "/etc/network/interfaces",
        "iface enp1s0 inet dhcp\niface enp1s0.20 inet static\n  address 10.20.0.5/24\n");
    new Enablement(machine, _ -> {})
        .enable(new Request(List.of(), BondMode.BALANCE_TLB, Driver.KERNEL, false));
  }
}
