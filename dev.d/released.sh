# The last release, built from this repository's history, for the upgrade tests. Sourced, not run.
# shellcheck shell=bash

RELEASED_COMMIT=995bdbcc7d9369d6940fc5a8243a92149811725f

# Builds it into the cache once, and names its launcher in BRAID_RELEASED.
need_released() {
  local app=$CACHE/released-${RELEASED_COMMIT:0:8}
  export BRAID_RELEASED=$app/bin/braid
  [ ! -x "$BRAID_RELEASED" ] || return 0
  git -C "$ROOT" cat-file -e "$RELEASED_COMMIT^{commit}" 2>/dev/null ||
    die "the released commit ${RELEASED_COMMIT:0:8} is not in this clone, and the upgrade tests build it" \
      "fetch the history: git fetch --unshallow"
  say "build the release ${RELEASED_COMMIT:0:8} (once, some minutes)"
  local checkout
  mkdir -p "$CACHE"
  checkout=$(mktemp -d "$app.XXXXXX")
  quiet git clone --quiet --shared --no-checkout "$ROOT" "$checkout"
  quiet git -C "$checkout" checkout --quiet --detach "$RELEASED_COMMIT"
  quiet "$checkout/dev" build
  # The class archive names the jars by their old paths.
  rm -f "$checkout/target/app/braid.jsa"
  rm -rf "$app"
  mv "$checkout/target/app" "$app"
  rm -rf "$checkout"
}
