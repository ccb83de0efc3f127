# The parts of the tests: what each installs and runs. parts.txt says which tests belong to each.
# Sourced, not run.
# shellcheck shell=bash

# The modules by what their tests run: nodes, code in virtual time, and guests. All others are libraries.
NODE_MODULES=node/control,node/daemon,node/cli,conformance/tests
SIMULATED_MODULES=ssi-netstack,evaluation/simulation
GUEST_TEST_MODULES=test-vms,evaluation/bench

part_names() {
  awk '/^[a-z]/ { print $1 }' "$ROOT/dev.d/parts.txt"
}

# part_tests [MODULES [OPTION...]]: runs the tests of the current part, by default in all its modules.
part_tests() {
  local group tags modules
  read -r _ group tags < <(grep "^$PART " "$ROOT/dev.d/parts.txt")
  case $group in
    guests) modules=$GUEST_TEST_MODULES ;;
    others) modules=$(modules_except "$GUEST_TEST_MODULES") ;;
  esac
  tests_of "${1:-$modules}" -Preal -Dgroups="$tags" "${@:2}"
}

need_default_tests() {
  need_guests
  need_packages "the tests of captures" tshark
  need_packages "the tests of protected bridges" nftables
  need_packages "the test of libvirt's XML" libvirt0 libxml2-utils
}

need_long_tests() {
  need_default_tests
  need_bench
  need_libvirt
  need_bridge_users
  need_prometheus
  need_browser
  need_packages "the tests of completion" fish zsh
  need_packages "the tests of network boot" dnsmasq-base ipxe-qemu ovmf u-boot-qemu u-boot-tools
  need_packages "the tests with network daemons" keepalived dnsmasq-base radvd
}

need_all_tests() {
  need_linters
  need_long_tests
  need_debians
  need_bootable_debian
  need_ifupdown2
  need_network_manager
  need_kvm
}

part_default() {
  need_linters
  in_two_lanes linters
}

part_extended() {
  need_libvirt
  in_two_lanes true
}

# in_two_lanes COMMAND: runs the part's tests, and that command at a lower priority.
# Maven's own parallel build would leave a processor idle, because it tests a module only after those
# that it depends on. The guests share the processors only with work that has no deadlines.
in_two_lanes() {
  need_default_tests
  build_app
  keep_processors_awake
  in_background in_own_session stage nodes part_tests "$NODE_MODULES"
  stage libraries part_tests "$(modules_except "$NODE_MODULES,$SIMULATED_MODULES,$GUEST_TEST_MODULES")"
  wait
  in_background without_deadlines "$1"
  stage guests part_tests "$GUEST_TEST_MODULES"
  wait
}

without_deadlines() {
  renice -n 5 -p "$BASHPID" >/dev/null
  stage simulated part_tests "$SIMULATED_MODULES"
  "$1"
}

linters() {
  stage lint lint_scripts
  stage format check_format
}

long_tests() {
  need_long_tests
  need_released
  build_app
  keep_processors_awake
  stage tests part_tests
}

part_modules() { long_tests; }
part_guests() { long_tests; }
part_clusters() { long_tests; }

# These tests run Maven, which downloads. So their JVM stays in the machine's network namespace.
part_library() {
  build_app
  stage tests part_tests "" -Djvm="$JAVA_HOME/bin/java"
}

# package_tests NEED...: tests that install the package.
package_tests() {
  local need
  for need in need_default_tests "$@"; do
    "$need"
  done
  build_package
  keep_processors_awake
  stage tests part_tests
}

part_package() {
  stage site build_site
  package_tests need_long_tests need_debians
}

part_front-end() { package_tests need_debian_vm; }
part_transparent() { package_tests need_debian_vm need_network_manager need_released_package; }
part_attach() { package_tests need_debian_vm need_libvirt; }
part_hypervisor() { package_tests need_debian_vm need_ifupdown2; }
part_kvm() { package_tests need_kvm; }

# part_fuzz [CLASS OPTION...]
part_fuzz() {
  build_jars
  stage fuzz maven_tests -Pfuzz -pl conformance/tests -am -Dtest="${1:-*FuzzTest}" \
    -Dsurefire.failIfNoSpecifiedTests=false "${@:2}"
}

part_maven() {
  need_debians
  build_jars
  stage verify verify_as_ordinary_user
}

part_bare() {
  need_debians
  stage bare first_commands_on_bare_debian
}

part_rootless() {
  need_debians
  need_bootable_debian
  stage rootless first_commands_without_root
}

# It is a subset of 'default', so parts.txt does not list it.
part_fast() {
  build_jars
  stage format check_format
  stage modules maven_tests -T 2 -Pextended -Dgroups='!extended | proof'
}

# What an ordinary user gets in place of 'default'.
part_unprivileged() {
  need_linters
  part_fast
  stage lint lint_scripts
}
