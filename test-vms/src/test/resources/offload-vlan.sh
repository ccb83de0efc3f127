#!/bin/sh
# Runs in user-mode Linux, for OffloadVlanTest; UmlScript says what it finds there.
# The guest t0 has 'vlan: 20'. The LAN has the same address in several VLANs, and knows the guest's.
# Each other guest is in a bridge with the TAP of a VM, through which the script writes frames.
set -eu
trap 'tail -n 40 /run/a.log' EXIT
modprobe -d /run/modules -a ipv6 veth tun bridge 8021q sch_ingress cls_bpf act_mirred act_vlan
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
guests:
  t0: {tap: t0, nic: lan, vlan: 20, mac: "$mac"}
  t1: {tap: t1, nic: lan, mac: "02:00:00:00:00:11"}
  t2: {tap: t2, nic: lan, anti-spoof: on}
  t3: {tap: t3, nic: lan, vlan: 30}
  t4: {tap: t4, nic: lan}
control: /run/a.sock
state: /run/state.json
END
ip netns exec a "$app/bin/braid" node --config /run/a.yaml >>/run/a.log 2>&1 &
await grep 'node is ready' /run/a.log

# The kernel then finishes checksums before the wire, as a NIC does.
ip netns exec a ethtool -K eth0 tx off
cat >/run/listen.pl <<'END'
$| = 1;
socket(my $wire, 17, 3, 0x300) or die $!;    # AF_PACKET, SOCK_RAW, ETH_P_ALL
while (sysread $wire, $_, 2000) { print "$1\n" if /<(\d \w+)>/ }
END
cat >/run/send.pl <<'END'
my ($guest, @kinds) = @ARGV;
my ($own, $other) = ("02000000001$guest", '020000000999');
my $ip4 = '08004500002e0000000040fd' . '00' x 36;
my $advert = '00' x 32 . '88' . '00' x 23 . "0201$other";
# Each has its bytes from the source address on, and perhaps the offset of a requested checksum.
my %frames = (
  honest => ["$own$ip4"],
  last => ["${own}88b6" . '00' x 46],
  source => ["$other$ip4"],
  arp => ["${own}08060001080006040002$other" . '00' x 32],
  nd => ["${own}86dd6000000000203aff$advert"],
  tag => ["${own}81000015$ip4"],
  sum_in_source => ["$own$ip4", 10],
  sum_in_type => ["$own$ip4", 12],
  sum_in_next_header => ["${own}86dd60000000002011ff$advert", 20]);
open(my $tap, '+<', '/dev/net/tun') or die $!;
ioctl($tap, 0x400454ca, my $request = pack('Z16 S x22', "vm$guest", 0x5002)) or die $!;    # TUNSETIFF
1 until `bridge link show dev vm$guest` =~ /forwarding/;
for (@kinds) {
  my ($bytes, $sum) = @{$frames{$_}};
  syswrite $tap, pack('C x5 v x2 H*', $sum ? 1 : 0, $sum, "0200000000fe$bytes") . "<$guest $_>";
}
END
ip netns exec lan perl /run/listen.pl >/run/arrived 2>&1 &
send() { ip netns exec a perl /run/send.pl "$@"; }
arrives() { send "$1" "$2" && grep "$1 $2" /run/arrived; }
for guest in 1 2 3 4; do
  ip -n a link add br$guest up type bridge mcast_snooping 0
  ip -n a link set t$guest address 02:00:00:00:01:0$guest master br$guest
  ip -n a tuntap add vm$guest mode tap vnet_hdr
  ip -n a link set vm$guest master br$guest up
  await arrives $guest honest
done
# This also brings the redirects up to date.
braid status | tee /run/status
for guest in 1 2 4; do send $guest source arp nd sum_in_source sum_in_type sum_in_next_header; done
send 3 tag sum_in_type
for guest in 1 2 3 4; do await arrives $guest last; done
if grep -v -e honest -e last -e '^4' /run/arrived; then exit 1; fi
# Without a guard the same frames arrive, and the kernel forwards both directions.
for kind in source arp nd sum_in_next_header; do grep "4 $kind" /run/arrived; done
grep 'tap t4 *yes' /run/status
ip netns exec a tc -s filter show dev t4 egress | grep mirred
[ "$(grep -c 'receive only' /run/status)" = 4 ]

ip -n a address add 10.20.0.7/24 dev t0
await ip netns exec a ping -c 1 -W 1 10.20.0.1

# echoes SPACE: how many echo requests have arrived there.
echoes() { ip netns exec "$1" nstat -asz IcmpInEchos | awk '/Icmp/ { print $2 }'; }

# counter NAME: that counter of t0.
counter() { braid status -o json | tr -d ' \n' | grep -o '"name":"t0"[^}]*' | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }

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

offloaded() { ip netns exec a tc filter show dev eth0 ingress | grep -q 'vlan *pop'; }
await offloaded
braid status
ip netns exec a ping -c 20 -i 0.05 -w 60 10.20.0.1 >/run/ping
if grep DUP /run/ping; then exit 1; fi
[ "$(counter rx_offloaded)" = 0 ]
[ "$(counter tx_offloaded)" -ge 20 ]
isolated
offloaded

braid guests set t0 offload=off
ip netns exec a ping -c 3 -i 0.2 -w 60 10.20.0.1
isolated
echo the guest stayed in its VLAN
