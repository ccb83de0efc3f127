#!/bin/sh
# Runs in user-mode Linux, for OffloadVlanTest; UmlScript says what it finds there.
# The guest t0 has 'vlan: 20'. The LAN has the same address in several VLANs, and knows the guest's.
set -eu
trap 'tail -n 40 /run/a.log' EXIT
modprobe -d /run/modules -a ipv6 veth tun 8021q sch_ingress cls_bpf act_mirred act_vlan
braid() { "${app:?}/bin/braid" "$@" --socket /run/a.sock; }
mac=02:00:00:00:00:77

space lan
space a
ip -n lan link add wire address 02:00:00:00:00:01 up type veth peer name eth0 netns a
ip netns exec a sysctl -qw net.ipv4.conf.all.arp_ignore=1

# station NAME OPTION...: a host of the LAN behind an interface with these options.
station() {
  name=$1
  shift
  space "$name"
  ip -n lan link add "$name" link wire "$@"
  ip -n lan link set "$name" netns "$name"
  ip -n "$name" link set "$name" up
  ip -n "$name" address add 10.20.0.1/24 dev "$name"
  ip -n "$name" neighbour add 10.20.0.7 lladdr $mac dev "$name"
}
station own type vlan id 20
station other type vlan id 21
station service type vlan protocol 802.1ad id 20
ip -n lan address add 10.20.0.1/24 dev wire
ip -n lan neighbour add 10.20.0.7 lladdr $mac dev wire

cat >/run/a.yaml <<END
node: a
nics: {lan: {packet: eth0}}
guests: {t0: {tap: t0, nic: lan, vlan: 20, mac: "$mac"}}
control: /run/a.sock
state: /run/state.json
END
ip netns exec a "$app/bin/braid" node --config /run/a.yaml >>/run/a.log 2>&1 &
await grep 'node is ready' /run/a.log
ip -n a address add 10.20.0.7/24 dev t0
await ip netns exec a ping -c 1 -W 1 10.20.0.1

# echoes SPACE: how many echo requests have arrived there.
echoes() { ip netns exec "$1" nstat -asz IcmpInEchos | awk '/Icmp/ { print $2 }'; }

# counter NAME: that counter of the guest.
counter() { braid status -o json | tr -d ' \n' | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }

isolated() {
  before=$(echoes a)
  for name in other service lan; do
    if ip netns exec $name ping -c 3 -i 0.2 -W 1 10.20.0.7; then exit 1; fi
  done
  [ "$(echoes a)" = "$before" ]

  ip -n a link add t0.21 link t0 up type vlan id 21
  ip -n a route add 10.20.0.1/32 dev t0.21 src 10.20.0.7
  ip -n a neighbour add 10.20.0.1 lladdr 02:00:00:00:00:01 dev t0.21
  if ip netns exec a ping -c 3 -i 0.2 -W 1 10.20.0.1; then exit 1; fi
  ip -n a link delete t0.21
  [ "$(echoes other)$(echoes service)$(echoes lan)" = 000 ]
}

offloaded() { ip netns exec a tc filter show dev t0 egress | grep -q 'vlan *push id 20'; }
await offloaded
braid status
ip netns exec a ping -c 20 -i 0.05 -w 60 10.20.0.1 >/run/ping
if grep DUP /run/ping; then exit 1; fi
[ "$(counter rx_offloaded)" -ge 20 ]
[ "$(counter tx_offloaded)" -ge 20 ]
isolated
offloaded

braid guests set t0 offload=off
ip netns exec a ping -c 3 -i 0.2 -w 60 10.20.0.1
isolated
echo the guest stayed in its VLAN
