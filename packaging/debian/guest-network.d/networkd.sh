# Derives the settings of ssi0 from those of systemd-networkd and netplan. Sourced by guest-network.
# shellcheck shell=bash

write_networkd_files() {
  local unconfigured name value
  unconfigured=$'[Link]\nActivationPolicy=manual\nRequiredForOnline=no\n'
  unconfigured+=$'[Network]\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n'
  printf '[Match]\nDriver=virtio_net\nPermanentMACAddress=%s\n%s' \
    "$(member_macs)" "$unconfigured" >"$OURS-members.network" || return
  # The service gives this alternative name to a NIC that joins later.
  printf '[Match]\nName=braid.member.* braid-netplan\n%s' "$unconfigured" >"$OURS-new-members.network" || return
  # Without this, udev would give ssi0 a MAC address or a name of its own choice.
  printf '[Match]\nOriginalName=ssi0 braid-netplan\n[Link]\nMACAddressPolicy=none\n' >"$OURS-ssi0.link" || return
  # networkd derives the IAID, a part of the DHCP client identifier, from this property.
  planned persistent-name | while read -r name value; do
    echo "SUBSYSTEM==\"net\", KERNEL==\"$name\", ENV{ID_NET_NAME_ONBOARD}=\"$value\""
  done >"$RULES" || return
  # The node undoes a renaming of ssi0, but by then ifupdown's routes and DHCP client are gone.
  echo 'SUBSYSTEM=="net", ACTION=="move", KERNEL=="ssi0", ENV{DEVPATH_OLD}=="?*",' \
    'RUN+="/bin/systemctl --no-block try-restart braid-guest-ifup"' >>"$RULES"
}

