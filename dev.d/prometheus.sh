# Prometheus and promtool, which check the alerts and the dashboard. Its package is unpacked
# privately: installed, it would start a service. Sourced, not run.
# shellcheck shell=bash

PROMETHEUS=$CACHE/prometheus

need_prometheus() {
  [ ! -x "$PROMETHEUS/promtool" ] || return 0
  apt_refresh
  say "download and unpack Prometheus under $PROMETHEUS (about 20 MB)"
  rm -rf "$PROMETHEUS"
  mkdir -p "$PROMETHEUS"
  local packages=(prometheus)
  ! has_candidate promtool || packages+=(promtool) # a package of its own since Debian 13
  (cd "$PROMETHEUS" && quiet apt-get download -q "${packages[@]}")
  unpack_debs "$PROMETHEUS/root" "$PROMETHEUS"/*.deb
  # Its pages and services are not wanted.
  mv "$PROMETHEUS/root/usr/bin/prometheus" "$PROMETHEUS/root/usr/bin/promtool" "$PROMETHEUS"
  rm -r "$PROMETHEUS"/*.deb "$PROMETHEUS/root"
}
