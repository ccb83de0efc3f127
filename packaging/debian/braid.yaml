# The node of this host: virtual machines' network interfaces, and the NICs behind them.
#
# This file works as it stands: a virtual machine that uses the socket of vm1 is on the same network
# as this host. What to give QEMU or libvirt: braid guest-config vm1
#
# After a change: braid config check /etc/braid/braid.yaml && systemctl reload braid
# All keys: /usr/share/doc/braid/configuration.md

nics:
  # The interface of the default route, which this host goes on using; a bridge is joined.
  # host-access: this host's guests reach it as they reach any other host of the LAN.
  # 'braid doctor' lists the other interfaces, and faster ways for those that only guests use.
  lan: {packet: auto, host-access: true}

bonds:
  # Every NIC there is: this one, and those of other hosts once they have joined ('braid cluster init').
  all: {members: ["*"]}

guests:
  # Add 'view: on' to tell Braid's front-end in a guest the names of the hosts and their NICs.
  vm1: {socket: /run/braid/vm1.sock, bond: all}

# A libvirt domain with a vhostuser socket under /run/braid becomes a guest while it runs.
auto-guests: {bond: all}

# For Prometheus, at /metrics:
# metrics: 127.0.0.1:9440

# For a browser on this host: guests, bonds, NICs, and what goes where.
# ui: 127.0.0.1:9441
