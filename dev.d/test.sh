# Runs the parts of the tests (parts.sh), and prints their progress and results. Sourced, not run.
# shellcheck shell=bash

PASSED_PARTS=$ROOT/target/passed-parts
TESTS_PASSED=0 TESTS_FAILED=0 TESTS_SKIPPED=0

# Why the tests tagged 'real' cannot all run. It is empty if they can, or if a part demands them.
OBSTACLES=
# The application from which the tests start nodes, as users do.
TEST_APP=$APP

# For awk, with fields that end at ': ' or ', ': adds up Surefire's totals of the modules.
# shellcheck disable=SC2016  # the dollars are awk's
ADD_TOTALS='/Tests run: .*Skipped: [0-9]+$/ { run += $2; failed += $4 + $6; skipped += $8 }'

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
    tee /dev/stderr | awk -F '[:,] ' "$ADD_TOTALS"'
      /^\[INFO\] BUILD / { built = /SUCCESS/ }
      END {
        if (built && run == skipped) print "[ERROR] no test has run"
        exit !(built && run > skipped && !failed)
      }'
}

# has_tests MODULE TAGS: whether the tags of one of its classes satisfy JUnit's tag expression. With 1
# and 0 for the tags, that is an arithmetic expression of the shell.
has_tests() {
  local file text tag
  while IFS= read -r file; do
    text=$(<"$file")
    for tag in ${2//[^a-z]/ }; do
      if [[ $text = *"@Tag(\"$tag\")"* ]]; then local "$tag=1"; else local "$tag=0"; fi
    done
    ! (($2)) || return 0
  done < <(find "$ROOT/$1" -name target -prune -o -path '*/src/test/java/*Test.java' -print)
  return 1
}

# check_reports MODULES TAGS: fails unless each module that has such tests has reported one.
check_reports() {
  local module status=0
  for module in ${1//,/ }; do
    if ! grep -qs '<testcase ' "$ROOT/$module"/target/surefire-reports/TEST-*.xml && has_tests "$module" "$2"; then
      echo "[ERROR] the module $module has reported no test"
      status=1
    fi
  done
  return $status
}

# plan_stages NAME...: from now on the part fails unless each of them passes, so also if one never
# starts or is killed. A part with several stages names them before it starts the first.
plan_stages() {
  local name
  for name; do
    touch "$TEST_LOGS/$name.log"
  done
}

# stage NAME COMMAND...: runs it with its output in a log, and shows the progress. A failure ends
# nothing. Only a success leaves a mark, which is what run_part looks for.
stage() {
  local name=$1 started=$SECONDS log=$TEST_LOGS/$1.log status
  shift
  plan_stages "$name"
  say "$name: begins, log ${log#"$ROOT"/}"
  set +e
  (
    set -e
    "$@"
  ) 2>&1 | tee "$log" | grep -aE --line-buffered '^\[ERROR\] +[^ ]|Tests run:|Running braid\.(vm|bench)\.'
  status=$((PIPESTATUS[0] | PIPESTATUS[1]))
  set -e
  if [ "$status" = 0 ]; then
    touch "$TEST_LOGS/$name.passed"
    say "$name: passed in $((SECONDS - started)) s"
  else
    grep -aq '^\[ERROR\]' "$log" || tail -n 100 "$log" >&2
    say "$name: FAILED after $((SECONDS - started)) s"
  fi
}

# A script's background jobs ignore Ctrl-C, and so would all that they start. 'wait' does not say how
# a job has ended, so the job must be a stage that is planned.
in_background() {
  (
    trap - INT QUIT
    "$@"
  ) &
}

# The names of the planned stages that have not passed. A part without a stage has not passed either.
failed_stages() {
  local log
  for log in "$TEST_LOGS"/*.log; do
    if [ ! -e "$log" ]; then
      echo "no stage has run"
    elif [ ! -e "${log%.log}.passed" ]; then
      basename "$log" .log
    fi
  done
}

part_has_failed() {
  [ -n "$(failed_stages)" ]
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
  local PART=$1 started=$SECONDS version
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
  if part_has_failed; then
    say "part $PART FAILED after $((SECONDS - started)) s: $(failed_stages | xargs) (logs in ${TEST_LOGS#"$ROOT"/})"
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
    run=0 failed=0 skipped=0
    [ ! -e "$log" ] ||
      read -r run failed skipped < <(awk -F '[:,] ' "$ADD_TOTALS"' END { print run + 0, failed + 0, skipped + 0 }' "$log")
    TESTS_PASSED=$((TESTS_PASSED + run - failed - skipped))
    [ "$failed" -gt 0 ] || [ -e "${log%.log}.passed" ] || failed=1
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
  grep -qsa 'Time elapsed' "$TEST_LOGS"/*.log || return 0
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
