#!/bin/sh
# Runs in a booted guest, for BridgePlatformsTest. A host has a VLAN-aware bridge over a kernel bond, then
# over a VLAN device. The switch learns per VLAN, so it needs tagged announcements. The standby is a
# second NIC of the host: two nodes with TLS are too slow under emulation.
set -eu
trap 'tail -n 40 /run/a.log' EXIT
modprobe -a bridge veth 8021q crc32c_generic nft_meta_bridge sch_ingress cls_bpf act_mirred
modprobe bonding max_bonds=0
mkdir -p /var/run
ip() { /sbin/ip "$@"; }
braid() { /app/bin/braid "$@" --socket /run/a.sock; }

# await COMMAND...: for $patience seconds at most.
await() {
  end=$(($(date +%s) + patience))
  until "$@" >/dev/null 2>&1; do
    [ "$(date +%s)" -lt $end ] || { echo "failed: $*" && exit 1; }
    sleep 1
  done
}

for space in lan a ct; do
  ip netns add $space
  ip -n $space link set lo up
  ip netns exec $space sysctl -qw net.ipv6.conf.default.disable_ipv6=1
done
ip -n a link add bond0 up type bond mode active-backup miimon 100
for i in 0 1; do
  ip -n lan link add a$i up type veth peer name eth$i netns a
  ip -n a link set eth$i master bond0
done
ip -n lan link add second up type veth peer name eth2 netns a
ip netns exec a sysctl -qw net.ipv4.conf.all.arp_ignore=1
ip -n lan link add trunk up type veth peer name eth3 netns a
ip -n a link set eth3 up
ip -n lan link add trunk.7 link trunk up type vlan id 7
ip -n a link add eth3.7 link eth3 up type vlan id 7

# switch SPACE NUMBER PORT...: a bridge with an address in VLAN 10.
switch() {
  space=$1 number=$2
  shift 2
  ip -n "$space" link add vmbr0 address "02:00:00:00:00:0$number" up type bridge vlan_filtering 1
  for port; do
    ip -n "$space" link set "$port" master vmbr0
    bridge -n "$space" vlan add dev "$port" vid 2-100
  done
  bridge -n "$space" vlan add dev vmbr0 vid 10 self
  ip -n "$space" link add vmbr0.10 link vmbr0 up type vlan id 10
  ip -n "$space" address add "10.10.0.$number/24" dev vmbr0.10
}
switch lan 1 a0 a1 second trunk.7
switch a 2 bond0
ip -n a route add default via 10.10.0.1
bridge -n lan vlan add dev vmbr0 vid 20 self
ip -n lan link add vmbr0.20 link vmbr0 up type vlan id 20
ip -n lan address add 10.20.0.1/24 dev vmbr0.20

# A container in VLAN 20 that nobody asks for by broadcast.
ip -n a link add veth0 master vmbr0 up type veth peer name eth0 address 02:00:00:00:00:20 netns ct
bridge -n a vlan add dev veth0 vid 20 pvid untagged
ip -n ct link set eth0 up
ip -n ct address add 10.20.0.2/24 dev eth0
ip -n ct neighbour add 10.20.0.1 lladdr 02:00:00:00:00:01 dev eth0
ip -n lan neighbour add 10.20.0.2 lladdr 02:00:00:00:00:20 dev vmbr0.20

cat >/run/a.yaml <<END
nics: {second: {packet: eth2}}
bridges: {vmbr0: {flap: 0}}
control: /run/a.sock
END
sh -c '/sbin/ip netns exec a /app/bin/braid node --config /run/a.yaml 2>&1 | tee /run/a.log' >/dev/console 2>&1 &

# follow PORT: the switch has the container there, and the container and the host answer.
follow() {
  await sh -c "bridge -n lan fdb show | grep '02:00:00:00:00:20 dev $1 vlan 20'"
  await ip netns exec lan /bin/ping -c 1 -W 2 10.20.0.2
  await ip netns exec lan /bin/ping -c 1 -W 2 10.10.0.2
}

patience=900
await grep 'member second holding -> up' /run/a.log
patience=240 # less than a switch keeps an address
await ip netns exec lan /bin/ping -c 1 -W 2 10.20.0.2
await sh -c 'bridge -n a -compressvlans vlan show dev brd-vmbr0-up | grep 2-100'

ip -n lan link set a0 down
await ip netns exec lan /bin/ping -c 1 -W 2 10.20.0.2
follow a1
ip -n lan link set a1 down
follow second
ip -n lan link set a1 up
follow a1
await grep 'node is ready' /run/a.log
braid drill
follow a1
await sh -c 'bridge -n a link show dev brd-vmbr0-up | grep "state disabled"'

# The standby's switch port loses the container's VLAN.
lacks_vlan() { braid drill | grep 'second .* passes no packets in VLAN 20$'; }
bridge -n lan vlan del dev second vid 20
await lacks_vlan
bridge -n lan vlan add dev second vid 20
await braid drill
follow a1

ip -n a link delete bond0
follow second
ip -n a link set eth3.7 master vmbr0
bridge -n a vlan add dev eth3.7 vid 2-100
follow trunk.7
ip -n lan link set trunk down
follow second
echo all stations followed
