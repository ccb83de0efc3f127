#!/bin/sh
# Runs in user-mode Linux, for BridgeVlanDevicesTest; UmlScript says what it finds there.
# A host has a plain vmbr0 on eth0 and bridges such as vmbr0v20 on eth0.20, as
# Proxmox VE makes them. The standby is a second NIC of the host.
set -eu
trap 'tail -n 40 /run/a.log' EXIT
modprobe -d /run/modules -a bridge veth tun 8021q crc32c_generic nf_tables sch_tbf
braid() { "${app:?}/bin/braid" "$@" --socket /run/a.sock; }
step() { echo "$(cut -d' ' -f1 /proc/uptime) $*"; }

space lan
space a
ip -n lan link add br0 address 02:00:00:00:00:01 up type bridge
ip -n lan address add 10.1.0.1/24 dev br0
for vlan in 20 21 30; do
  ip -n lan link add br0.$vlan link br0 up type vlan id $vlan
  ip -n lan address add 10.$vlan.0.1/24 dev br0.$vlan
done
ip -n lan link add first master br0 up type veth peer name eth0 netns a
ip -n lan link add second master br0 up type veth peer name eth2 netns a
ip netns exec a sysctl -qw net.ipv4.conf.all.arp_ignore=1
ip -n a link add vmbr0 address 02:00:00:00:00:02 up type bridge
ip -n a link set eth0 master vmbr0 up
ip -n a address add 10.1.0.2/24 dev vmbr0
ip -n a route add default via 10.1.0.1

# tagged VLAN: a bridge for that VLAN, with a container that nobody asks for by broadcast.
tagged() {
  ip -n a link add "vmbr0v$1" up type bridge
  ip -n a link add "eth0.$1" link eth0 master "vmbr0v$1" up type vlan id "$1"
  space "ct$1"
  ip -n a link add "veth$1" master "vmbr0v$1" up type veth peer name eth0 address "02:00:00:00:00:$1" netns "ct$1"
  ip -n "ct$1" link set eth0 up
  ip -n "ct$1" address add "10.$1.0.2/24" dev eth0
  ip -n "ct$1" neighbour add "10.$1.0.1" lladdr 02:00:00:00:00:01 dev eth0
  ip -n lan neighbour add "10.$1.0.2" lladdr "02:00:00:00:00:$1" dev "br0.$1"
  await ip netns exec lan ping -c 1 -W 1 "10.$1.0.2"
}

# follows PORT VLAN...: the switch has these containers at that port, and each answers once.
follows() {
  port=$1
  shift
  for vlan; do
    await sh -c "bridge -n lan fdb show | grep '02:00:00:00:00:$vlan dev $port '"
    await ip netns exec lan ping -c 1 -W 1 "10.$vlan.0.2"
    if ip netns exec lan ping -c 3 -i 0.2 "10.$vlan.0.2" | grep DUP; then exit 1; fi
  done
}

tagged 20
# The host's own VLAN devices, which cannot fail over.
ip -n a link add eth0.30 link eth0 up type vlan id 30
ip -n a link add eth0.31 link eth0 type vlan id 31
ip netns exec a sysctl -qw net.ipv6.conf.eth0/30.disable_ipv6=0
ip -n a address add 10.30.0.2/24 dev eth0.30
ip -n a address add fd30::2/64 dev eth0.30
ip -n a route add 10.99.0.0/16 via 10.30.0.1
ip -n a route add fd99::/64 via fd30::1

cat >/run/a.yaml <<END
node: a
nics: {lan: {packet: auto}, second: {packet: eth2}}
guests: {t0: {tap: t0, nic: lan, vlan: 20, mac: "02:00:00:00:00:77"}}
control: /run/a.sock
state: /run/state.json
END
ip netns exec a "$app/bin/braid" node --config /run/a.yaml >>/run/a.log 2>&1 &
node=$!
await grep 'node is ready' /run/a.log
step the node runs
braid protect vmbr0 flap=0 members=second | grep 'warning: interface eth0.30 does not fail over'
await grep 'vmbr0: member second .* -> up' /run/a.log

step a user of the lent uplink reaches the LAN and the tagged guests of the lender
space user
ip -n a link set t0 netns user
ip -n user link set t0 up
ip -n user address add 10.20.0.7/24 dev t0
await ip netns exec user ping -c 1 -W 1 10.20.0.1
await ip netns exec user ping -c 1 -W 1 10.20.0.2
follows first 20

step a pulled cable, and a bridge that appears meanwhile
ip -n lan link set first down
follows second 20
tagged 21
ip -n lan link set first up
follows first 20 21

step a failover from an uplink that works makes no loop
braid bond set-active vmbr0 second
follows second 20 21
ip netns exec a nft list set bridge braid-vmbr0 uplinks | tr -d '\n' | grep 'eth0.20' | grep 'eth0.21'
braid drill vmbr0 | grep 'warning: interface eth0.31 does not fail over'

step a node that hangs leaves all bridges on their uplinks
kill -STOP $node
follows first 20 21
kill -CONT $node
follows second 20 21

step a new process takes the failover over
ip -n lan link set first down
ip netns exec a "$app/bin/braid" node --config /run/a.yaml --takeover >>/run/a.log 2>&1 &
successor=$!
wait $node
node=$successor
follows second 20 21
ip -n lan link set first up
follows first 20 21
braid bond set-active vmbr0 second

step a hung NIC is reset, and its VLAN devices stay as they were
vlan_devices() {
  ip -n a -brief address show eth0.30
  ip -n a -brief link show eth0.31
  ip -n a route show dev eth0.30
  ip -n a -6 route show dev eth0.30 | sort
}
vlan_devices >/run/before
tc -n a qdisc add dev eth0 root tbf rate 8bit burst 2000 limit 10000000
await grep 'eth0 holds frames and sends none, so it is reset' /run/a.log
tc -n a qdisc del dev eth0 root
unchanged() { vlan_devices | cmp - /run/before; }
await unchanged

step a NIC that vanishes takes its VLAN devices with it
ip -n a link delete eth0
follows second 20 21

kill $node
wait $node || true
if ip -n a link show | grep tapv; then exit 1; fi
echo all tagged guests followed
