# What a verb needs of the machine. Verbs check it before they install or build. Sourced, not run.
# shellcheck shell=bash

os_release() {
  sed -n "s/^$1=//p" /etc/os-release 2>/dev/null | tr -d "\"'" || true
}

# Debian's major version. It is 0 on other systems, which take the guests' kernels and QEMU from Debian 13.
DEBIAN_RELEASE=0
if [ "$(os_release ID)" = debian ]; then
  DEBIAN_RELEASE=$(os_release VERSION_ID)
  : "${DEBIAN_RELEASE:=99}" # testing and unstable have no number
fi

# Each check_NAME calls its argument with the problem and the remedy if the machine lacks that.

check_system() {
  local version name
  version=$(os_release VERSION_ID)
  case "$(os_release ID) $(os_release ID_LIKE)" in
    debian\ *) [ "$DEBIAN_RELEASE" -lt 12 ] || return 0 ;;
    ubuntu\ *) [ "${version%%.*}" -lt 22 ] || return 0 ;;
    *debian* | *ubuntu*) return 0 ;;
  esac
  name=$(os_release PRETTY_NAME)
  "$1" "./dev installs Debian's packages, and does not support ${name:-this system}" \
    "use the Dockerfile, whose first lines say how, or Debian 12, Ubuntu 22.04 or a later one; with a JDK 25 and Maven 3.10, 'mvn verify' works anywhere"
}

check_root() {
  is_root || "$1" "the benchmarks, the soaks and the parts of the tests need root" \
    "run it with sudo"
}

check_namespaces() {
  local error
  if is_root; then
    unshare --net --mount mount -n -t sysfs sysfs /sys 2>/dev/null ||
      "$1" "network and mount namespaces cannot be made" "start a container with --privileged"
  # 'ip netns' mounts a sysfs, which a container can forbid by itself.
  elif ! error=$(unshare --map-root-user --net --mount mount -n -t sysfs sysfs /sys 2>&1); then
    "$1" "this user may not use user namespaces ($error)" "$(user_namespace_remedy)"
  fi
}

user_namespace_remedy() {
  if grep -qsx 1 /proc/sys/kernel/apparmor_restrict_unprivileged_userns; then
    cat <<TEXT
AppArmor restricts them. This allows them for this script and what it starts:
  echo 'abi <abi/4.0>, profile braid-$EUID "$ROOT/dev" flags=(unconfined) { userns, }' | sudo tee /etc/apparmor.d/braid-$EUID
  sudo apparmor_parser -r /etc/apparmor.d/braid-$EUID
Start the tests of your own project with 'aa-exec -p braid-$EUID mvn test'.
TEXT
  else
    echo "run this one command with sudo, which needs no user namespace; start a container with --privileged"
  fi
}

check_tun() {
  local remedy="run 'modprobe tun' as root, and start a container with --privileged"
  if [ -c /dev/net/tun ] && ! { [ -r /dev/net/tun ] && [ -w /dev/net/tun ]; }; then
    remedy="allow it for this user until the next boot: sudo setfacl -m u:$EUID:rw /dev/net/tun (package acl)"
  fi
  { [ -c /dev/net/tun ] && true <>/dev/net/tun; } 2>/dev/null || "$1" "/dev/net/tun cannot be opened" "$remedy"
}

# first_unwritable PATH...: prints the first directory, lock or stamp in them that another user has made.
first_unwritable() {
  find -H "$@" \( -type d -o -name lock -o -name '*.from' -o -name '*.fingerprint' \) \
    ! -user "$EUID" ! -writable -print -quit 2>/dev/null || true
}

