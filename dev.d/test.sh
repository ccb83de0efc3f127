# The three tiers of ./dev test, and what is printed of them. Sourced, not run.
# shellcheck shell=bash

TEST_LOGS=$ROOT/target/test-logs

# The modules by what their tests run: nodes, code in virtual time, and guests. All others are libraries.
NODE_MODULES=control,daemon,cli,conformance
SIMULATED_MODULES=ssi-netstack,simulation
GUEST_TEST_MODULES=test-vms,bench

need_default_tests() {
  need_guests
  need_packages "the tests of captures" tshark
  need_packages "the tests of protected bridges" nftables
  need_linters
}

need_all_tests() {
  need_default_tests
  need_bench
  need_libvirt
  need_bridge_users
  need_prometheus
  need_debians
  need_debian_vm
  need_ifupdown2
  need_browser
  need_packages "the tests of completion" fish zsh
  need_packages "the tests of network boot" dnsmasq-base ipxe-qemu ovmf
  need_packages "the tests with network daemons" keepalived dnsmasq-base radvd
}

fast_tests() {
  build_jars
  stage format check_format
  stage modules maven_tests -T 2 -DexcludedGroups=real,long
}

# Maven's own parallel build would leave a processor idle, because it tests a module only after those
# that it depends on. The guests share the processors only with work that has no deadlines.
default_tests() {
  need_default_tests
  build_app
  stage lint lint_scripts
  keep_processors_awake
  in_background in_own_session stage nodes tests_of "$NODE_MODULES" -DexcludedGroups=long
  stage libraries tests_without "$NODE_MODULES,$SIMULATED_MODULES,$GUEST_TEST_MODULES" -DexcludedGroups=long
  wait
  in_background simulated_tests_then_format
  stage guests tests_of "$GUEST_TEST_MODULES" -DexcludedGroups=long
  wait
}

simulated_tests_then_format() {
  local MAVEN=(nice -n 5 mvn)
  stage simulated tests_of "$SIMULATED_MODULES" -DexcludedGroups=long
  stage format check_format
}

# Two lanes, because one would leave a processor idle much of the time. The emulated Debians run alone:
# beside other tests, a node in them misses the deadlines of its peers and of 'braid guest enable'.
all_tests() {
  need_all_tests
  need_released
  package_files
  in_background stage package package_archive
  stage site build_site
  stage lint lint_scripts
  stage format check_format
  wait
  keep_processors_awake
  in_background in_own_session stage guests tests_of "$GUEST_TEST_MODULES" -DexcludedGroups=debian
  stage modules tests_without "$GUEST_TEST_MODULES"
  # One at a time leaves the other lane a processor.
  stage fuzz fuzz_search '*FuzzTest' -Dfuzz.forks=1
  wait
  stage debian tests_of "$GUEST_TEST_MODULES" -Dgroups=debian
}

# fuzz_tests CLASS OPTION...
fuzz_tests() {
  stage fuzz fuzz_search "$@"
}

fuzz_search() {
  local class=$1
  shift
  maven_tests -Pfuzz -pl conformance -am -Dtest="$class" -Dsurefire.failIfNoSpecifiedTests=false "$@"
}

check_format() {
  maven spotless:check
}

# tests_without MODULES OPTION...: the tests of all other modules, none of which may depend on these.
# Nodes start as users start them: from target/app, with its archive of classes.
tests_without() {
  maven_tests -pl "!${1//,/,!}" -Dbraid.app="$APP" "${@:2}"
}

