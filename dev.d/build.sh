# Maven: the jars, the application directory, running a main class. Sourced, not run.
# shellcheck shell=bash

APP=$ROOT/target/app

BUILD_PACKAGES=(gcc libc6-dev linux-libc-dev)

want_build() {
  WANTED+=("${BUILD_PACKAGES[@]}")
  want_jdk
  want_maven
}

# need_build [SUBJECT...]: an ordinary user is asked for the packages of those subjects at the same time.
need_build() {
  require paths ownership memory
  check_disk die "$*"
  start_reaper
  need_packages_of build "$@"
  need_packages "the build" "${BUILD_PACKAGES[@]}"
  need_jdk
  need_maven
}

# The commit that is built, with its date, and a remark when files were changed since.
# A source archive has none, even if it was unpacked inside another repository.
own_git() { [ -e "$ROOT/.git" ] && git -C "$ROOT" "$@" 2>/dev/null; }
COMMIT=$(own_git log -1 --format='%h of %cs' || true)
[ -z "$(own_git status --porcelain)" ] || COMMIT+=', modified'

# When it was made, seconds since 1970: jars and packages made of it are the same everywhere.
# Without git a file's time serves, which in a source archive is that of the commit too.
SOURCE_DATE_EPOCH=$(own_git log -1 --format=%ct || stat -c %Y "$ROOT/pom.xml")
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

MAVEN=(mvn) # what starts Maven
# JDK 25 warns about what Maven's own libraries do; that is not about this project.
MAVEN_JVM="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"
# .mvn/jvm.config turns C2 off, because compiling javac and Error Prone with it takes longer than the
# build. It names no collector, which would conflict with one in a user's MAVEN_OPTS.
MAVEN_JVM+=" -XX:+UseParallelGC -Xmn512m"
# With 2 GiB of memory, the default heap would be no larger than that young generation.
MAVEN_JVM+=" -XX:MaxRAMPercentage=60"
MAVEN_JVM+=" ${MAVEN_OPTS:-}"

maven() {
  # Maven leaves the classes of a module whose sources have moved, and compiles against them.
  local module
  for module in $(modules); do
    [ -d "$ROOT/$module/src/main" ] || rm -rf "$ROOT/$module/target/classes"
  done
  # With setpriv, Maven ends when this script is killed.
  MAVEN_OPTS=$MAVEN_JVM setpriv --pdeathsig TERM "${MAVEN[@]}" -B -ntp -f "$ROOT/pom.xml" -Dbraid.commit="$COMMIT" \
    -Dproject.build.outputTimestamp="$SOURCE_DATE_EPOCH" "$@"
}

# Maven with Error Prone on the JVM's own class path. javac makes a class loader for its plugins in
# each compilation, two a module, and the JVM would load and compile Error Prone anew for each. That
# loader asks the JVM's class path first, which the script mvn does not let anybody extend.
compiling_maven() {
  local plugins=$ROOT/target/compiler-plugins.classpath home
  home=$(dirname "$(dirname "$(readlink -f "$(command -v mvn)")")")
  if ! compgen -G "$home/boot/plexus-classworlds*.jar" >/dev/null; then
    maven "$@" # a wrapper of some kind
    return
  fi
  maven -N -Pcompiler-plugins dependency:build-classpath -DincludeScope=runtime -Dmdep.outputFile="$plugins" || return
  # For a module without a class path javac would take the JVM's, and Error Prone would fail on its
  # own classes there. env.class.path comes first, and names a folder without classes.
  # shellcheck disable=SC2206  # a list of words
  local MAVEN=("$JAVA_HOME/bin/java" "@$ROOT/.mvn/jvm.config" $MAVEN_JVM -cp "$home/boot/*:$(cat "$plugins")"
    -Denv.class.path="$ROOT/.mvn"
    -Dclassworlds.conf="$home/bin/m2.conf" -Dmaven.home="$home" -Dmaven.multiModuleProjectDirectory="$ROOT"
    org.codehaus.plexus.classworlds.launcher.Launcher)
  maven "$@"
}

# The folders of the modules, relative to the checkout.
modules() {
  sed -n 's:.*<module>\(.*\)</module>.*:\1:p' "$ROOT/pom.xml"
}

# module_files PATTERN...: sets FILES to the paths that match below the folder of any module.
module_files() {
  local module pattern file
  FILES=()
  for module in $(modules); do
    for pattern; do
      for file in "$ROOT/$module"/$pattern; do
        [ ! -e "$file" ] || FILES+=("$file")
      done
    done
  done
}

# fingerprint PRODUCT...: of all that a build reads, and of these files and directories that it wrote.
# The commit is left out, so that a change of the docs builds nothing. Times are in whole seconds, because
# a container's image keeps no more.
fingerprint() {
  (
    cd "$ROOT"
    echo "$ROOT $JAVA_HOME"
    module_files pom.xml src
    find pom.xml "${FILES[@]}" .mvn dev.d/{braid,build.sh,ArchivableJar.java} "$JAVA_HOME/release" -type f -print0 |
      LC_ALL=C sort -z | xargs -0 sha256sum
    find "$@" -type f -printf '%p %s %Ts\n' 2>&1 | LC_ALL=C sort || true
  ) | sha256sum
}