# An earlier run with sudo leaves files that an ordinary user cannot replace.
check_ownership() {
  local path=$CACHE take
  ! is_root || return 0
  take="sudo chown -R $EUID:$(id -g)"
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  [ ! -w "$path" ] || path=$(first_unwritable "$CACHE"/{lock,guest,app,jars,apt,trixie,installed,node-linters})
  if [ -n "$path" ]; then
    "$1" "the cache cannot be written: $path belongs to $(stat -c %U "$path")" \
      "set BRAID_CACHE to a directory of your own$([ ! -e "$CACHE" ] || echo ", or take this one with: $take ${CACHE@Q}")"
  fi
  path=$ROOT
  module_files target
  [ ! -w "$path" ] || path=$(first_unwritable "$ROOT"/target "${FILES[@]}")
  if [ -n "$path" ]; then
    "$1" "the checkout cannot be built: $path belongs to $(stat -c %U "$path")" \
      "make a clone of your own, or take this one with: $take ${ROOT@Q}"
  fi
}

# Only a call of io_uring_setup also finds a seccomp filter. Every Debian and Ubuntu has Perl.
check_io_uring() {
  local error
  error=$(perl -e 'my $params = "\0" x 120; print $! if syscall(425, 1, $params) < 0')
  [ -z "$error" ] || "$1" "io_uring is not available ($error)" \
    "put 'kernel.io_uring_disabled = 0' into /etc/sysctl.d/90-braid.conf and run 'sysctl --system'; start a container with --privileged"
}

# The limit of this process's memory in MiB: that of the machine, or a lower one of a cgroup around it.
memory_limit() {
  local path
  {
    awk '/^MemTotal:/ { printf "%.0f\n", $2 * 1024 }' /proc/meminfo
    cat /sys/fs/cgroup/memory/memory.limit_in_bytes
    path=$(sed -n 's/^0:://p' /proc/self/cgroup)/
    while [[ $path = */* ]]; do
      path=${path%/*}
      cat "/sys/fs/cgroup$path/memory.max"
    done
  } 2>/dev/null | awk '/^[0-9]+$/ && (!least || $1 < least) { least = $1 } END { printf "%d\n", least / 1048576 }' || true
}

check_memory() {
  local limit
  limit=$(memory_limit)
  # A machine with 2 GiB reports somewhat less.
  [ "$limit" -ge 1800 ] ||
    "$1" "there are $limit MiB of memory, and the build and the demo need 2 GiB" "give this machine or container more memory"
}

# check_room REPORT FOLDER MEBIBYTES REMEDY: the folder need not exist.
check_room() {
  local path=$2 free
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  free=$(df -m --output=avail "$path" | tail -n 1 | tr -d ' ')
  [ "$free" -ge "$3" ] || "$1" "$2 has $free MiB free, and needs $3" "$4"
}

# check_disk REPORT [SUBJECTS]
check_disk() {
  local for_checkout=400 for_cache=200
  [ ! -d "$ROOT/target/app" ] || for_checkout=100
  [[ -e $CACHE/guest/jre.squashfs || ${2:-} != *guests* ]] || for_cache=2000
  check_room "$1" "$ROOT" $for_checkout "make room there"
  check_room "$1" "$CACHE" $for_cache "make room there, or set BRAID_CACHE to a folder on another disk"
}

# A class path names about a hundred files, separated by colons, and Linux limits an argument to 128 KiB.
check_paths() {
  local path
  for path in "$ROOT" "$CACHE"; do
    if [[ $path = *:* || ${#path} -gt 500 ]]; then
      "$1" "Java's class path cannot hold $path" "use a path without a colon, and with at most 500 characters"
    fi
  done
}

# What the wiring with namespaces needs.
NAMESPACE_CHECKS=(namespaces tun io_uring)
# shellcheck disable=SC2034  # used by dev
ALL_CHECKS=(system root "${NAMESPACE_CHECKS[@]}")

# refuse WHAT REMEDY: stops for lack of a privilege, and names the commands that need none.
refuse() {
  die "$1" "$2"$'\n'"[dev] These need no privilege: ./dev demo, ./dev vm --cluster, ./dev conformance and ./dev test."
}

# require CHECK...: stops at the first that fails.
require() {
  local check
  for check; do
    case $check in
      root | namespaces | tun | io_uring) "check_$check" refuse ;;
      *) "check_$check" die ;;
    esac
  done
}

print_problem() { echo "$1"; }

# problems_of CHECK...: prints a line for each that fails.
problems_of() {
  local check
  for check; do
    "check_$check" print_problem
  done
}
