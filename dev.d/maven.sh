# A Maven 3.10 or later: the one on the PATH, else a copy in the cache. Sourced, not run.
# shellcheck shell=bash

MAVEN_RELEASE=3.10.3
PRIVATE_MAVEN=$CACHE/apache-maven-$MAVEN_RELEASE

# is_recent_maven PROGRAM: pom.xml demands the same version.
is_recent_maven() {
  [[ $("$1" -B -v 2>/dev/null) =~ Apache\ Maven\ ([0-9]+)\.([0-9]+) ]] &&
    ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= 3010))
}

# Debian's Maven is too old for the build, and only downloads the newer one.
want_maven() {
  command -v mvn >/dev/null || [ -d "$PRIVATE_MAVEN" ] || WANTED+=(maven)
}

# Leaves such a Maven first on the PATH, where the tests find it too. It needs JAVA_HOME.
need_maven() {
  ! is_recent_maven mvn || return 0
  with_cache_lock private_maven
  say "Maven $MAVEN_RELEASE: $PRIVATE_MAVEN"
  export PATH=$PRIVATE_MAVEN/bin:$PATH
}

# A Maven makes the download, so that the mirrors, proxies and credentials of the user's settings.xml apply.
private_maven() {
  [ ! -d "$PRIVATE_MAVEN" ] || return 0
  local work=$PRIVATE_MAVEN.new WANTED=()
  want_maven
  need_packages "the download of Maven" "${WANTED[@]}"
  say "download Maven $MAVEN_RELEASE"
  rm -rf "$work"
  mkdir "$work"
  quiet env -C "$work" mvn -B -ntp --strict-checksums org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    -Dartifact="org.apache.maven:apache-maven:$MAVEN_RELEASE:tar.gz:bin" -DoutputDirectory="$work"
  quiet tar -C "$work" --no-same-owner -xf "$work/apache-maven-$MAVEN_RELEASE-bin.tar.gz"
  mv "$work/apache-maven-$MAVEN_RELEASE" "$PRIVATE_MAVEN"
  rm -r "$work"
}
