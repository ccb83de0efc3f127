# Runs the parts of the tests (parts.sh), and prints their progress and results. Sourced, not run.
# shellcheck shell=bash

PASSED_PARTS=$ROOT/target/passed-parts
TESTS_PASSED=0 TESTS_FAILED=0 TESTS_SKIPPED=0

# Why the tests tagged 'real' cannot all run. It is empty if they can, or if a part demands them.
OBSTACLES=
# The application from which the tests start nodes, as users do.
TEST_APP=$APP

# check_format [OPTION OF MAVEN...]
check_format() {
  maven -T 1C spotless:check "$@" && return
  echo "[ERROR] './dev format' mends the format."
  return 1
}

# modules_except MODULES: both lists are separated by commas.
modules_except() {
  modules | grep -vxF "${1//,/$'\n'}" | paste -sd ,
}

# tests_of MODULES OPTION...: Maven needs the modules that these depend on in the same run, and would
# test them too. So their classes are excluded, and nested ones, which JUnit finds by itself.
tests_of() {
  local module excludes
  excludes=$TEST_LOGS/$(basename "${1%%,*}").excludes
  echo '**/*$*' >"$excludes"
  for module in $(modules_except "$1" | tr , ' '); do
    [ -d "$ROOT/$module/src/test/java" ] || continue
    find "$ROOT/$module/src/test/java" -name '*Test*.java' -printf '%P\n'
  done >>"$excludes"
  maven_tests -pl "$1" -am -Dsurefire.excludesFile="$excludes" ${TEST_APP:+"-Dbraid.app=$TEST_APP"} "${@:2}"
}

# in_own_session COMMAND...: nodes run at nice -20, and would starve the other lane's tests. But the
# scheduler shares the processors equally among sessions (autogroup), whatever the nice values within each.
in_own_session() {
  # shellcheck disable=SC2034  # used by maven
  local MAVEN=(setsid --wait mvn)
  "$@"
}

# Tests of a tree that is built. A module that fails does not keep the later ones from running;
# Maven's status is then 0 all the same, so its last words count. Where io_uring works, no test may skip.
maven_tests() {
  [[ $OBSTACLES = *io_uring* ]] || set -- -Dbraid.requireIoUring "$@"
  maven test --fail-never -Pbuilt -Dmaven.test.redirectTestOutputToFile "$@" |
    tee /dev/stderr | grep -ac '^\[INFO\] BUILD SUCCESS' >/dev/null
}

# stage NAME COMMAND...: runs it with its output in a log, and shows the progress. A failure is noted
# for run_part and ends nothing.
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

part_has_failed() {
  [ -n "$(find "$TEST_LOGS" -name '*.failed')" ]
}

# Names the state of the tree: its commit, and a digest of all files that a test can read.
tree_version() {
  (cd "$ROOT" && find . \( -name .git -o -name target -o -name .cifuzz-corpus \) -prune -o -type f -print0 |
    LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | sed "s/-$/$COMMIT/")
}

has_passed() {
  [ "$(cat "$PASSED_PARTS/$1" 2>/dev/null)" = "$(tree_version)" ]
}

# run_part NAME ARGUMENT...: runs its stages, then says what was slow, what failed and how long it took.
run_part() {
  local PART=$1 started=$SECONDS failed version
  lock_checkout
  TEST_LOGS=$ROOT/target/test-logs/$PART
  version=$(tree_version)
  module_files target/surefire-reports
  rm -rf "$TEST_LOGS" "${PASSED_PARTS:?}/$PART" "${FILES[@]}"
  mkdir -p "$TEST_LOGS" "$PASSED_PARTS"
  "part_$PART" "${@:2}"
  slowest_classes
  failed_tests
  count_tests
  failed=$(find "$TEST_LOGS" -name '*.failed' -printf '%f ' | sed 's/\.failed//g')
  if [ -n "$failed" ]; then
    say "part $PART FAILED after $((SECONDS - started)) s: $failed(logs in ${TEST_LOGS#"$ROOT"/})"
  else
    say "part $PART passed in $((SECONDS - started)) s"
    # With arguments, only some of its tests have run.
    [ $# -gt 1 ] || [ "$PART" = selected ] || echo "$version" >"$PASSED_PARTS/$PART"
  fi
}

# Adds Surefire's totals of each module. A stage that failed without a failing test counts as one.
count_tests() {
  local log run failed skipped
  for log in "$TEST_LOGS"/*.log; do
    read -r run failed skipped < <(awk -F '[:,] ' '/Tests run: .*Skipped: [0-9]+$/ { r += $2; f += $4 + $6; s += $8 }
      END { print r + 0, f + 0, s + 0 }' "$log")
    TESTS_PASSED=$((TESTS_PASSED + run - failed - skipped))
    [ "$failed" -gt 0 ] || [ ! -e "${log%.log}.failed" ] || failed=1
    TESTS_FAILED=$((TESTS_FAILED + failed))
    TESTS_SKIPPED=$((TESTS_SKIPPED + skipped))
  done
}

# Prints the last line of a run, and fails if a test did.
test_totals() {
  echo "$TESTS_PASSED passed, $TESTS_FAILED failed, $TESTS_SKIPPED skipped"
  [ "$TESTS_FAILED" = 0 ]
}

slowest_classes() {
  grep -qa 'Time elapsed' "$TEST_LOGS"/*.log || return 0
  say "the slowest classes:"
  sed -n 's/.*Time elapsed: \([0-9.,]*\) s.* -- in \(.*\)/\1 \2/p' "$TEST_LOGS"/*.log | tr -d , |
    LC_ALL=C sort -rn | awk 'NR <= 10 { printf "%8d s  %s\n", $1, $2 }' >&2
}

# Once more at the end, with the last of what each printed.
failed_tests() {
  local report
  module_files 'target/surefire-reports/*.txt'
  for report in "${FILES[@]}"; do
    grep -qsE '<<< (FAILURE|ERROR)!' "$report" || continue
    say "failed: ${report#"$ROOT"/}"
    awk 'NR > 4 && NF && (!/^\t+at / || /at braid\./) && shown++ < 30 { print substr($0, 1, 300) }' "$report" >&2
    [ ! -f "${report%.txt}-output.txt" ] || tail -n 40 "${report%.txt}-output.txt" | cut -c 1-300 >&2
  done
}