# tests_of MODULES OPTION...: Maven needs the modules that these depend on in the same run, and would
# test them too. So the classes are named.
tests_of() {
  local module classes=
  for module in ${1//,/ }; do
    classes+=$(find "$ROOT/$module/src/test/java" -name '*Test*.java' -printf '%P,')
  done
  maven_tests -pl "$1" -am -Dtest="${classes%,}" -Dsurefire.failIfNoSpecifiedTests=false -Dbraid.app="$APP" "${@:2}"
}

# in_own_session COMMAND...: nodes run at nice -20, and would starve the other lane's tests. But the
# scheduler shares the processors equally among sessions (autogroup), whatever the nice values within each.
in_own_session() {
  # shellcheck disable=SC2016,SC2034  # for the inner shell; used by maven
  local MAVEN=(setsid --wait sh -c 'echo $$ >"$0" && exec mvn "$@"' "$TEST_LOGS/session")
  "$@"
  rm -f "$TEST_LOGS/session"
}

# Tests of a tree that is built. A module that fails does not keep the later ones from running;
# Maven's status is then 0 all the same, so its last words count.
maven_tests() {
  maven test --fail-never -Dmaven.main.skip -Dmaven.test.redirectTestOutputToFile "$@" |
    tee /dev/stderr | grep -ac '^\[INFO\] BUILD SUCCESS' >/dev/null
}

# stage NAME COMMAND...: runs it with its output in a log, and shows the progress. A failure is noted
# for run_tests and ends nothing.
stage() {
  local name=$1 started=$SECONDS log=$TEST_LOGS/$1.log status
  shift
  say "$name: begins, log ${log#"$ROOT"/}"
  touch "$TEST_LOGS/$name.failed" # until it has passed
  set +e
  (
    set -e
    "$@"
  ) 2>&1 | tee "$log" | grep -aE --line-buffered '^\[ERROR\] +[^ ]|Tests run:|Running braid\.(vm|bench)\.'
  status=${PIPESTATUS[0]}
  set -e
  if [ "$status" = 0 ]; then
    rm "$TEST_LOGS/$name.failed"
    say "$name: passed in $((SECONDS - started)) s"
  else
    grep -aq '^\[ERROR\]' "$log" || tail -n 100 "$log" >&2
    say "$name: FAILED after $((SECONDS - started)) s"
  fi
}

# A script's background jobs ignore Ctrl-C, and so would all that they start.
in_background() {
  (
    trap - INT QUIT
    "$@"
  ) &
}

# Ctrl-C does not reach another session.
end_test_session() {
  [ ! -f "$TEST_LOGS/session" ] || kill -- "-$(cat "$TEST_LOGS/session")" 2>/dev/null || true
}

# run_tests COMMAND...: runs its stages, then says what was slow, what failed and how long it took.
run_tests() {
  lock_checkout
  local failed
  rm -rf "$TEST_LOGS" "$ROOT"/*/target/surefire-reports
  mkdir -p "$TEST_LOGS"
  trap end_test_session EXIT
  "$@"
  trap - EXIT
  slowest_classes
  failed_tests
  failed=$(find "$TEST_LOGS" -name '*.failed' -printf '%f ' | sed 's/\.failed//g')
  if [ -n "$failed" ]; then
    say "FAILED after $SECONDS s: $failed(logs in ${TEST_LOGS#"$ROOT"/})"
    return 1
  fi
  say "passed in $SECONDS s"
}

slowest_classes() {
  say "the ten slowest classes:"
  sed -n 's/.*Time elapsed: \([0-9.,]*\) s.* -- in \(.*\)/\1 \2/p' "$TEST_LOGS"/*.log | tr -d , |
    LC_ALL=C sort -rn | awk 'NR <= 10 { printf "%8d s  %s\n", $1, $2 }' >&2
}

# Once more at the end, with the last of what each printed.
failed_tests() {
  local report
  for report in "$ROOT"/*/target/surefire-reports/*.txt; do
    grep -qsE '<<< (FAILURE|ERROR)!' "$report" || continue
    say "failed: ${report#"$ROOT"/}"
    awk 'NR > 4 && NF && (!/^\t+at / || /at braid\./) && shown++ < 30 { print substr($0, 1, 300) }' "$report" >&2
    [ ! -f "${report%.txt}-output.txt" ] || tail -n 40 "${report%.txt}-output.txt" | cut -c 1-300 >&2
  done
}
