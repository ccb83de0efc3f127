# The Debian package: braid, a Java runtime of its own, its unit and its documentation. What is in it
# besides the program lies in packaging/. Two builds of one commit with one JDK give the same package.
# Sourced, not run.
# shellcheck shell=bash

PACKAGING=$ROOT/packaging

# What the node and the commands use of the JDK.
PACKAGE_MODULES=java.base,java.logging,java.management,java.naming,java.xml,jdk.httpserver,jdk.jfr,jdk.management,jdk.net,jdk.unsupported

# Bouncy Castle makes certificates. Half of all classes are its, and each start reads the contents of every
# jar; so it is put into the runtime, and the package is 6 MB smaller.
PACKAGE_CASTLE=org.bouncycastle.provider,org.bouncycastle.util,org.bouncycastle.pkix

# The C library of Debian 12, on which every package must run.
PACKAGE_GLIBC=2.36

PACKAGE_ROOT=$ROOT/target/package

want_package() { WANTED+=(binutils jq); }

package_fingerprint() {
  echo "$COMMIT"
  fingerprint "$APP" "$PACKAGING" "$ROOT"/{*.md,docs,dev.d,target/braid_*.deb}
  jdk_library_versions
}

build_package() {
  local stamp=$ROOT/target/package.fingerprint
  remove_jars_of_other_commits
  with_cache_lock refresh_jdk
  build_app
  if [ "$(cat "$stamp" 2>/dev/null)" = "$(package_fingerprint)" ]; then
    say "up to date: $(echo "$ROOT"/target/braid_*.deb)"
    return
  fi
  package_files
  package_archive
  package_fingerprint >"$stamp"
}

package_files() {
  need_packages "the package" binutils jq
  say "make $PACKAGE_ROOT"
  rm -rf "$PACKAGE_ROOT" "$ROOT"/target/braid_*.deb
  package_program "$PACKAGE_ROOT"
  package_documents "$PACKAGE_ROOT"
  package_materials "$PACKAGE_ROOT"
  package_control "$PACKAGE_ROOT" "$(package_version)"
  find "$PACKAGE_ROOT" -newermt "@$SOURCE_DATE_EPOCH" -exec touch --no-dereference -d "@$SOURCE_DATE_EPOCH" {} +
}

# Compresses these files, which takes a minute and no Maven.
package_archive() {
  local deb
  deb=$ROOT/target/braid_$(package_version)_$(dpkg --print-architecture).deb
  say "make $deb"
  quiet dpkg-deb -Zxz --threads-max=1 --root-owner-group --build "$PACKAGE_ROOT" "$deb"
  say "done: $deb, $(($(stat -c %s "$deb") / 1000000)) MB"
}

# Prints "NAME VERSION" for each library package that was copied into the runtime, if any.
bundled_libraries() {
  [ ! -d "$PACKAGE_ROOT/usr/lib/braid/runtime/glibc" ] || jdk_library_versions
}

# A rebuild with a newer Java or C library must be an upgrade for apt, so their versions follow Braid's.
# A hyphen would begin a Debian revision. A plus sorts before a dot, so 25.0.5+9 precedes 25.0.5.1+1.
package_version() {
  local runtime
  runtime=java$(jdk_property JAVA_RUNTIME_VERSION)$(bundled_libraries | sed -n 's/^libc6 /+libc/p')
  echo "$(source_version)+${runtime//[^A-Za-z0-9.~]/+}"
}

# A tagged commit is that version; others come before the next one, in the order of their time.
source_version() {
  local next tag
  next=$(sed -n 's:^  <version>\(.*\)-SNAPSHOT</version>$:\1:p' "$ROOT/pom.xml")
  tag=$([ -e "$ROOT/.git" ] && git -C "$ROOT" describe --exact-match --tags --match 'v*' 2>/dev/null) && {
    echo "${tag#v}"
    return
  }
  echo "$next~$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)"
}

package_program() {
  local app=$1/usr/lib/braid
  mkdir -p "$app/bin" "$1/usr/bin"
  install -m 755 "$APP/bin/braid" "$PACKAGING"/debian/{reload,guest-network} "$app/bin/"
  install -D -m 644 -t "$app/bin/guest-network.d" "$PACKAGING"/debian/guest-network.d/*
  cp -r "$APP/lib" "$app/lib"
  quiet "$JAVA_HOME/bin/jlink" --module-path "$app/lib" --ignore-signing-information \
    --add-modules "$PACKAGE_MODULES,$PACKAGE_CASTLE" --strip-debug --no-header-files \
    --no-man-pages --vm server --output "$app/runtime"
  rm "$app"/lib/bc*-jdk*.jar
  if dpkg --compare-versions "$(glibc_needed "$app/runtime")" gt "$PACKAGE_GLIBC"; then
    say "this JDK needs glibc $(glibc_needed "$app/runtime"), so the package gets its own copy"
    bundle_glibc "$app/runtime"
    prefer_own_jvm "$app/runtime"
  fi
  ln -s ../lib/braid/bin/braid "$1/usr/bin/braid"
}

# glibc_needed RUNTIME: the newest version of the C library that any part of it needs.
glibc_needed() {
  find "$1" -name '*.so' -o -path '*/runtime/bin/*' -type f | xargs objdump -T 2>/dev/null |
    grep -oP 'GLIBC_\K[0-9.]+' | sort -uV | tail -n 1
}

# bundle_glibc RUNTIME: Debian's JDK 25 needs a newer C library than Debian 12 has, so its runtime gets a
# copy. That includes the parts which Netty's libraries and the host's name services load later.
#
# A program can name its loader only by an absolute path. So that the runtime works in any folder, each
# program is replaced by a script that starts the loader. A link gives the process the program's name.
bundle_glibc() {
  local program name
  install -D -m 755 -t "$1/glibc" "$(guest_libc)"/{ld-linux-x86-64.so.2,lib{c,m,stdc++}.so.6,lib{dl,resolv}.so.2} \
    "$(guest_libc)"/{libpthread.so.0,lib{rt,gcc_s,z}.so.1}
  for program in "$1"/bin/* "$1/lib/jspawnhelper"; do
    name=${program##*/}
    mv "$program" "$program.elf"
    ln -s ld-linux-x86-64.so.2 "$1/glibc/$name"
    cat >"$program" <<SCRIPT
