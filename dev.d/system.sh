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
  if [ "$(uname -sm)" != "Linux x86_64" ]; then
    "$1" "this is $(uname -sm)" "use Linux on x86-64; Braid runs nowhere else"
    return
  fi
  version=$(os_release VERSION_ID)
  case "$(os_release ID) $(os_release ID_LIKE)" in
    debian\ *) [ "$DEBIAN_RELEASE" -lt 12 ] || return 0 ;;
    ubuntu\ *) [ "${version%%.*}" -lt 22 ] || return 0 ;;
    *debian* | *ubuntu*) return 0 ;;
  esac
  name=$(os_release PRETTY_NAME)
  "$1" "./dev installs Debian's packages, and does not support ${name:-this system}" \
    "use Debian 12, Ubuntu 22.04 or a later one; elsewhere 'mvn verify' builds and tests with a JDK 25"
}

check_root() {
  [ "$(id -u)" = 0 ] || "$1" "namespaces and virtual machines need root" "run it with sudo; 'mvn verify' needs no root"
}

check_namespaces() {
  unshare --net --mount true 2>/dev/null ||
    "$1" "network and mount namespaces cannot be made" "run as root, and start a container with --privileged"
}

check_tun() {
  { [ -c /dev/net/tun ] && true <>/dev/net/tun; } 2>/dev/null ||
    "$1" "/dev/net/tun cannot be opened" "run 'modprobe tun', and start a container with --privileged"
}

# Only a call of io_uring_setup also finds a seccomp filter. Every Debian and Ubuntu has Perl.
check_io_uring() {
  local error
  error=$(perl -e 'my $params = "\0" x 120; print $! if syscall(425, 1, $params) < 0')
  [ -z "$error" ] || "$1" "io_uring is not available ($error)" \
    "put 'kernel.io_uring_disabled = 0' into /etc/sysctl.d/90-braid.conf and run 'sysctl --system'; start a container with --privileged"
}

# What the verbs with nodes and guests need.
# shellcheck disable=SC2034  # used by dev and doctor.sh
ALL_CHECKS=(system root namespaces tun io_uring)

# require CHECK...: stops at the first that fails.
require() {
  local check
  for check; do
    "check_$check" die
  done
}
