# The process behind Sandbox.java. It waits for the end of its input, which comes when the JVM ends
# in any way, and then removes what that JVM's testbeds have left.
# Arguments: 'user' in a user namespace, or 'plain'; the entry in the environment of their processes;
# the prefix of their namespaces and directories; the parent of those directories.
# shellcheck shell=sh
mode=$1 marker=$2 prefix=$3 parent=$4
trap '' HUP INT TERM PIPE

# 'ip netns' writes to /run. The user's own files there stay visible.
private_run() {
  cd /run && mount -n -t tmpfs -o mode=755 run /run || return
  for kept in user media; do
    [ ! -d $kept ] || { mkdir /run/$kept && mount -n --no-canonicalize --rbind $kept /run/$kept; } || return
  done
}

namespaces() {
  ip netns list | grep -o "^${prefix}[^ ]*"
}

processes() {
  grep -lszxF "$marker" /proc/[0-9]*/environ | cut -d / -f 3
  namespaces | xargs -r -n 1 ip netns pids
}

[ "$mode" = plain ] || (private_run) || exit
echo ready
exec >/dev/null 2>&1
read -r _

# SIGTERM lets QEMU restore the terminal.
for signal in TERM KILL KILL KILL; do
  left=$(processes)
  [ -n "$left" ] || break
  for pid in $left; do
    # User-mode Linux leads a process group, whose other members have no environment.
    kill -s $signal -- "-$pid" || kill -s $signal "$pid"
  done
  sleep 0.5
done
namespaces | xargs -r -n 1 ip netns delete
find -H "$parent" -maxdepth 1 -name "$prefix*" -user "$(id -u)" -exec rm -rf --one-file-system {} +