#!/bin/sh
exec "\${0%/*}/../glibc/$name" --library-path "\${0%/*}/../glibc" "\$0.elf" "\$@"
SCRIPT
    chmod 755 "$program"
  done
}

# prefer_own_jvm RUNTIME: if LD_LIBRARY_PATH names another JVM, Java's launcher puts its own first and starts
# its program again. After bundle_glibc that is the loader, which fails. So the scripts put it first themselves.
prefer_own_jvm() {
  local program
  for program in "$1"/bin/*.elf; do
    sed -i '1r /dev/stdin' "${program%.elf}" <<'SCRIPT'
case ${LD_LIBRARY_PATH:-} in
  *lib/server* | *lib/client*) LD_LIBRARY_PATH=$(readlink -f "${0%/*}/../lib/server"):$LD_LIBRARY_PATH ;;
esac
SCRIPT
  done
}

package_documents() {
  local doc=$1/usr/share/doc/braid braid=$APP/bin/braid
  mkdir -p "$doc" "$1"/etc/braid "$1"/usr/lib/{systemd/system,udev/rules.d}
  install -D -m 644 "$PACKAGING/debian/braid.yaml" "$1/usr/share/braid/braid.yaml"
  install -m 644 "$PACKAGING"/debian/*.service "$1/usr/lib/systemd/system/"
  install -D -m 644 "$PACKAGING/debian/ifup-hotplug.conf" "$1/usr/lib/systemd/system/ifup@.service.d/braid.conf"
  install -D -m 644 "$PACKAGING/debian/ifup-all.conf" "$1/usr/lib/systemd/system/networking.service.d/braid.conf"
  # No link and no conffile: AppArmor lets libvirtd run only what is there, and it goes with the package.
  install -D -m 755 "$PACKAGING/debian/libvirt-hook" "$1/etc/libvirt/hooks/qemu.d/braid"
  install -m 644 "$PACKAGING/debian/60-braid.rules" "$1/usr/lib/udev/rules.d/"
  install -D -m 755 "$PACKAGING/debian/initramfs-hook" "$1/usr/share/initramfs-tools/hooks/braid"
  cp -r "$ROOT"/*.md "$ROOT"/docs/. "$PACKAGING"/{grafana,prometheus} "$doc/"
  # All pages are in one folder there.
  sed -i -E 's#\]\((docs/|\.\./packaging/|\.\./)#](#g' "$doc"/*.md
  install -m 644 "$PACKAGING/debian/copyright" "$doc/"
  package_changelog | gzip -9n >"$doc/changelog.gz"
  mkdir -p "$1"/usr/share/{bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d}
  "$braid" completion >"$1/usr/share/bash-completion/completions/braid"
  "$braid" completion --shell zsh >"$1/usr/share/zsh/vendor-completions/_braid"
  "$braid" completion --shell fish >"$1/usr/share/fish/vendor_completions.d/braid.fish"
  "$braid" manual "$1/usr/share/man/man1"
  gzip -9n "$1"/usr/share/man/man1/*
}

# Debian's tools expect a changelog in this format.
package_changelog() {
  cat <<END
braid ($(package_version)) unstable; urgency=medium

  * CHANGELOG.md in this directory lists the changes.

 -- $(sed -n 's/^Maintainer: //p' "$PACKAGING/debian/control")  $(date -uR -d "@$SOURCE_DATE_EPOCH")
END
}

# The libraries and the runtime in the package, with versions and licences (CycloneDX).
package_materials() {
  quiet maven package -pl node/cli -am -DskipTests -Dspotless.check.skip org.cyclonedx:cyclonedx-maven-plugin:makeBom
  sbom_with_runtime <"$ROOT/node/cli/target/bom.json" >"$1/usr/share/doc/braid/sbom.cdx.json"
  chmod 644 "$1/usr/share/doc/braid/sbom.cdx.json"
}

sbom_with_runtime() {
  local distribution=debian
  uses_private_jdk || distribution=$(sed -n 's/^ID=//p' /etc/os-release)
  jq --arg version "$(jdk_property JAVA_VERSION)" --arg build "$(jdk_property JAVA_RUNTIME_VERSION)" \
    --arg vendor "$(jdk_property IMPLEMENTOR)" --arg libraries "$(bundled_libraries)" \
    --arg distribution "$distribution" --from-file "$PACKAGING/debian/sbom-runtime.jq"
}

package_control() {
  local root=$1 version=$2 control=$1/DEBIAN libc
  mkdir -p "$control"
  install -m 755 "$PACKAGING"/debian/{postinst,prerm,postrm} "$control/"
  install -m 644 "$PACKAGING/debian/triggers" "$control/"
  libc=$PACKAGE_GLIBC
  [ -d "$root/usr/lib/braid/runtime/glibc" ] || libc=$(glibc_needed "$root/usr/lib/braid/runtime")
  sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$(dpkg --print-architecture)/" \
    -e "s/@LIBC@/$libc/" -e "s/@KIBIBYTES@/$(du -sk "$root" | cut -f 1)/" \
    "$PACKAGING/debian/control" >"$control/control"
}
