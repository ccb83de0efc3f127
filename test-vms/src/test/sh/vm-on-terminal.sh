#!/bin/bash
# Uses './dev vm' through a terminal, as a person does. The part 'rootless' runs it as an ordinary user.
# It is no JUnit test, because those run while './dev test' holds the checkout's lock.
# usage, in the checkout's root: vm-on-terminal.sh DEBIAN-DISK [CASE...]
set -euo pipefail

disk=$1
shift
work=$(mktemp -d)
screen=$work/screen
trap '[ $? = 0 ] || tail -n 50 "$screen" | cat -v; jobs -pr | xargs -r kill -KILL; rm -rf "$work"' EXIT

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# eventually COMMAND...: repeats it until it succeeds, for five minutes at most.
eventually() {
  local end=$((SECONDS + 300))
  until "$@"; do
    [ $SECONDS -lt $end ] || fail "$*"
    sleep 0.5
  done
}

# boot ARGUMENT...: starts './dev vm' on a new terminal. Its processes inherit VM_TEST.
boot() {
  rm -f "$work/keys"
  mkfifo "$work/keys"
  exec 3<>"$work/keys"
  : >"$screen"
  seen=0
  env --default-signal VM_TEST="$work" SHELL=/bin/bash \
    script -qefc "echo \$\$ >$work/pid; exec ./dev vm ${*@Q}" /dev/null <&3 >>"$screen" 2>&1 &
  terminal=$!
}

# press TEXT: later checks see only what appears from now on.
press() {
  seen=$(stat -c %s "$screen")
  printf '%b' "$1" >&3
}

new_text() { tail -c "+$((seen + 1))" "$screen" | sed 's/\x1b\[[0-9;]*m//g'; }

on_screen() {
  local runs=yes
  [ -e "/proc/$terminal" ] || runs=
  grep -aqE -- "$1" <(new_text) && return
  [ -n "$runs" ] || fail "the command ended without '$1'"
  return 1
}

shows() { eventually on_screen "$1"; }

# guest_prints COMMAND PATTERN
guest_prints() {
  press "$1; echo status=\$?\n"
  shows 'status=[0-9]'
  on_screen "$2"
}

processes() { grep -lszxF "VM_TEST=$work" /proc/[0-9]*/environ | sed s/environ/cmdline/ || true; }
nothing_runs() { [ -z "$(processes)" ]; }

# ends_with STATUS: and leaves no process and no directory.
ends_with() {
  local status=0
  eventually nothing_runs
  wait "$terminal" || status=$?
  [ $status = "$1" ] || fail "exit status $status instead of $1"
  ! compgen -G "/tmp/braid-$(cat "$work/pid")-*" || fail "files are left"
  refuses 'no cluster runs' pull alpha
  grep -ao '\[vm .*' "$screen" || true
}

# refuses MESSAGE ARGUMENT...
refuses() {
  local output
  ! output=$(./dev vm "${@:2}" 2>&1) || fail "vm ${*:2} succeeded"
  [[ $output = *"$1"* ]] || fail "vm ${*:2}: $output"
}

# page_has PATH PATTERN
page_has() {
  local page status=0
  exec {page}<>"/dev/tcp/127.0.0.1/$port"
  printf 'GET %s HTTP/1.0\r\nHost: 127.0.0.1:%s\r\n\r\n' "$1" "$port" >&$page
  timeout 10 grep -aqE "$2" <&$page || status=$?
  exec {page}>&-
  return $status
}

# A stand-in for the browser notes the address.
open_page() {
  printf '#!/bin/sh\necho "$@" >%s\n' "$work/url" >"$work/xdg-open"
  chmod +x "$work/xdg-open"
  PATH=$work:$PATH ./dev vm page
  port=$(sed -n 's,^http://127.0.0.1:\([0-9]*\)/$,\1,p' "$work/url")
  [[ $(ss -Hltn "sport = $port" | awk '{ print $4 }') =~ ^[^.]*127\.0\.0\.1]?:$port$ ]] ||
    fail "the page is not on loopback alone"
  eventually page_has / '<title>'
}

