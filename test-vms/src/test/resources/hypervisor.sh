# Functions for a booted Debian 13 that is arranged like a host of Proxmox VE. Sourced, not run.
# A guest is a network namespace on a veth. Each VLAN V is the subnet 10.V.0.0/24; untagged is 10.77.
# shellcheck shell=sh

# Under emulation interpreted and profiled code is so slow that a node misses its peers' deadlines.
# So Java compiles early, and only with its fast compiler.
export BRAID_JAVA_OPTIONS="-XX:TieredStopAtLevel=1 -XX:Tier3InvocationThreshold=200 \
-XX:Tier3MinInvocationThreshold=100 -XX:Tier3CompileThreshold=2000"

# name MAC NAME: gives a NIC its name, now and at each boot.
name() {
  udevadm settle # otherwise udev may still be about to give the NIC a name of its own choice
  printf '[Match]\nPermanentMACAddress=%s\n[Link]\nName=%s\n' "$1" "$2" >"/etc/systemd/network/10-$2.link"
  ip link set "$(basename "$(dirname "$(grep -l "$1" /sys/class/net/*/address)")")" name "$2"
}

# Under emulation one change can keep the node busy for longer than the unit's watchdog allows.
allow_for_emulation() {
  mkdir /etc/systemd/system/braid.service.d
  printf '[Service]\nWatchdogSec=180\nEnvironment="BRAID_JAVA_OPTIONS=%s"\n' "$BRAID_JAVA_OPTIONS" \
    >/etc/systemd/system/braid.service.d/emulation.conf
}

# install_host: the packages, and a service that has the place of pve-guests in the order of units.
install_host() {
  hostname pve
  echo pve >/etc/hostname
  echo '10.77.0.20 pve' >>/etc/hosts # as the installer of Proxmox VE does
  printf '[Match]\nOriginalName=*\n[Link]\nMACAddressPolicy=none\n' >/etc/systemd/network/98-no-mac.link
  udevadm control --reload
  allow_for_emulation
  # Proxmox VE's ifupdown2 waits until the NICs have their names, and Debian's does not.
  mkdir /etc/systemd/system/networking.service.d
  printf '[Unit]\nAfter=systemd-udev-trigger.service\n[Service]\nExecStartPre=udevadm settle\n' \
    >/etc/systemd/system/networking.service.d/names.conf
  dpkg -i ifupdown2.deb
  cat >/etc/systemd/system/pve-guests.service <<END
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=/bin/sh -c 'sleep 10; ping -c 1 -w 60 10.77.0.1 && touch /root/stopped-with-network'
[Install]
WantedBy=multi-user.target
END
  systemctl enable pve-guests braid networking
}

# interfaces: writes the configuration of ifupdown2; standard input continues the stanza of vmbr0.
interfaces() {
  cat - /dev/fd/3 3<&0 >/etc/network/interfaces <<END
auto lo
iface lo inet loopback

auto eno2
iface eno2 inet static
  address 10.78.0.20/24

iface eno1 inet manual

auto vmbr0
iface vmbr0 inet static
  address 10.77.0.20/24
  gateway 10.77.0.1
  bridge-ports eno1
  bridge-stp off
  bridge-fd 0
END
  systemctl restart networking # the unit of ifupdown, which had the same name, is still active
  timeout 30 sh -c 'until ping -c 1 -w 1 10.77.0.1; do :; done'
}

# guest ID BRIDGE SUBNET
guest() {
  ip netns add "$1"
  ip link add "veth$1i0" up master "$2" type veth peer name eth0 address "02:00:00:00:0c:${1#1}" netns "$1"
  ip -n "$1" link set eth0 up
  ip -n "$1" address add "10.$3.0.$1/24" dev eth0
}

# firewall_bridge ID: the bridge that Proxmox VE puts between a guest and vmbr0.
firewall_bridge() {
  ip link add "fwbr$1i0" up type bridge
  ip link add "fwln$1i0" up master "fwbr$1i0" type veth peer name "fwpr$1p0"
  ip link set "fwpr$1p0" up master vmbr0
}

# vlan_bridge VLAN: what Proxmox VE makes when the first guest with that tag starts on a plain bridge.
vlan_bridge() {
  ip link add "vmbr0v$1" up type bridge
  ip link add link eno1 name "eno1.$1" up master "vmbr0v$1" type vlan id "$1"
}

# station NIC HOST-NUMBER: a machine elsewhere, with an address in each VLAN, behind a NIC of its own.
station() {
  ip netns add "$1"
  ip link set "$1" netns "$1" up
  ip -n "$1" address add "10.77.0.$2/24" dev "$1"
  for vlan in 20 30 40; do
    ip -n "$1" link add link "$1" name "v$vlan" up type vlan id $vlan
    ip -n "$1" address add "10.$vlan.0.$2/24" dev "v$vlan"
  done
}

# connect PORT NAMESPACE SUBNET: a TCP transfer to the station 'lan'. The namespace 'host' is the host's.
connect() {
  mkdir -p /run/transfers
  ip netns exec lan traffic tcp-receive "$1" >"/run/transfers/$2-$3.received" 2>&1 &
  until grep -qs ^listening "/run/transfers/$2-$3.received"; do sleep 0.2; done
  [ -e /run/netns/host ] || ip netns attach host 1
  ip netns exec "$2" timeout 60 sh -c "until ping -c 1 -w 1 10.$3.0.200; do :; done" >/dev/null
  ip netns exec "$2" traffic tcp-send "10.$3.0.200" "$1" 1000000000 5000 "$1" >"/run/transfers/$2-$3.sent" 2>&1 &
  echo $! >>/run/transfers/senders
}

# The transfers whose receivers have printed less than two lines since the counts in /run/counts.
# A receiver prints one for each second in which bytes arrive.
stalled() {
  wc -l /run/transfers/*.received | paste /run/counts - | awk '$2 != "total" && $3 < $1 + 2 { print $2 }'
}

# await_transfers: fails unless each transfer moves on.
await_transfers() {
  wc -l /run/transfers/*.received >/run/counts
  for _ in $(seq 60); do
    sleep 1
    [ -n "$(stalled)" ] || return 0
  done
  echo "stalled: $(stalled)"
  return 1
}

# end_transfers: prints 'NAME intact' for each transfer whose ends have the same checksum.
end_transfers() {
  xargs kill </run/transfers/senders
  for sent in /run/transfers/*.sent; do
    transfer=${sent%.sent}
    until grep -q '^tcp ' "$sent" && grep -q '^tcp ' "$transfer.received"; do sleep 0.2; done
    [ "$(grep -ho 'sha256=.*' "$sent" "$transfer.received" | uniq | wc -l)" != 1 ] ||
      echo "${transfer##*/} intact"
  done
}

# ask OPERATION: the node's answer. Under emulation the command 'braid' would take many seconds.
ask() {
  python3 -IS -c 'import _socket, sys
node = _socket.socket(_socket.AF_UNIX)
node.connect("/run/braid/control/node.sock")
node.sendall(b"{\"v\":1,\"id\":1,\"op\":\"%s\"}\n" % sys.argv[1].encode())
print(open(node.fileno(), closefd=False).readline())' "$1"
}
