package braid.bench;

import braid.vm.Testbed;

/// Who takes part in `bench failover`.
enum ContenderKind {
  BRAID_NODE("braid-node", "Braid, bond below the guest"),
  BRAID_DEFAULTS("braid-defaults", "Braid, packaged configuration"),
  BRAID_POOLED("braid-pooled", "Braid, pooled under load"),
  BRAID_GUEST("braid-guest", "Braid, bond in the guest"),
  BRAID_BELOW_DPDK("braid-dpdk", "Braid, bond below a DPDK process"),
  KERNEL_MIIMON_10("kernel-mii10", "Linux bonding, miimon 10"),
  KERNEL_MIIMON_100("kernel-mii100", "Linux bonding, miimon 100"),
  KERNEL_ARP_10("kernel-arp10", "Linux bonding, arp_interval 10"),
  DPDK("dpdk", "DPDK net_bonding, Open vSwitch"),
  DPDK_OVER_BRAID("dpdk-braid", "DPDK net_bonding, Braid's nodes");

  final String word;
  final String text;

  ContenderKind(String word, String text) {
    this.word = word;
    this.text = text;
  }

  /// Starts it with its traffic, all on path 0.
  Contender start(Testbed testbed) {
    return switch (this) {
      case BRAID_NODE -> Contenders.belowGuest(testbed, text);
      case BRAID_DEFAULTS -> Contenders.defaults(testbed, text);
      case BRAID_POOLED -> Contenders.pooled(testbed, text);
      case BRAID_GUEST -> Contenders.inGuest(testbed, text);
      case BRAID_BELOW_DPDK -> Contenders.belowDpdk(testbed, text);
      case KERNEL_MIIMON_10 -> Contenders.miimon(testbed, text, 10);
      case KERNEL_MIIMON_100 -> Contenders.miimon(testbed, text, 100);
      case KERNEL_ARP_10 -> Contenders.arp(testbed, text, 10);
      case DPDK -> Contenders.dpdkOverOpenVswitch(testbed, text);
      case DPDK_OVER_BRAID -> Contenders.dpdkOverBraid(testbed, text);
    };
  }
}