# networkd_files PATTERN: in the order in which networkd reads them, without the overridden ones.
networkd_files() {
  local file
  local -A found=()
  # shellcheck disable=SC2231  # a pattern
  for file in {/usr/lib,/usr/local/lib,/run,/etc}/systemd/network/$1; do found[${file##*/}]=$file; done
  [ ${#found[@]} != 0 ] || return 0
  printf '%s\n' "${!found[@]}" | sort | while read -r file; do echo "${found[$file]}"; done
}

# any_matches PATTERNS VALUES: a condition of a [Match] section, which a leading "!" inverts.
any_matches() {
  local - pattern value
  set -f
  for pattern in ${1#!}; do
    for value in $2; do
      # shellcheck disable=SC2053  # a pattern
      [[ $value != $pattern ]] || { [[ $1 != !* ]]; return; }
    done
  done
  [[ $1 == !* ]]
}

# file_matches FILE PERMANENT_MAC MAC NAMES: whether the [Match] section applies to such a virtio NIC.
# A condition that is not evaluated here holds only for the file that networkd itself had chosen.
file_matches() {
  local files file section key value
  local -A match=()
  mapfile -t files < <(networkd_files "${1##*/}.d/*.conf")
  for file in "$1" "${files[@]}"; do
    [ -f "$file" ] || continue
    section=
    while IFS=$'= \t\r' read -r key value || [ -n "$key" ]; do
      [[ $key != \[* ]] || section=$key
      [[ $section == '[Match]' && $key =~ ^[A-Za-z]+$ ]] || continue
      if [ -n "$value" ]; then match[$key]+="$value "; else unset "match[$key]"; fi
    done <"$file"
  done
  for key in "${!match[@]}"; do
    value=${match[$key]}
    [[ $key != *MACAddress ]] || { value=${value,,} && value=${value//[:.-]/}; }
    case $key in
      PermanentMACAddress) any_matches "$value" "${2//:/}" ;;
      MACAddress) any_matches "$value" "${3//:/}" ;;
      Name | OriginalName) any_matches "$value" "$4" ;;
      Driver) any_matches "$value" virtio_net ;;
      Type) any_matches "$value" ether ;;
      Kind) any_matches "$value" '' ;;
      *) [ "$1" = "$(planned network-file)" ] ;;
    esac || return
  done
  [ ${#match[@]} != 0 ]
}

# The file that networkd would now apply to the old interface, which may not exist for it to ask about.
network_file() {
  local old permanent mac names files file
  old=$(planned interface)
  permanent=$(planned member | awk -v old="$old" '$1 == old { print $2 }')
  read -r _ mac _ names < <(grep -s "^$permanent " "$RUN/nics" || echo "- $permanent - $old")
  mapfile -t files < <(networkd_files '*.network')
  for file in "${files[@]}"; do
    [[ $file != "$OURS"-* ]] || continue
    # With set-name, netplan's .link file matches the NIC, and its .network file only the new name.
    if file_matches "$file" "$permanent" "$mac" "$names" ||
      { [[ $file == */10-netplan-* ]] && file_matches "${file%.*}.link" "$permanent" "$mac" "$names"; }; then
      echo "$file"
      return
    fi
  done
  file=$(planned network-file)
  [ -f "$file" ] && echo "$file"
}

# link_network_file FILE: ssi0 gets it under another name, with a drop-in that changes what it matches.
link_network_file() {
  local file keep=$'[Network]\nIgnoreCarrierLoss=yes'
  mkdir -p "$OURS-ssi0.network.d" && find "$OURS-ssi0.network.d" ! -type d ! -name zz-braid.conf -delete || return
  networkd_files "${1##*/}.d/*.conf" | xargs -r -d '\n' ln -sf -t "$OURS-ssi0.network.d"
  printf '%s\n' '[Match]' {Name,MACAddress,PermanentMACAddress,Path,Driver,Type,Kind,Property}= \
    Name=ssi0 "$keep" >"$OURS-ssi0.network.d/zz-braid.conf" && ln -sf "$1" "$OURS-ssi0.network" || return
  planned vlan | while read -r _ file; do
    [ -n "$file" ] || continue
    mkdir -p "$NETWORKD/${file##*/}.d" && echo "$keep" >"$NETWORKD/${file##*/}.d/zz-braid.conf"
  done
}

reload_networkd() {
  udevadm control --reload
  if systemctl --quiet is-active systemd-networkd; then
    # networkctl needs D-Bus, which not every machine has.
    networkctl reload || systemctl --no-block restart systemd-networkd
  fi
}

folder_times() { stat -c %y {/run,/etc}/systemd/network 2>/dev/null; }

# Runs when networkd's folders change. systemd reports no change meanwhile, so this repeats until they rest.
follow_network_file() {
  local seen='' file relinked=''
  while [ -e "$RUN/switched" ] && [ "$seen" != "$(folder_times)" ]; do
    seen=$(folder_times)
    sleep 1
    file=$(network_file) || continue
    [ "$seen" = "$(folder_times)" ] || continue
    if [ "$file" != "$(readlink "$OURS-ssi0.network")" ]; then
      echo "ssi0 gets its settings from $file"
      link_network_file "$file" && relinked=yes
      # 'netplan apply' may have reloaded networkd already. Other files wait for the user's reload.
      [[ $file != */10-netplan-* ]] || { reload_networkd; relinked=; }
    elif [ -n "$relinked" ]; then
      # If that reload came before the new link, it has left ssi0 without a file.
      grep -qsxF "NETWORK_FILE=$OURS-ssi0.network" /run/systemd/netif/links/* || reload_networkd
    fi
  done
}

# systemd-run waits for the path unit in spite of --no-block. With its default dependencies that unit would
# wait for sysinit.target, and so for cloud-init, which waits for the network and therefore for this script.
watch_network_files() {
  systemctl --quiet is-active "$FOLLOW.path" ||
    systemd-run --quiet --no-block --collect --unit="$FOLLOW" --description="Braid: networkd's file for ssi0" \
      --{path-,}property={DefaultDependencies=no,{Conflicts,Before}=shutdown.target} \
      --path-property=PathChanged={/run,/etc}/systemd/network --property=StartLimitIntervalSec=0 "$0" follow
}

# 'netplan apply' gives the name in set-name to the interface with the NIC's MAC address, unless there
# are several. The second one is a bridge that stays down, because cloud-init ignores bridges.
prevent_renaming() {
  [[ $(readlink "$OURS-ssi0.network") == */10-netplan-* && ! -e /sys/class/net/braid-netplan ]] || return 0
  ip link add braid-netplan address "$(</sys/class/net/ssi0/address)" type bridge
}

# wait_online_commands UNIT: its commands with ssi0 in place of the members; fails if they name none.
wait_online_commands() {
  systemctl show -P ExecStart "$1" | sed -E 's/.*argv\[\]=//; s/ ; .*//; s/ (--interface[= ]|-i ?)/ -i /g' |
    awk -v members=" $(member_names | xargs) " '
      {
        line = "ExecStart=" $1; named = 0
        for (i = 2; i <= NF; i++) {
          name = $(i + 1); sub(/:.*/, "", name)
          if ($i != "-i" || !index(members, " " name " ")) { line = line " " $i; continue }
          i++; changed = 1
          if (!named++) line = line " -i ssi0" substr($i, length(name) + 1)
        }
        print line
      }
      END { exit !changed }'
}

wait_online_for_ssi0() {
  local unit commands changed=''
  for unit in $WAIT_ONLINE.service $(systemctl list-units --all --plain --no-legend "$WAIT_ONLINE@*" | cut -d ' ' -f 1); do
    commands=$(wait_online_commands "$unit") || continue
    mkdir -p "/run/systemd/system/$unit.d"
    printf '%s\n' '[Service]' ExecStart= "$commands" >"/run/systemd/system/$unit.d/zz-braid.conf"
    changed=yes
  done
  [ -z "$changed" ] || systemctl daemon-reload
}

wait_online_for_members() {
  local dropins=("/run/systemd/system/$WAIT_ONLINE"*.d/zz-braid.conf)
  [ ${#dropins[@]} != 0 ] || return 0
  rm "${dropins[@]}" && rmdir --ignore-fail-on-non-empty "${dropins[@]%/*}"
  systemctl daemon-reload
}
