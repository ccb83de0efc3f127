package braid.vm;

import java.time.Duration;

/// Linux's own bond in mode 802.3ad, in a user-mode Linux guest, as the other end of ours.
public final class KernelLag {
  private static final Duration WAIT = Duration.ofMinutes(2);

  /// Loads what a bond needs, in this order: the host's modprobe does not look where the modules of
  /// user-mode Linux are. What is built in has no file. No devices are made by the way.
  static final String MODULES =
      """
      set -e
      for module in crc-ccitt ipv6 tls bonding dummy veth sch_ingress act_mirred cls_matchall; do
        case $module in
          bonding) none=max_bonds=0 ;;
          dummy) none=numdummies=0 ;;
          *) none= ;;
        esac
        file=$(find $UML_MODULES -name "$module.ko*" | head -n 1)
        [ -z "$file" ] || insmod "$file" $none
      done
      """;

  private KernelLag() {}

  /// Makes it of the guest's first NICs.
  ///
  /// @param rate    of LACP: slow or fast
  /// @param nics    how many
  /// @param address its own, without the prefix's length, which is 24
  public static void make(UmlVm vm, String rate, int nics, String address) {
    vm.check(
        MODULES
            + """
            ip link add bond0 type bond mode 802.3ad miimon 50 lacp_rate RATE \\
              xmit_hash_policy layer3+4
            nic=0
            while [ $nic -lt NICS ]; do
              # From Linux 6.12 on, a NIC's first carrier replaces the speed that ethtool has set.
              ip link set eth$nic up
              until grep -q 1 /sys/class/net/eth$nic/carrier; do sleep 0.1; done
              ip link set eth$nic down
              ethtool -s eth$nic speed 1000 duplex full
              ip link set eth$nic master bond0
              nic=$((nic + 1))
            done
            ip address add ADDRESS/24 dev bond0
            ip link set bond0 up
            """
                .replace("RATE", rate)
                .replace("NICS", Integer.toString(nics))
                .replace("ADDRESS", address));
  }

  /// Waits until the kernel uses so many links and believes that we use each of them.
  ///
  /// @param state of a port at which all is well, as a pattern
  public static void awaitLinks(UmlVm vm, int links, String state) {
    String script =
        """
        proc=/proc/net/bonding/bond0
        tries=0
        until grep -q 'Number of ports: %d$' $proc &&
          [ $(grep -c 'port state: %s$' $proc) -ge %d ]; do
          tries=$((tries + 1))
          [ $tries -lt 600 ] || { cat $proc; exit 1; }
          sleep 0.1
        done
        """
            .formatted(links, state, 2 * links);
    vm.agent().check(script, WAIT);
  }
}
