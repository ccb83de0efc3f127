# A new user's first commands, in minimal Debian systems that lack this machine's tools. Sourced, not run.
# shellcheck shell=bash

# shellcheck disable=SC2153  # ROOT comes from dev
BARE=$ROOT/target/bare

need_clone() {
  [ -e "$ROOT/.git" ] || die "this part clones the checkout, which has no .git" "run it in a clone"
}

# copy_download_settings FOLDER: a system there downloads with this machine's settings, and starts with its
# Maven repository. Maven takes the home from the password file, whatever HOME says.
copy_download_settings() {
  local file
  for file in /etc/{hosts,resolv.conf} /usr/local/share/ca-certificates; do
    [ ! -e "$file" ] || cp -rL --remove-destination --parents "$file" "$1"
  done
  mkdir -p "$1"/{etc/apt/apt.conf.d,root/.m2}
  apt-config dump Acquire >"$1/etc/apt/apt.conf.d/90machine"
  [ ! -d ~root/.m2 ] || cp -a ~root/.m2/. "$1/root/.m2"
}

# new_bare_root RELEASE: a copy of that Debian with a clone of the current commit in /braid.
new_bare_root() {
  local root=$BARE/$1
  need_clone
  rm -rf "$root"
  mkdir -p "$BARE"
  cp -a "$DEBIANS/$1" "$root"
  git clone --quiet --no-hardlinks "$ROOT" "$root/braid"
  copy_download_settings "$root"
}

# in_bare_root RELEASE SCRIPT [OPTION OF UNSHARE...]: its processes and mounts end with the script.
in_bare_root() {
  # shellcheck disable=SC2016  # for the inner shell
  unshare --mount --pid --kill-child "${@:3}" sh -ec '
    mount --bind "$0" "$0"
    cd "$0"
    mount -t proc proc proc
    mount -t sysfs sysfs sys
    mount -t tmpfs run run
    mount --rbind /dev dev
    pivot_root . mnt
    umount --lazy /mnt
    cd /braid
    exec env -i HOME=/root PATH=/usr/sbin:/usr/bin BRAID_DEBIAN_MIRROR="$2" bash -ec "$1"' \
    "$BARE/$1" "$2" "$DEBIAN_MIRROR"
}

