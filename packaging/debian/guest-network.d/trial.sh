# The trial of 'enable', and 'disable'. Sourced by guest-network.
# shellcheck shell=bash

# network_state INTERFACE...: the addresses, the gateways, and which IPv4 gateways answer ARP.
network_state() {
  local name gateway
  for name; do
    [ -e "/sys/class/net/$name" ] || continue
    # The kernel derives its own IPv6 addresses from the MAC address, unless a DHCP client is faster.
    ip -o address show dev "$name" scope global -temporary -deprecated |
      awk '!/kernel_ra/ { print "the address " $4 }'
    ip -6 route show default dev "$name" | awk '$2 == "via" { print "the gateway " $3 }'
    for gateway in $(ip -4 route show default dev "$name" | awk '$2 == "via" { print $3 }'); do
      echo "the gateway $gateway"
      # A datagram to the discard port makes the kernel resolve the address; ping may be missing.
      { echo >"/dev/udp/$gateway/9"; } 2>/dev/null
      [[ $(ip neighbour show to "$gateway" dev "$name") != *lladdr* ]] || echo "an answer from $gateway"
    done
    ! grep -qsx 1 "/sys/class/net/$name/carrier" || echo "the carrier"
  done | sort -u
}

old_interfaces() { planned interface && vlans; }

# networkd keeps the name of a VLAN, and ifupdown derives it from the interface below.
new_interfaces() {
  echo ssi0
  if [ "$(planned manager)" = ifupdown ]; then vlans | rename_interface; else vlans; fi
}

# save_routes INTERFACE...: routes and rules that were added with 'ip' are in no configuration, so we add
# them again. DHCP clients and routing daemons renew their own. An interface is saved as its position
# among the arguments, which is the same for the old and the new names.
save_routes() {
  local family
  for family in -4 -6; do
    ip $family -oneline route show table all |
      sed -E 's/\\//g; s/ (linkdown|dead|nhid [0-9]+|error -?[0-9]+)\b//g; s/( expires [0-9]+)sec/\1/' |
      awk -v family=$family -v names="$*" '
        BEGIN { for (n = split(names, list); n; n--) position[list[n]] = n }
        / proto / && !/ proto (static|[0-9]+) / { next }
        {
          # networkd removes these routes, and the rules of other programs, when it configures any link.
          ours = /^(unreachable|blackhole|prohibit|throw) /
          for (i = 2; i <= NF; i++) if ($(i - 1) == "dev" && $i in position) { $i = "%" position[$i] "%"; ours = 1 }
          if (ours) print family, "route", $0
        }'
    [ "$(planned manager)" != networkd ] || ip $family rule show 2>/dev/null |
      sed -E "/^(0|3276[67]):| proto static/d; s/ \[[a-z]+\]//g; s/^([0-9]+):\s*/$family rule priority \1 /"
  done >"$RUN/routes"
}

# add_routes INTERFACE...: adds the saved routes and rules, and prints those that the kernel refuses.
add_routes() {
  local family kind words n answer
  [ -f "$RUN/routes" ] || return 0
  while read -r family kind words; do
    for ((n = 1; n <= $#; n++)); do words=${words//"%$n%"/${!n}}; done
    # shellcheck disable=SC2086  # a list of words
    answer=$(ip "$family" "$kind" add $words 2>&1) || [[ $answer == *"File exists"* ]] || echo "the $kind $words"
  done <"$RUN/routes"
}

# restored INTERFACE...: these interfaces have all that is expected. $RUN/missing lists the rest.
restored() {
  local missing
  missing=$(network_state "$@" | comm -13 - "$RUN/expected" && add_routes "$@")
  echo "$missing" >"$RUN/missing"
  [ -z "$missing" ]
}

missing_list() { paste -s -d , "$RUN/missing" | sed 's/,/, /g'; }

# systemd ends this after 120 s. The service is enabled last, so a reboot before that undoes it too.
trial() {
  local names
  rm -f "$RUN"/{skip-restart,missing,trial-missing}
  mapfile -t names < <(old_interfaces)
  network_state "${names[@]}" >"$RUN/expected" && save_routes "${names[@]}" || return
  systemctl start braid-guest || return
  cp "$RUN/expected" "$RUN/missing"
  if ! systemctl start braid-guest-ifup; then
    echo "all its settings from ifup" >"$RUN/missing"
    return 1
  fi
  mapfile -t names < <(new_interfaces)
  until restored "${names[@]}"; do
    [ -e "$RUN/switched" ] || return
    sleep 2
  done
  systemctl --quiet enable braid-guest && sync /etc/systemd/system/multi-user.target.wants || return
  rm -f "$RUN/routes"
  echo "ssi0 has the addresses of $(planned interface), and braid-guest.service is enabled"
}

after_trial() {
  ! systemctl --quiet is-enabled braid-guest || return 0
  [ ! -e "$RUN/missing" ] || error "ssi0 did not get $(missing_list)"
  error "undoing 'braid guest enable'"
  # Waiting for the old addresses overwrites this file, which the command shows to the user.
  cp "$RUN/missing" "$RUN/trial-missing" 2>/dev/null
  undo
}

undo() {
  local names end
  systemctl --quiet disable braid-guest
  if [ -d /run/systemd/system ]; then
    systemctl stop braid-guest
    switch_back
    systemctl reset-failed braid-guest 2>/dev/null
    mapfile -t names < <(old_interfaces)
    end=$((SECONDS + 30))
    while [ -e "$RUN/expected" ] && ! restored "${names[@]}" && [ $SECONDS -lt $end ]; do sleep 1; done
    ! grep -qs . "$RUN/missing" || echo "${names[*]} did not get $(missing_list)" | tee "$RUN/not-restored"
  fi
  # A configuration that the user has edited is kept.
  if [ -f "$CONFIG" ] && [ "$(sha256sum <"$CONFIG" | cut -d ' ' -f 1)" != "$(planned config-sha256)" ]; then
    mv --backup=numbered "$CONFIG" "$CONFIG.old"
  fi
  rm -rf "$CONFIG" "$PLAN" "$RUN"/{expected,missing,nics,routes,ready,skip-restart} /run/braid-guest /var/lib/braid-guest \
    /var/lib/dhcp/dhclient{,6}.ssi0.*leases /var/lib/dhcpcd/ssi0.*lease{,6}
}

# Prints what the old interfaces did not get back.
disable() {
  local names
  [ -e "$PLAN" ] || systemctl --quiet is-enabled braid-guest || return 0
  if [ -d /run/systemd/system ]; then
    systemctl stop braid-guest-trial
    mapfile -t names < <(new_interfaces)
    network_state "${names[@]}" >"$RUN/expected"
    save_routes "${names[@]}"
    rm -f "$RUN/not-restored"
    # In a unit of its own, it goes on when the caller's SSH connection ends. It must not wait for
    # sysinit.target, which may be waiting for the caller.
    systemd-run --quiet --collect --unit=braid-guest-disable --service-type=oneshot \
      --property={DefaultDependencies=no,{Conflicts,Before}=shutdown.target} "$0" undo || return
    [ ! -e "$RUN/not-restored" ] || cat "$RUN/not-restored"
  else
    undo
  fi
}
