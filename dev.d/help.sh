# The help texts, which need no build, lock or privilege. Sourced, not run.
# Those of the Java commands are files that a test compares with the programs' own output.
# shellcheck shell=bash

# asks_for_help VERB ARGUMENT...: arguments that are passed on to another program do not count.
asks_for_help() {
  local word
  case "$1 ${2:-}" in "vm braid" | "vm exec") set -- "${3:-}" ;; esac
  for word; do
    case $word in
      --) return 1 ;;
      --help | -h) return 0 ;;
    esac
  done
  return 1
}

# print_help [VERB [ARGUMENT]]: fails for an unknown verb.
print_help() {
  local verb=${1:-dev} file
  for file in "$ROOT/dev.d/help/$verb"{"-${2:-}",}.txt "$ROOT/test-vms/src/main/resources/help/$verb.txt"; do
    if [ -f "$file" ]; then
      cat "$file"
      return
    fi
  done
  # The verb's entries in the list of all verbs, with their indented continuations.
  awk -v verb="$verb" '
    /^  [a-z]/ { chosen = $1 == verb }
    !/^ / { chosen = 0 }
    chosen { if (!found++) print "usage: ./dev VERB\n"; print }
    END { exit !found }' "$ROOT/dev.d/help/dev.txt"
}
