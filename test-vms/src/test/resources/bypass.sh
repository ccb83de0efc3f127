#!/bin/sh
# Runs in user-mode Linux, for BypassKernelsTest; UmlScript says what it finds there.
# A guest of node a borrows the uplink of b's protected bridge, untagged and in VLAN 20.
set -eu
trap 'tail -n 30 /run/a.log /run/b.log' EXIT
modprobe -d /run/modules -a ipv6 bridge veth tun 8021q crc32c_generic nf_tables sch_ingress cls_bpf cls_u32 act_mirred
braid=${app:?}/bin/braid
step() { echo "$(cut -d' ' -f1 /proc/uptime) $*"; }

for name in lan a b own; do space $name; done
ip -n b link add vmbr0 address 02:00:00:00:00:02 up type bridge
ip -n b link add eth0 master vmbr0 up type veth peer name wire netns lan
ip -n b link add eth1 up type veth peer name eth1 netns a
ip -n a link set eth1 up
ip -n a address add 10.9.0.1/24 dev eth1
ip -n b address add 10.9.0.2/24 dev eth1
# station SPACE INTERFACE NUMBER
station() {
  ip -n "$1" link set "$2" up
  ip -n "$1" link add tagged link "$2" up type vlan id 20
  ip -n "$1" address add "10.1.0.$3/24" dev "$2"
  ip -n "$1" address add "10.20.0.$3/24" dev tagged
}
station lan wire 1
station b vmbr0 2
ip -n b route add default via 10.1.0.1

"$braid" certs init --out /run/ca
# start NODE NUMBER: with the further settings on standard input.
start() {
  cat >"/run/$1.yaml" <<END
$(cat)
node: $1
fabric: {listen: "10.9.0.$2:7440", ca: /run/$1/ca.pem, cert: /run/$1/$1.pem, key: /run/$1/$1.key}
directory: {kind: file, path: /run/directory}
control: /run/$1.sock
state: /run/$1.json
END
  "$braid" certs issue --ca /run/ca --node "$1" --out "/run/$1"
  ip netns exec "$1" "$braid" node --config "/run/$1.yaml" >"/run/$1.log" 2>&1 &
  await grep 'node is ready' "/run/$1.log"
}
start b 2 <<END
nics: {lan: {packet: auto, host-access: true}}
bridges: {vmbr0: {members: ["*"]}}
END
start a 1 <<END
bonds: {far: {members: [b/lan], ccm: 1s}}
guests: {t0: {tap: t0, bond: far}}
END
station a t0 7

tap_is() { bridge -n b link show dev brd-lan | grep "state $1"; }
answers() {
  await ip netns exec a ping -c 1 -W 1 "$1"
  ip netns exec a ping -c 3 -i 0.05 -w 30 -s 1472 "$1" >/run/ping
  if grep DUP /run/ping; then exit 1; fi
}
# rules_hold NUMBER...: a rule for the uplink protects these stations, and no rule stops the way to the LAN.
rules_hold() {
  for number; do answers "10.1.0.$number"; done
  for number; do answers "10.20.0.$number"; done
  ip netns exec b nft 'table bridge test {
    chain pre { type filter hook prerouting priority 0; iifname eth0 meta length gt 1000 drop; }
    chain post { type filter hook postrouting priority 0; oifname eth0 meta length gt 1000 drop; }; }'
  for net in 10.1.0 10.20.0; do
    for number; do
      for from in lan a; do
        if ip netns exec $from ping -c 3 -i 0.05 -W 0.3 -s 1472 "$net.$number"; then exit 1; fi
      done
    done
    answers $net.1
  done
  ip netns exec b nft delete table bridge test
}

step tc filters, and a filter of another program behind them
await tap_is disabled
tc -n b filter add dev eth0 ingress protocol ip u32 match u32 0 0 flowid 1:1
rules_hold 2
tap_is disabled

step a filter of another program before them
tc -n b filter add dev eth0 ingress pref 1 protocol ip u32 match u32 0 0 flowid 1:1
await tap_is forwarding
rules_hold 2

step a guest of the lender
"$braid" guests add own tap=own nic=lan --socket /run/b.sock
tc -n b filter del dev eth0 ingress pref 1
ip -n b link set own netns own
station own own 3
rules_hold 2 3

step more stations than a filter can list
ip netns exec a perl - "$(ip netns exec a cat /sys/class/net/t0/ifindex)" <<'END'
socket(my $wire, 17, 3, 0) or die $!;    # AF_PACKET, SOCK_RAW
bind($wire, pack('S x2 i x12', 17, $ARGV[0])) or die $!;
for (1 .. 3000) {
  syswrite $wire, pack('H16 N n x46', '0200000000fe0600', $_, 0x88b6);
  select undef, undef, undef, 0.1 unless $_ % 50;
}
END
await grep 'more than 2048 stations' /run/b.log
ip -n a link set t0 address 02:00:00:00:00:77
rules_hold 2 3
echo the rules held
