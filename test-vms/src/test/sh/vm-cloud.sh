#!/bin/bash
# A user's scripts for './dev vm --run' with a cloud image. CloudGuestTest runs the function that CASE
# names, with the command's words in VM and its build directory in TARGET.
set -Eeuo pipefail
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2' ERR
exec </dev/null

vm() { eval "$VM" '"$@"'; }
guest() { vm exec guest -- "$@"; }

# eventually SCRIPT: repeats it in the guest until it succeeds.
eventually() { guest timeout 300 sh -c "until $1; do sleep 1; done"; }

# fails_over DEVICES: pulls the cable of the guest's host, while Braid's driver has that many devices.
fails_over() {
  vm pull alpha
  borrows "$1"
}

# borrows DEVICES: the guest is online through another host, and Braid's driver has that many devices.
borrows() {
  eventually 'braid status | grep -E "^alpha/lan +down"'
  eventually 'braid status | grep -E "^(beta|gamma)/lan +active"'
  eventually 'ping -c 1 -W 1 pc1'
  guest ping -c 3 pc1
  guest braid status
  [ "$(guest ls /sys/bus/pci/drivers/vfio-pci | grep -c :)" = "$1" ]
  [[ $(guest ip route get 10.77.0.1) = *"dev ssi0"* ]]
}

# Commands fail while the guest boots.
reboots() {
  local id=/proc/sys/kernel/random/boot_id before now end=$((SECONDS + 900))
  before=$(guest cat $id)
  guest reboot
  until now=$(guest cat $id || true) && [[ -n $now && $now != "$before" ]]; do
    [ $SECONDS -lt $end ]
    sleep 5
  done
}

one_device() {
  vm braid alpha bond set all mode=balance-alb
  fails_over 1
  # The guest would have needed minutes to train an archive of its own.
  guest cat /usr/lib/braid/braid-client.jsa | cmp - "$TARGET/vm-cluster/seed/braid-client.jsa"
}

per_nic() {
  local console=$TARGET/vm-logs/vm1.log printed
  guest braid bond set ssi mode=balance-alb --save
  fails_over 3
  grep -a 'ssi0: .*/lan -> ' "$console"

  # cloud-init waits for the network in each boot, and the cable is still out.
  reboots
  borrows 3
  guest braid status | grep '^ssi0 .*balance-alb'
  [ "$(guest systemctl show -P TimeoutStartUSec braid-guest)" = 10min ]

  printed=$(wc -l <"$console")
  vm repair alpha
  eventually 'braid status | grep -E "^alpha/lan +(active|standby)"'
  vm pull beta
  vm pull gamma
  eventually 'braid status | grep -E "^alpha/lan +active"'
  # Commands still reach a guest that is cut off.
  vm pull alpha
  eventually '! ping -c 1 -W 1 pc1'
  tail -n "+$printed" "$console" | grep -a 'ssi0: .*/lan -> '
}

takes_commands() {
  local status=0 said address words=("a 'b' \"c\" \$d *" '' $'e\nf')
  guest test -d /sys/firmware/efi
  [ "$(guest cloud-id)" = nocloud ]
  # shellcheck disable=SC2016  # for the guest's shell
  said=$(guest sh -c 'printf "[%s]" "$@"; exit 7' sh "${words[@]}") || status=$?
  [ "$said $status" = "$(printf '[%s]' "${words[@]}") 7" ]
  [ "$(guest sh -c 'echo output; echo error >&2' 2>&1 >/dev/null)" = error ]
  [ "$(guest sha256sum </bin/bash)" = "$(sha256sum </bin/bash)" ]

  [ "$(stat -Lc %a "$TARGET"/vm-cluster{,/guest-key} | xargs)" = '700 600' ]
  [[ $(guest passwd --status tester) = 'tester P '* ]]
  guest systemctl start ssh
  address=$(vm status | awk '$1 == "guest" { print $2 }')
  said=$(vm exec beta -- ssh -F none -i "$TARGET/vm-cluster/guest-key" -o BatchMode=yes \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "tester@$address" sudo id -u)
  [ "$said" = 0 ]
}

"$CASE"
echo "all checks hold"
# The command has to pass a failure on.
[ "$CASE" != per_nic ] || exit 42
