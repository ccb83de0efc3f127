# The first process of a Confinement.java, in new mount and PID namespaces. It makes this machine's
# files read-only there, and ends with its input.
# Arguments: 'host', whose /etc, /run and /var/lib are its own already, or 'client'; the folder for
# results; the testbed's directory.
# shellcheck shell=sh
kind=$1 results=$2 testbed=$3 directory=$PWD

# Whether a path still leads to the mount with that number.
visible() {
  (grep -qx "mnt_id:.$1" /proc/self/fdinfo/3 3<"$2") 2>/dev/null
}

# Binds a folder that is open as a descriptor, because its path may lead elsewhere by now.
bind() {
  mkdir -p "$2"
  mount -n --no-canonicalize --bind "/proc/self/fd/$1" "$2"
  mount -n -o "remount,bind,$3" "$2"
}

exec 4<"$testbed"
[ ! -d "$results" ] || exec 5<"$results"

mounts=$(cat /proc/self/mountinfo)
printf '%s\n' "$mounts" | while read -r number _ _ _ path options _; do
  case $options in ro*) continue ;; esac
  case $kind:$path in host:/etc | host:/run | host:/var/lib | *:/proc) continue ;; esac
  # The computer's own /run hides these, which can be many.
  case $path in /run/netns/* | /run/docker/*) continue ;; esac
  case $path in *\\*) path=$(printf %b "$(printf %s "$path" | sed 's/\\/\\0/g')") ;; esac
  if ! problem=$(mount -n -o remount,bind,ro "$path" 2>&1) && visible "$number" "$path"; then
    echo "$problem"
    exit 1
  fi
done

if [ "$kind" = client ]; then
  cd /run || exit
  mount -n -t tmpfs -o mode=755 run /run
  [ ! -d media ] || { mkdir /run/media && mount -n --no-canonicalize --rbind media /run/media; }
fi
mkdir -m 1777 /run/tmp
mkdir -m 700 /run/layers

# Programs expect to write here, and to find this machine's files. A folder stays read-only if the
# kernel has no overlay for it, or if that would hide a mount below it.
for folder in /tmp /var/tmp /dev/shm; do
  ! printf '%s\n' "$mounts" | cut -d " " -f 5 | grep -q "^$folder/" || continue
  layer=/run/layers/$(echo $folder | tr / -)
  mkdir "$layer" "$layer/work" && mkdir -m 1777 "$layer/files"
  mount -n -t overlay -o "lowerdir=$folder,upperdir=$layer/files,workdir=$layer/work" layer $folder || :
done
# No socket can be reached through an overlay.
bind 4 "$testbed" ro
[ ! -e /proc/self/fd/5 ] || bind 5 "$results" rw

# Only the network's settings belong to this computer.
for settings in /proc/sys/net:rw /sys/devices/virtual/net:rw /proc/sys:ro /proc/sysrq-trigger:ro; do
  path=${settings%:*}
  [ -e "$path" ] || continue
  mount -n --rbind "$path" "$path"
  mount -n -o "remount,bind,${settings#*:}" "$path" || [ "${settings#*:}" = rw ]
done
# A disk can be written on a read-only mount.
: >/run/layers/disk
find /dev -xdev -type b -writable -exec mount -n --bind -o ro /run/layers/disk {} \; 2>/dev/null || :

cd "$directory" 2>/dev/null || cd /
echo "confined with $PATH"
# With SIGCHLD ignored the kernel reaps the orphans.
exec env --ignore-signal=CHLD cat >/dev/null 4<&- 5<&-
