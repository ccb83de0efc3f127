# The release, built from this repository's history, for the upgrade tests. Sourced, not run.
# shellcheck shell=bash

RELEASED_COMMIT=3429368ab8e079f65ef218383fc01fa3a15447b0

# Builds it into the cache once, and names its launcher in BRAID_RELEASED.
need_released() {
  local app=$CACHE/released-${RELEASED_COMMIT:0:8}
  [ -x "$app/bin/braid" ] || build_release "$RELEASED_COMMIT" "$app"
  export BRAID_RELEASED=$app/bin/braid
}

# build_release COMMIT DIRECTORY
build_release() {
  local commit=$1 app=$2 checkout
  git -C "$ROOT" cat-file -e "$commit^{commit}" 2>/dev/null ||
    die "the released commit ${commit:0:8} is not in this clone, and the upgrade tests build it" \
      "use a clone, and fetch its history: git fetch --unshallow"
  say "build the release ${commit:0:8} (once, some minutes)"
  mkdir -p "$CACHE"
  checkout=$(mktemp -d "$app.XXXXXX")
  check_out "$commit" "$checkout"
  # Error Prone changes no class, and takes much of the time. The release must not call itself modified.
  git -C "$checkout" update-index --assume-unchanged pom.xml
  sed -i '/<arg>-Xplugin:ErrorProne/d' "$checkout/pom.xml"
  quiet "$checkout/dev" build
  # The class archive names the jars by their old paths.
  rm -f "$checkout/target/app/braid.jsa"
  rm -rf "$app"
  mv "$checkout/target/app" "$app"
  rm -rf "$checkout"
}

# The Debian package of the release, for a virtual machine to upgrade from. That release's own script
# assembles it. It lacks only the list of materials, which would need Maven, and the compression.
need_released_package() {
  local commit=$RELEASED_COMMIT work
  local app=$CACHE/released-${commit:0:8} deb=$DEBIANS/released-${commit:0:8}.deb
  [ ! -f "$deb" ] || return 0
  [ -x "$app/bin/braid" ] || build_release "$commit" "$app"
  mkdir -p "$DEBIANS"
  work=$(mktemp -d "$deb.XXXXXX")
  check_out "$commit" "$work"
  (assemble_released_package "$work" "$app")
  quiet dpkg-deb -Znone --root-owner-group --build "$work/target/package" "$work/braid.deb"
  mv "$work/braid.deb" "$deb"
  rm -rf "$work"
}

# assemble_released_package CHECKOUT APPLICATION: replaces the functions of package.sh, so it needs a subshell.
# shellcheck disable=SC2034 # that script reads these variables
assemble_released_package() {
  local ROOT=$1 APP=$2
  SOURCE_DATE_EPOCH=$(git -C "$ROOT" log -1 --format=%ct)
  # shellcheck source=/dev/null
  source "$ROOT/dev.d/package.sh"
  need_packages "the package" binutils
  package_program "$PACKAGE_ROOT"
  package_documents "$PACKAGE_ROOT"
  package_control "$PACKAGE_ROOT" "$(package_version)"
}

# check_out COMMIT DIRECTORY
check_out() {
  quiet git clone --quiet --shared --no-checkout "$ROOT" "$2"
  quiet git -C "$2" checkout --quiet --detach "$1"
}