jars_fingerprint() {
  module_files target/{'*.jar',dependency,classes,test-classes}
  fingerprint /dev/null "${FILES[@]}"
}

# Jars and test classes of every module, and beside each (target/dependency) the jars it needs at
# run time. Does nothing if they are those of the tree as it is.
build_jars() {
  lock_checkout
  local stamp=$ROOT/target/jars.fingerprint sources
  [ "$(cat "$stamp" 2>/dev/null)" != "$(jars_fingerprint)" ] || return 0
  say "build"
  mkdir -p "$ROOT/target"
  module_files target/dependency
  rm -rf "$stamp" "${FILES[@]}"
  module_files 'target/*.jar'
  if [ ${#FILES[@]} = 0 ]; then
    echo "$SOURCE_DATE_EPOCH $COMMIT" >"$ROOT/target/jars.commit"
  elif ! jars_are_of_this_commit; then
    rm -f "$ROOT/target/jars.commit"
  fi
  sources=$(fingerprint /dev/null)
  quiet compiling_maven -T 1C package dependency:copy-dependencies -DskipTests -DincludeScope=runtime
  # A file that was saved meanwhile may not be in the jars.
  [ "$sources" != "$(fingerprint /dev/null)" ] || jars_fingerprint >"$stamp"
}

jars_are_of_this_commit() {
  [ "$(cat "$ROOT/target/jars.commit" 2>/dev/null)" = "$SOURCE_DATE_EPOCH $COMMIT" ]
}

# A jar that is kept has the date and the version of the commit that last changed it. This removes such jars, so
# that the next build gives the same bytes as one in a fresh clone.
remove_jars_of_other_commits() {
  lock_checkout
  module_files 'target/*.jar'
  jars_are_of_this_commit || rm -f "${FILES[@]}"
}

app_fingerprint() {
  fingerprint "$ROOT"/node/cli/target/{*.jar,dependency} "$APP"
}

# make_archivable JAR...: replaces each by a copy whose classes the JVM can archive. Copies are cached.
make_archivable() {
  local tool=$ROOT/dev.d/ArchivableJar.java jar copy
  mkdir -p "$CACHE/jars"
  for jar; do
    copy=$CACHE/jars/$(cat "$tool" "$JAVA_HOME/release" "$jar" | sha256sum | cut -c -16).jar
    if [ ! -f "$copy" ]; then
      TZ=UTC quiet "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$jar" "$tool" "$jar" "$copy.$$"
      mv "$copy.$$" "$copy"
    fi
    cp "$copy" "$jar"
  done
}

build_app() {
  build_jars
  local stamp=$ROOT/target/app.fingerprint
  if [ "$(cat "$stamp" 2>/dev/null)" = "$(app_fingerprint)" ]; then
    say "up to date: $APP/bin/braid"
    return
  fi
  modules | grep -qx node/cli || die "the module cli is not part of this checkout" "take a later version"
  say "make $APP"
  rm -rf "$APP"
  mkdir -p "$APP/bin" "$APP/lib"
  cp "$ROOT"/node/cli/target/dependency/*.jar "$ROOT"/node/cli/target/cli-*.jar "$APP/lib/"
  install -m 755 "$ROOT/dev.d/braid" "$APP/bin/braid"
  make_archivable "$APP"/lib/{picocli-,bc}*.jar
  "$APP/bin/braid" --train "$APP/braid.jsa" >/dev/null
  app_fingerprint >"$stamp"
  say "done: $APP/bin/braid"
}

# Installs test-vms and the modules below it into the user's Maven repository. The files that it reads
# from the source tree go to the cache.
install_test_vms() {
  local file
  build_jars
  say "install braid:test-vms into the local Maven repository"
  quiet maven -Pbuilt -pl test-vms -am install -DskipTests -Dspotless.check.skip
  for file in packaging/debian/braid.yaml dev.d/braid; do
    install -C -D -m 644 "$ROOT/$file" "$CACHE/installed/$file"
  done
  say "done; try it with: JAVA_HOME=$JAVA_HOME $(command -v mvn) -f examples/cable-test test"
}

# run_main FOLDER CLASS ARGUMENT...: with the class path of that module, in place of this shell.
# With SCOPE=test it is the class path of the module's tests, which its pom has to write down.
SCOPE=runtime
HEAP=-Xmx256m
JIT=-XX:+TieredCompilation
run_main() {
  local module=$1 main=$2 jars
  shift 2
  modules | grep -qx "$module" || die "the module $module is not part of this checkout" "take a later version"
  local target=$ROOT/$module/target
  jars=$(printf '%s:' "$target"/*.jar "$target"/dependency/*.jar)
  [ "$SCOPE" != test ] || jars=$target/test-classes:$target/classes:$(cat "$target/test.classpath")
  stop_reaper
  exec "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC "$HEAP" "$JIT" \
    -Dbraid.app="$APP" -cp "${jars%:}" "$main" "$@"
}
