# Chooses how test clusters are wired: with namespaces, or with sockets, which needs no privilege.
# The Java commands read the choice from BRAID_WIRING, and announce it. Sourced, not run.
# shellcheck shell=bash

# choose_wiring ARGUMENT...: the option --wiring comes first, then BRAID_WIRING, then what the machine allows.
choose_wiring() {
  local wiring=${BRAID_WIRING:-} previous='' word
  for word; do
    # The demo 'wiring' names its topologies with the same option.
    case "$previous $word" in
      *" --") break ;;
      "--wiring namespaces" | *" --wiring=namespaces") wiring=namespaces ;;
      "--wiring sockets" | *" --wiring=sockets") wiring=sockets ;;
    esac
    previous=$word
  done
  require system
  case $wiring in
    namespaces) require "${NAMESPACE_CHECKS[@]}" ;;
    sockets) ;;
    '') if [ -z "$(problems_of "${NAMESPACE_CHECKS[@]}")" ]; then wiring=namespaces; else wiring=sockets; fi ;;
    *) die "BRAID_WIRING is $wiring" "give namespaces or sockets, or unset it" ;;
  esac
  export BRAID_WIRING=$wiring
}

# needs_namespaces WHAT: stops if the wiring is that of sockets.
needs_namespaces() {
  [ "$BRAID_WIRING" = sockets ] || return 0
  say "$1 needs network namespaces, TUN and io_uring"
  require "${NAMESPACE_CHECKS[@]}"
  refuse "the wiring 'sockets' was asked for" "leave out --wiring, and unset BRAID_WIRING"
}

# check_demo ARGUMENT...: stops if the demo that they name cannot run here.
check_demo() {
  while [ $# -gt 0 ]; do
    case $1 in
      --wiring | --json | --guest) shift ;;
      migrate) needs_root "the demo migrate" "post-copy handles the kernel's page faults, which a user namespace may not" ;;&
      failover | cluster | wiring | bridge | migrate | vtd) needs_namespaces "the demo $1" ;;
    esac
    shift || true
  done
}

# starts_cluster ARGUMENT...: whether these options of './dev vm' ask for the cluster. All but two do.
starts_cluster() {
  while [ $# -gt 0 ]; do
    case $1 in
      --guest | --wiring) shift ;;
      --guest=* | --wiring=*) ;;
      *) return 0 ;;
    esac
    shift || true
  done
  return 1
}

# check_targets ARGUMENT...: stops if one of the conformance targets among them cannot run here.
check_targets() {
  local target
  for target; do
    case $target in
      device:braid | driver:braid) ;;
      all | device:ovs | driver:dpdk) needs_root "the target $target" "it reserves huge pages for DPDK" ;;&
      all | device:* | driver:*) needs_namespaces "the target $target" ;;
    esac
  done
}

# Prints why the tests tagged 'real' cannot all run, or nothing if they can.
obstacles_of_real_tests() {
  {
    is_root || echo "this user is not root"
    problems_of "${NAMESPACE_CHECKS[@]}"
    [ "${BRAID_WIRING:-}" != sockets ] || echo "BRAID_WIRING is sockets"
  } | sed 's/^/  - /'
}
