# What this machine has and lacks, with the remedy. Changes nothing. Sourced, not run.
# shellcheck shell=bash

DOCTOR_LACKS=0

has() { printf '  ok    %s\n' "$1"; }

# lacks WHAT REMEDY
lacks() {
  printf '  LACKS %s\n        remedy: %s\n' "$1" "$2"
  DOCTOR_LACKS=$((DOCTOR_LACKS + 1))
}

note() { printf '  note  %s\n' "$1"; }

# doctor_packages [FURTHER PACKAGE...]
doctor_packages() {
  local package
  for package in gcc libc6-dev busybox-static cpio kmod \
    xz-utils squashfs-tools iproute2 iputils-ping iperf3 tcpdump ethtool "$@"; do
    if has_package "$package"; then
      has "package $package $(dpkg-query -W -f '${Version}' "$package")"
    else
      lacks "package $package" "./dev setup"
    fi
  done
}

doctor_kernel() {
  local check before
  for check in system "${NAMESPACE_CHECKS[@]}" ownership memory disk paths; do
    before=$DOCTOR_LACKS
    "check_$check" lacks
    [ "$DOCTOR_LACKS" != "$before" ] || has "$check"
  done
  [ -z "$(problems_of "${NAMESPACE_CHECKS[@]}")" ] ||
    note "demo, vm --cluster, conformance and test work all the same, over Unix sockets"
  if [ -c /dev/kvm ]; then
    note "/dev/kvm is there; the tests use emulation all the same, so that they run everywhere"
  else
    note "no /dev/kvm: not needed, the guests are emulated"
  fi
  note "kernel $(uname -r), $(nproc) processors, load $(cut -d' ' -f1-3 /proc/loadavg)"
  note "free under $CACHE: $(mkdir -p "$CACHE" && df -h --output=avail "$CACHE" | tail -n 1 | tr -d ' ') (about 1.5 GB are used)"
}

doctor_long_tests() {
  local file
  if [ -d "$OVS/root" ]; then
    has "Open vSwitch at $OVS"
  else
    lacks "Open vSwitch" "./dev setup"
  fi
  if [ -d "$CACHE/libvirt/root" ]; then
    has "libvirt at $CACHE/libvirt"
  else
    lacks "libvirt" "./dev setup"
  fi
  for file in prometheus/promtool debian/bookworm debian/trixie; do
    if [ -e "$CACHE/$file" ]; then has "$CACHE/$file"; else lacks "$CACHE/$file" "./dev setup"; fi
  done
}

verb_doctor() {
  local home file obstacles
  obstacles=$(obstacles_of_real_tests)
  if home=$(find_jdk); then has "JDK 25 at $home"; else lacks "a JDK 25" "./dev setup, or set JAVA_HOME"; fi
  if JAVA_HOME=$home is_recent_maven mvn || [ -d "$PRIVATE_MAVEN" ]; then has "Maven 3.10"; else lacks "Maven 3.10" "./dev setup"; fi
  if [ -z "$obstacles" ]; then doctor_packages tshark dpdk-dev; else doctor_packages; fi
  if [ -x "$QEMU10/qemu-system-x86_64" ]; then
    has "QEMU 10 at $QEMU10"
  else
    lacks "QEMU 10" "./dev setup"
  fi
  if [ -z "$obstacles" ]; then doctor_long_tests; else note "a privilege is missing, so the tools of the benchmarks and the long tests are not checked"; fi
  for file in vmlinux initramfs.cpio jre.squashfs traffic bond-choices uml-{xstate,timer,idle}.so; do
    if [ -e "$GUEST/$file" ]; then has "guest file $file"; else lacks "guest file $file" "./dev setup"; fi
  done
  doctor_kernel
  if command -v jextract >/dev/null; then
    has "jextract"
  else
    note "no jextract: only ./dev bindings wants it"
  fi
  [ "$DOCTOR_LACKS" -eq 0 ] || exit 1
}
