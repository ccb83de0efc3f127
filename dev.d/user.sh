# What differs for an ordinary user: who installs packages, and what is refused. Sourced, not run.
# The user namespace is not made here: the class braid.vm.Sandbox does that for each program.
# shellcheck shell=bash

# need_packages_of SUBJECT...: asks once for the packages that each want_SUBJECT adds to WANTED.
# Root installs them step by step instead.
need_packages_of() {
  local subject WANTED=()
  ! is_root || return 0
  for subject; do
    "want_$subject"
  done
  need_packages "$*" "${WANTED[@]}"
}

# install_with_sudo PACKAGE...: shows the command, and on a terminal offers to run it.
install_with_sudo() {
  local answer command="apt-get update && apt-get install -y --no-install-recommends $*"
  say "Debian packages are missing. Only their installation needs root:"
  printf "\n  sudo sh -c '%s'\n\n" "$command" >&2
  if [ -t 0 ] && [ -t 2 ] && command -v sudo >/dev/null &&
    read -r -p "[dev] Run it now? [y/N] " answer && [[ $answer = [yY]* ]]; then
    sudo sh -c "$command" >&2 && return
  fi
  die "the packages are not installed" "run the command above, or have root run it, and then this one again"
}

# Only root can refresh the machine's package lists. This reads the same sources into the cache, for
# all later calls of apt.
refresh_own_package_lists() {
  local apt=$CACHE/apt
  say "read the package lists into $apt"
  mkdir -p "$apt/lists/partial" "$apt/archives/partial"
  cat >"$apt/apt.conf" <<CONF
Dir::State::Lists "$apt/lists";
Dir::Cache "$apt";
#clear APT::Update;
CONF
  # With -c the file is read last, and so removes the machine's hooks, which are written for root.
  quiet flock "$apt" apt-get -c "$apt/apt.conf" update -q
  export APT_CONFIG=$apt/apt.conf
}

# needs_root WHAT REASON
needs_root() {
  is_root || refuse "$1 needs root: $2" "run it with sudo, best in a clone of its own, because root will own what it builds"
}

report_tests_left_out() {
  echo "Left out: the tests that make interfaces or load BPF programs (the tag 'real' without 'sockets'), because"
  echo "$OBSTACLES"
  [[ $OBSTACLES != *io_uring* ]] || echo "The tests that need io_uring count as skipped."
  echo "'./dev test' runs them as root, and in a container with --privileged."
}
