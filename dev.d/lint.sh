# The linters of scripts: shellcheck, ESLint, and tsc for the JSDoc types. Sourced, not run.
# shellcheck shell=bash

LINT=$ROOT/dev.d/lint
NODE_LINTERS=$CACHE/node-linters

# The files of the checkout, committed or not, without those of unchecked.txt. Relative to ROOT.
lintable_files() {
  (cd "$ROOT" && find . \( -name .git -o -name target -o -name node_modules -o -path ./dev.d/lint \) -prune \
    -o -type f ! -name '*.java' -printf '%P\n') | grep -vxFf "$LINT/unchecked.txt"
}

shell_scripts() {
  local file first
  lintable_files | while IFS= read -r file; do
    IFS= read -r -n 80 first <"$ROOT/$file" || true
    if [[ $file == *.sh || $first =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]]; then
      echo "$file"
    fi
  done
}

javascript_files() {
  lintable_files | grep -E '\.m?js$' || true
}

want_linters() {
  WANTED+=(shellcheck)
}

need_linters() {
  local WANTED=()
  want_linters
  need_packages "the checks of scripts" "${WANTED[@]}"
  [ -n "$(javascript_files)" ] || return 0
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null ||
    die "the checks of JavaScript need Node.js 26, which is newer than Debian's" "put its node and npm on the PATH"
  with_cache_lock install_node_linters
}

install_node_linters() {
  made "$NODE_LINTERS/node_modules" "$LINT"/* && return 0
  say "install ESLint and TypeScript under $NODE_LINTERS"
  mkdir -p "$NODE_LINTERS"
  cp "$LINT"/{package.json,package-lock.json,eslint.config.mjs} "$NODE_LINTERS/"
  quiet npm ci --ignore-scripts --prefix "$NODE_LINTERS"
  done_making "$NODE_LINTERS/node_modules"
}

# Runs all of them, also after one has failed.
lint_scripts() (
  local status=0 files
  cd "$ROOT" || exit
  mapfile -t files < <(shell_scripts)
  shellcheck --external-sources "${files[@]}" || status=1
  mapfile -t files < <(javascript_files)
  if [ ${#files[@]} -gt 0 ]; then
    "$NODE_LINTERS/node_modules/.bin/eslint" --max-warnings 0 --config "$NODE_LINTERS/eslint.config.mjs" \
      "${files[@]}" || status=1
  fi
  mapfile -t files < <(javascript_files | grep -v /src/test/)
  [ ${#files[@]} = 0 ] || check_jsdoc_types "${files[@]}" || status=1
  exit $status
)

# tsc also reports on the unchecked files that these import; those lines do not count.
check_jsdoc_types() {
  local said
  said=$("$NODE_LINTERS/node_modules/.bin/tsc" --allowJs --checkJs --noEmit --strict --pretty false \
    --target es2022 --module es2022 --moduleResolution bundler "$@" 2>&1) && return 0
  ! grep -v '^ ' <<<"$said" | grep -vFf <(sed 's/$/(/' "$LINT/unchecked.txt")
}
