# Derives the settings of ssi0 from those of ifupdown. Sourced by guest-network.
# shellcheck shell=bash

# flatten FILE DEPTH: prints an interfaces(5) file with the files that it includes.
flatten() {
  local line word rest file
  [ -f "$1" ] && [ "$2" -lt 8 ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    read -r word rest <<<"$line"
    [[ $rest == /* ]] || rest=${1%/*}/$rest
    case $word in
      source) for file in $rest; do flatten "$file" $(($2 + 1)); done ;;
      source-directory | source-dir)
        # shellcheck disable=SC2231  # the folder may be a pattern too
        for file in $rest/*; do
          [[ ${file##*/} == *[^A-Za-z0-9_-]* ]] || flatten "$file" $(($2 + 1))
        done
        ;;
      *) printf '%s\n' "$line" ;;
    esac
  done <"$1"
}

# Like rename_interface, but a path changes only if it is the kernel's, or the user has a copy for ssi0.
rename_except_in_paths() {
  local old line word new pattern='^([^[:alnum:]_./-]*)([[:alnum:]_./-]+)(.*)'
  old=$(planned interface)
  while IFS= read -r line || [ -n "$line" ]; do
    while [[ $line == *"$old"* && $line =~ $pattern ]]; do
      word=${BASH_REMATCH[2]} line=${BASH_REMATCH[3]}
      printf %s "${BASH_REMATCH[1]}"
      if [[ $word == *"$old"* ]]; then
        new=$(rename_interface <<<"$word")
        [[ $word == */* && ! $word =~ ^/?(proc/|sys/|net[./]|conf/) && ! -e $new ]] || word=$new
      fi
      printf %s "$word"
    done
    printf '%s\n' "$line"
  done
}

write_interfaces() {
  # The file may hold passwords.
  (umask 077 && flatten /etc/network/interfaces 0 | rename_except_in_paths >"$RUN/interfaces")
}

# automatic FILE NAME...: those of the names, their VLANs and their aliases that FILE starts at boot.
automatic() {
  local file=$1 found name
  shift
  for found in $(ifquery -i "$file" --list; ifquery -i "$file" --list --allow=hotplug); do
    for name; do
      case $found in "$name" | "$name"[.:]*) echo "$found" ;; esac
    done
  done | awk '!seen[$0]++'
}

# The drop-ins of ifup@.service and networking.service read these files.
exclude_from_ifupdown() {
  local name patterns
  # shellcheck disable=SC1091  # a file of the machine
  patterns=$([ ! -f /etc/default/networking ] || . /etc/default/networking; echo "${EXCLUDE_INTERFACES-}")
  mkdir -p "$RUN/members"
  for name in ssi0 $(member_names | sort -u) $(vlans); do
    touch "$RUN/members/$name"
    patterns+=" $name $name.* $name:*"
  done
  echo "EXCLUDE_INTERFACES=\"$patterns\"" >"$RUN/networking.env"
}

# The lease files hold the address to ask for and, for dhclient, the client identifier.
copy_leases() {
  local old file new
  old=$(planned interface)
  for file in /var/lib/dhcp/dhclient{,6}."$old".*leases /var/lib/dhcpcd/"$old".*lease{,6}; do
    new=$(rename_interface <<<"$file")
    [[ -f $file && ! -e $new ]] || continue
    case $file in
      *.leases) rename_interface <"$file" >"$new" ;;
      *) cp -p "$file" "$new" ;;
    esac
  done
}

ifup_ssi0() {
  local names
  # systemd does not run the stop command of a unit that failed to start.
  [ ! -e "$RUN/ifup-failed" ] || ifdown_ssi0
  write_interfaces || return
  mapfile -t names < <(vlans | rename_interface)
  mapfile -t names < <(automatic "$RUN/interfaces" ssi0 "${names[@]}")
  ifup -i "$RUN/interfaces" ssi0 "${names[@]}" && return
  touch "$RUN/ifup-failed"
  error "ifup failed, so ssi0 lacks some of the settings of $(planned interface)"
  return 1
}

# ifdown_all FILE NAME...: stops these interfaces with their VLANs and aliases, the last one first.
ifdown_all() {
  local file=$1 started up name
  shift
  [ -f /run/network/ifstate ] || return 0
  started=$(cut -d = -f 1 /run/network/ifstate | sort -r)
  for up in $started; do
    for name; do
      case $up in "$name" | "$name"[.:]*) ifdown -i "$file" --force "$up" && break ;; esac
    done
  done
  return 0
}

ifdown_ssi0() {
  local names
  mapfile -t names < <(vlans | rename_interface)
  # ifupdown does not record an interface that it has configured only in part.
  if rm "$RUN/ifup-failed" 2>/dev/null && ! grep -qs ^ssi0= /run/network/ifstate; then
    ifdown -i "$RUN/interfaces" --force --ignore-errors ssi0
  fi
  ifdown_all "$RUN/interfaces" ssi0 "${names[@]}"
}

ifup_members() {
  local names
  # At boot, networking.service is still waiting for us and will do this.
  [ -f /run/network/ifstate ] && [ -z "$(systemctl list-jobs --no-legend networking.service)" ] || return 0
  mapfile -t names < <(members && vlans)
  mapfile -t names < <(automatic /etc/network/interfaces "${names[@]}")
  [ "$(planned manager)" != ifupdown ] || names=("$(planned interface)" "${names[@]}")
  # In a scope of their own, the DHCP clients outlive the unit that runs this script.
  [ ${#names[@]} = 0 ] || systemd-run --quiet --scope ifup "${names[@]}"
}
