#!/bin/bash
# Stands in for the programs that guest-network calls, by the name under which it is linked. The
# interfaces, addresses and routes are real. As with VFIO, the NIC is gone while the service runs, and
# returns with a new index, under the name $UDEV_NAME if that is set.
set -u
STATE=/run/guest-system

# plug NAME MAC
plug() {
  ip link add "$1" address "$2" type veth peer name "to-$1" && ip link set "to-$1" up
}

run_node() {
  if [ -e $STATE/unusable-nic ]; then
    ip tuntap add ssi0 mode tap
  elif [ ! -e /sys/class/net/ssi0 ]; then
    ip link delete eth0 && plug ssi0 02:00:00:00:00:01 && ip link set ssi0 up
    install -D /dev/null /run/braid/vfio/nic
    run_networkd
  fi
}

stop_node() {
  ! rm /run/braid/vfio/nic 2>/dev/null || plug "${UDEV_NAME:-eth0}" 02:00:00:00:00:01
}

# Like networkd, it removes the rules of other programs.
run_networkd() {
  local name=ssi0 file=/run/systemd/network/0-braid-ssi0.network
  [ -e $file ] || name=eth0 file=/run/systemd/network/10-netplan-lan.network
  [ -e $file ] && [ -e /sys/class/net/$name ] || return 0
  ip rule delete table 100 2>/dev/null
  ip link set $name up && ip address replace "$(sed -n 's/^Address=//p' $file)" dev $name
}

run_systemctl() {
  case $* in
    'start braid-guest')
      guest-network before-start && run_node && guest-network after-start && return
      stop_node
      SERVICE_RESULT=exit-code guest-network after-stop
      return 1
      ;;
    'stop braid-guest') stop_node ;;
    'start braid-guest-ifup') [ ! -e /run/braid-guest-network/interfaces ] || guest-network ifup ;;
    *' enable braid-guest') touch $STATE/enabled ;;
    *' disable braid-guest') rm -f $STATE/enabled ;;
    *' is-enabled braid-guest') [ -e $STATE/enabled ] ;;
    *' is-active '*.path) return 3 ;;
    'show '*' systemd-networkd-wait-online.service') cat $STATE/wait-online 2>/dev/null ;;
  esac
}

# ifup [-i FILE] NAME, for a file with one stanza
run_ifup() {
  local file=/etc/network/interfaces key value
  [ "$1" != -i ] || { file=$2 && shift 2; }
  grep -q "^iface $1 " "$file" && ip link set "$1" up || return
  while read -r key value; do
    case $key in
      address) ip address add "$value" dev "$1" ;;
      up) IFACE=$1 sh -c "$value" ;;
    esac || return
  done <"$file"
  echo "$1=$1" >/run/network/ifstate
}

echo "${0##*/} $*" >>$STATE/calls
case ${0##*/} in
  plug) plug "$@" ;;
  systemctl) run_systemctl "$@" ;;
  udevadm) [[ $1 != settle || ! -e $STATE/settle ]] || sh $STATE/settle ;;
  networkctl) run_networkd ;;
  ifup) run_ifup "$@" ;;
  ifdown) ip address flush dev "${!#}" && : >/run/network/ifstate ;;
  sleep) /bin/sleep 0.05 ;;
  systemd-run)
    [[ $* != *--path-property* ]] || exit 0
    while [[ $1 == --* ]]; do shift; done
    "$@"
    ;;
esac