# First as in a default Docker container, then with io_uring and the slow tier.
verify_as_ordinary_user() {
  new_bare_root trixie
  with_cache_lock private_maven
  cp -a "$PRIVATE_MAVEN" "$BARE/trixie/opt/maven"
  # shellcheck disable=SC2016  # for the inner shell
  in_bare_root trixie '
    apt-get update -q
    apt-get install -q -y --no-install-recommends openjdk-25-jdk-headless maven
    apt-get purge -q -y iproute2
    useradd --create-home user
    mv /root/.m2 /home/user/
    chown -R user /home/user /braid

    runuser -u user -- mvn -B -ntp verify | grep "Braid needs Maven 3.10"
    PATH=/opt/maven/bin:$PATH
    time runuser -u user -- dev.d/without-io-uring mvn -B -ntp verify
    grep -q "needs io_uring" kernel-shim/target/surefire-reports/TEST-*.IoUringTest.xml
    # The device and the driver have run on the fallback.
    if grep -l "needs io_uring" {host-backend,guest-frontend}/target/surefire-reports/*.xml; then exit 1; fi

    runuser -u user -- mvn -B -ntp -Pbuilt,extended -Dbraid.requireIoUring test'
  rm -rf "$BARE"
}

# The commands are taken from the pages. That Debian has no JDK, so ./dev takes Debian 13's, and no locale is set.
first_commands_on_bare_debian() {
  local release commands
  commands=$(grep -E '^\./dev (demo|test) *(#|$)' "$ROOT/README.md" | awk '!seen[$2]++')
  [ "$(wc -l <<<"$commands")" = 2 ] || die "README.md lacks './dev demo' or './dev test'" "adapt dev.d/bare.sh to the page"
  new_bare_root bookworm
  in_bare_root bookworm "$commands"'
    ./dev package
    /root/.cache/braid/jdk-25/usr/lib/jvm/java-25-openjdk-amd64/bin/javac -cp "target/app/lib/*" -d target/example \
      examples/echo-device/src/main/java/example/EchoDevice.java'
  mv "$BARE"/bookworm/braid/target/{braid_*.deb,example} "$BARE/"
  for release in bookworm trixie; do
    run_kit_recipe_on "$release"
    run_package_on "$release" "$BARE"/braid_*.deb
  done
  rm -rf "$BARE"
}

# run_kit_recipe_on RELEASE: the code block of docs/conformance.md that unpacks the package. The example
# device is its back-end, and runs on the unpacked runtime, because there is no other Java.
run_kit_recipe_on() {
  local recipe job=$BARE/$1/srv/café
  recipe=$(awk '/^```/ { if (block ~ /dpkg-deb -x/) { printf "%s", block; exit } block = ""; inside = !inside; next }
    inside { block = block $0 "\n" }' "$ROOT/docs/conformance.md")
  [ -n "$recipe" ] || die "docs/conformance.md has no block with 'dpkg-deb -x'" "adapt dev.d/bare.sh to the page"
  new_bare_root "$1"
  mkdir "$job"
  cp -r "$BARE"/{braid_*.deb,example} "$job/"
  : >"$job/known.txt"
  cat >"$job/my-backend" <<'END'
#!/bin/sh
exec kit/usr/lib/braid/runtime/bin/java --enable-native-access=ALL-UNNAMED -cp 'example:kit/usr/lib/braid/lib/*' example.EchoDevice "$@"
END
  chmod 755 "$job/my-backend"
  in_bare_root "$1" "cd /srv/café
    $recipe
    grep -q '<testcase' kit.xml" --net
}

need_bootable_debian() {
  need_guests
  need_debian_vm
  need_packages "a Debian disk with a boot loader" syslinux syslinux-common mtools fdisk
}

# make_bootable_debian FILE: the Debian virtual machine as one disk, which boots by BIOS and uses DHCP.
make_bootable_debian() (
  disk=$1 work=$1.parts
  mkdir "$work"
  cd "$work" || exit
  cat >syslinux.cfg <<END
DEFAULT debian
LABEL debian
LINUX vmlinuz
INITRD initrd
APPEND root=/dev/vda2 rw fstab=no net.ifnames=0 console=ttyS0 quiet no_timer_check mitigations=off norandmaps
END
  cat >eth0 <<END
auto eth0
iface eth0 inet dhcp
  up until ping -c 1 10.77.0.1; do sleep 1; done
  up touch /written && sync && echo Debian has reached the gateway and written its disk >/dev/console
END
  cp --sparse=always "$DEBIAN_VM/disk.img" root
  printf '%s\n' 'rdump /boot .' 'cd /etc/network/interfaces.d' 'write eth0 eth0' | quiet debugfs -w -f - root
  mv boot/vmlinuz-* vmlinuz
  mformat -C -i loader -t 63 -h 64 -s 32 -H 2048 ::
  mcopy -i loader vmlinuz "$DEBIAN_VM/initrd" syslinux.cfg ::
  syslinux --install loader
  cp /usr/lib/syslinux/mbr/mbr.bin "$disk"
  dd if=loader of="$disk" bs=1M seek=1 conv=sparse status=none
  dd if=root of="$disk" bs=1M seek=64 conv=sparse status=none
  printf '%s\n' '1MiB,63MiB,e,*' '64MiB,,83' | quiet sfdisk --no-reread --no-tell-kernel "$disk"
  rm -r "$work"
)

# Root only prepares a disk, and runs the one command that ./dev shows. The user has no JDK, no cache and
# no package lists, and the checkout is gone when the example runs.
first_commands_without_root() {
  new_bare_root bookworm
  make_bootable_debian "$BARE/bookworm/srv/debian.img"
  cp "$ROOT/test-vms/src/test/resources/released/CableTest.java" "$BARE/bookworm/srv/released.java"
  # shellcheck disable=SC2016  # for the inner shell
  in_bare_root bookworm '
    as_user() { runuser -u user -- env PATH=/usr/bin "$@" </dev/null; }
    useradd --create-home user
    mv /root/.m2 /home/user/
    rm -rf /home/user/.m2/repository/braid
    chown -R user /home/user /braid /srv/debian.img
    # A device of its own, with the mode that udev gives it.
    mount -t tmpfs net /dev/net
    mknod -m 666 /dev/net/tun c 10 200

    as_user ./dev demo 2>&1 | tee /root/refusal
    [ "$(grep -c "^  sudo " /root/refusal)" = 1 ]
    DEBIAN_FRONTEND=noninteractive sh -ec "$(sed -n "s/^  sudo //p" /root/refusal)"
    rm -rf /var/lib/apt/lists/*

    as_user ./dev demo
    as_user ./dev conformance
    as_user test-vms/src/test/sh/vm-on-terminal.sh /srv/debian.img
    as_user ./dev install
    as_user cp -r examples/cable-test test-vms/src/test/sh/cable-example.sh /home/user/
    cd /home/user
    mv /braid /root/
    as_user JAVA_HOME=/home/user/.cache/braid/jdk-25/usr/lib/jvm/java-25-openjdk-amd64 \
      PATH="$(echo /home/user/.cache/braid/apache-maven-*/bin):/usr/bin" \
      ./cable-example.sh cable-test /srv/*.java'
  rm -rf "$BARE"
}

# run_package_on RELEASE PACKAGE: starts a node with the packaged file, in a network namespace.
run_package_on() {
  new_bare_root "$1"
  cp "$2" "$BARE/$1/braid.deb"
  in_bare_root "$1" '
    ip link set lo up
    dpkg -i /braid.deb
    ip link add eth0 up type veth peer name switch
    ip link set switch up
    ip address add 10.77.0.2/24 dev eth0
    ip route add default via 10.77.0.1
    mkdir -p /run/braid/control /var/lib/braid
    braid cluster init
    braid node --config /etc/braid/braid.yaml &
    timeout 120 sh -c "until braid status; do sleep 1; done"' --net
}