# guest_uses PATTERN: waits until the guest's status names such a host, and sets 'lender' to it.
guest_uses() {
  eventually guest_prints 'braid status' "^($1)/lan +active"
  lender=$(new_text | grep -aoE "^($1)/lan +active" | cut -d / -f 1)
  eventually guest_prints 'ping -c 1 -W 2 10.77.0.1' 'status=0'
}

ping_outlives_a_pulled_cable() {
  shows 'has its network, at 10.77.0.2'
  guest_uses alpha
  press 'ping 10.77.0.1\n'
  shows 'bytes from 10.77.0.1'
  ./dev vm pull alpha
  # The first answer could have been on its way.
  for _ in 1 2 3; do
    press ''
    shows 'bytes from 10.77.0.1'
  done
  press '\003'
  shows 'packets transmitted'
  guest_uses 'beta|gamma'
}

case_cluster() {
  local first other=beta
  boot --cluster
  ping_outlives_a_pulled_cable
  open_page
  eventually page_has /events "\"name\":\"$lender/lan\"[^{}]*\"active\":true"
  ./dev vm braid "$lender" nics -o json | grep -F alpha >/dev/null
  refuses "there is no host 'delta'" pull delta
  refuses 'the guest runs on alpha' power-off alpha

  first=$lender
  [ "$first" != beta ] || other=gamma
  ./dev vm power-off "$first"
  ./dev vm power-off "$first"
  refuses "$first is off" braid "$first" status
  guest_uses $other
  ./dev vm repair "$first"
  ./dev vm silence $other
  guest_uses "$first"
  ./dev vm silence alpha
  ./dev vm repair alpha
  guest_uses alpha
  grep -aqE 'ssi0: alpha/lan -> (beta|gamma)/lan' "$screen" || fail "no failover has appeared on the console"
  press 'poweroff\n'
  ends_with 0
}

case_per_nic_and_closed_terminal() {
  boot --cluster --per-nic
  ping_outlives_a_pulled_cable
  guest_prints 'ls /sys/bus/pci/drivers/vfio-pci | grep -c :' '^3\s*$'
  kill -KILL "$terminal"
  ends_with 137
}

case_debian_disk() {
  local before
  [ -w "$disk" ] || fail "an unchanged disk proves nothing unless this user may write it"
  before=$(cksum "$disk")
  boot --cluster --disk "$disk"
  shows 'has its network, at 10.77.0.1[0-9][0-9]'
  shows 'Debian has reached the gateway and written its disk'
  press '\001x'
  ends_with 0
  [ "$(cksum "$disk")" = "$before" ] || fail "the disk has changed"
}

case_append_and_kill() {
  boot --append 'one two' --per-nic
  shows 'has its network'
  guest_prints 'cat /proc/cmdline' 'one two'
  guest_prints 'ls /sys/class/net' eth2
  eventually guest_prints 'ping -c 1 -W 2 10.77.0.1' 'status=0'
  [ -n "$(processes | xargs grep -ls qemu-system)" ] || fail "this test would not notice a QEMU that is left"
  kill -KILL "$(cat "$work/pid")"
  ends_with 137
}

case_ctrl_c() {
  boot --per-nic
  shows 'The hosts start'
  eventually test target/vm-logs/node-alpha-1.log -nt "$work/pid"
  press '\003'
  ends_with 130
  ! grep -a Exception "$screen" || fail "Ctrl-C gave a stack trace"
}

# does_not_boot OPTION MESSAGE
does_not_boot() {
  boot "$1" "$work/no image,really"
  shows "$2"
  ends_with 1
}

case_bad_images() {
  echo 'This is no image.' >"$work/no image,really"
  does_not_boot --disk "has failed with 'No bootable device"
  does_not_boot --initrd "has failed with 'Kernel panic"
  does_not_boot --kernel 'QEMU could not run the guest'
}

case_plain() {
  boot
  shows 'ssi0 is up'
  sh -ec "$(grep -ao '.* link set to-alpha down' "$screen")"
  eventually guest_prints 'ping -c 1 -W 2 10.77.0.1' 'status=0'
  press 'poweroff -f\n'
  ends_with 0
}

names=${*:-$(compgen -A function case_)}
for name in $names; do
  echo "${name#case_} begins at $SECONDS s"
  "case_${name#case_}"
done
echo "passed in $SECONDS s"
