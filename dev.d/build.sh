# Maven: the application directory, the tests, running a main class. Sourced, not run.
# shellcheck shell=bash

APP=$ROOT/target/app

need_build() {
  need_packages "the build" maven gcc libc6-dev linux-libc-dev
  need_jdk
}

# The commit that is built, with its date, and a remark when files were changed since.
COMMIT=$(git -C "$ROOT" log -1 --format='%h of %cs' 2>/dev/null || true)
[ -z "$(git -C "$ROOT" status --porcelain 2>/dev/null)" ] || COMMIT+=', modified'

# When it was made, seconds since 1970: jars and packages made of it are the same everywhere.
SOURCE_DATE_EPOCH=$(git -C "$ROOT" log -1 --format=%ct 2>/dev/null || echo 1)
export SOURCE_DATE_EPOCH

# A build replaces the jars that a running verb uses, so verbs of one checkout take turns. The lock
# ends with this process, or with the program that takes its place.
CHECKOUT_LOCK=
lock_checkout() {
  [ -z "$CHECKOUT_LOCK" ] || return 0
  exec {CHECKOUT_LOCK}<"$ROOT"
  flock -n "$CHECKOUT_LOCK" && return
  say "wait for another ./dev in $ROOT to end (a second clone can run beside it)"
  flock "$CHECKOUT_LOCK"
}

MAVEN_BY=() # words before mvn
maven() {
  # Maven leaves the classes of a module whose sources have moved, and compiles against them.
  local module
  for module in $(modules); do
    [ -d "$ROOT/$module/src/main" ] || rm -rf "$ROOT/$module/target/classes"
  done
  # JDK 25 warns about what Maven's own libraries do; that is not about this project.
  local jvm="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"
  # Compiling javac and Error Prone with C2 takes longer than the build.
  jvm+=" -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseParallelGC -Xmn512m"
  MAVEN_OPTS="$jvm ${MAVEN_OPTS:-}" \
    "${MAVEN_BY[@]}" mvn -B -ntp -f "$ROOT/pom.xml" -Dbraid.commit="$COMMIT" \
    -Dproject.build.outputTimestamp="$SOURCE_DATE_EPOCH" "$@"
}

modules() {
  sed -n 's:.*<module>\(.*\)</module>.*:\1:p' "$ROOT/pom.xml"
}

# Jars of every module, and beside each (target/dependency) the jars it needs at run time; with
# the argument "test" those of its tests, and run_main finds the tests' classes too.
SCOPE=runtime
build_jars() {
  SCOPE=${1:-runtime}
  lock_checkout
  say "build"
  rm -rf "$ROOT"/*/target/dependency
  # Each jar anew: one that is kept has the time of the commit that last changed it.
  quiet maven -T 1C package dependency:copy-dependencies -Dmaven.jar.forceCreation -DskipTests -DincludeScope="$SCOPE" -Dspotless.check.skip
}

build_app() {
  build_jars
  modules | grep -qx cli || die "the module cli is not part of this checkout" "take a later version"
  say "make $APP"
  rm -rf "$APP"
  mkdir -p "$APP/bin" "$APP/lib"
  cp "$ROOT"/cli/target/dependency/*.jar "$ROOT"/cli/target/cli-*.jar "$APP/lib/"
  install -m 755 "$ROOT/dev.d/braid" "$APP/bin/braid"
  # An archive of loaded classes: starts a third faster. It is refused, not trusted, if a jar changes.
  "$APP/bin/braid" --train "$APP/braid.jsa" >/dev/null
  say "done: $APP/bin/braid"
}

# run_main MODULE CLASS ARGUMENT...: with the class path of that module, in place of this shell.
HEAP=-Xmx256m
run_main() {
  local module=$1 main=$2 jars
  shift 2
  modules | grep -qx "$module" || die "the module $module is not part of this checkout" "take a later version"
  local target=$ROOT/$module/target
  jars=$(printf '%s:' "$target/$module"-*.jar "$target"/dependency/*.jar)
  [ "$SCOPE" != test ] || jars=$target/test-classes:$jars
  exec "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC "$HEAP" \
    -Dbraid.app="$APP" -cp "${jars%:}" "$main" "$@"
}

# run_tests COMMAND...: runs them, then says which failed and how long it took.
run_tests() {
  lock_checkout
  say "$*"
  local started=$SECONDS status=0
  rm -rf "$ROOT"/*/target/surefire-reports
  "$@" || status=$?
  [ $status = 0 ] || failed_tests
  say "tests took $((SECONDS - started)) s"
  return $status
}

# two_lanes OPTION...: all tests of a tree that is built. Those with guests take half of the time,
# and mostly wait; Maven would begin them last, so they get a Maven of their own. The other lane
# would end first, so it also makes the package and tests it.
two_lanes() {
  local guests archive theirs status=0 options=(verify -Dspotless.check.skip "$@")
  theirs=$(find "$ROOT"/{test-vms,bench}/src/test/java -name '*Test.java' \
    ! -name PackageTest.java -printf '%P,')
  (
    # In a session of their own their nodes, at nice -20, leave the other lane its processor.
    MAVEN_BY=(exec setsid)
    maven "${options[@]}" -pl test-vms,bench -am -Dtest="$theirs" \
      -Dsurefire.failIfNoSpecifiedTests=false
  ) &
  guests=$!
  package_archive &
  archive=$!
  # shellcheck disable=SC2064  # the number as it is now
  trap "kill -- -$guests" EXIT # Ctrl-C does not reach that session
  maven spotless:check || exit
  # Two Mavens must not build one module at a time.
  while [ ! -d "$ROOT/test-vms/target/surefire-reports" ] && kill -0 $guests 2>/dev/null; do
    sleep 1
  done
  maven "${options[@]}" -pl '!test-vms,!bench' || status=$?
  # Nothing is left to build there, and with a tempDir of its own the other lane keeps its files.
  wait $archive && maven "${options[@]}" -pl test-vms -am -Dtest=PackageTest -DtempDir=surefire-package \
    -Dsurefire.failIfNoSpecifiedTests=false || status=$?
  wait $guests || status=$?
  trap - EXIT
  return $status
}

# Once more at the end: modules run side by side, so Maven's own list may be thousands of lines up.
failed_tests() {
  local report
  for report in "$ROOT"/*/target/surefire-reports/*.txt; do
    grep -qsE '<<< (FAILURE|ERROR)!' "$report" || continue
    say "failed: ${report#"$ROOT"/}"
    awk 'NR > 4 && NF && (!/^\t+at / || /at braid\./) && shown++ < 30 { print substr($0, 1, 300) }' "$report" >&2
  done
}
