#!/bin/bash
# A user's script for './dev vm --run'. VmScriptTest runs it, with the command's words in VM and the
# wiring in WIRING. It ends with 42, which the command has to pass on.
set -euo pipefail
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2' ERR
exec </dev/null

vm() { eval "$VM" '"$@"'; }

awkward="a 'b' \"c\" \$d *"
status=0
# shellcheck disable=SC2016  # for the guest's shell
said=$(vm exec guest -- sh -c 'printf %s "$0"; exit 7' "$awkward") || status=$?
[ "$said $status" = "$awkward 7" ]
[ "$(vm exec pc1 -- sha256sum </bin/bash)" = "$(sha256sum </bin/bash)" ]

vm pull alpha
[[ $(vm status) = *"its cable is pulled"* ]]
vm exec guest -- sh -c 'until ping -c 1 -W 1 pc1; do sleep 0.1; done; iperf3 -c pc2 -t 1'
[[ $(vm exec beta -- braid nics) = *alpha* ]]

echo hello | vm exec guest -- sh -c 'cat >/run/old'
vm exec guest -- reboot
until vm exec guest -- test ! -e /run/old; do sleep 1; done
vm exec guest -- timeout 300 sh -c 'until ping -c 1 -W 1 pc1; do sleep 1; done; braid status'

said=$(vm exec alpha -- hostname 2>&1) || true
case $WIRING in
  sockets) [[ $said = *"needs the wiring 'namespaces'"* ]] ;;
  *) [ "$said" = alpha ] ;;
esac

echo "all checks hold"
exit 42
