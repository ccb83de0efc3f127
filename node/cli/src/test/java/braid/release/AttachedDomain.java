package braid.release;

import braid.port.text.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;

/// A libvirt domain with attached interfaces, on a [ScriptedHost] with a real libvirtd.
final class AttachedDomain {
  /// Starts libvirtd from the packages that `./dev setup` has unpacked, and then the node.
  static final String HOST =
      "CHECKOUT="
          + ShellWord.of(Path.of("..").toAbsolutePath().normalize().toString())
          + "\n"
          + """
          packages=${BRAID_CACHE:-$HOME/.cache/braid}/libvirt/root
          mkdir /run/etc /run/work
          mount -t overlay overlay -o "lowerdir=$packages/usr:/usr" /usr
          mount -t overlay overlay -o "lowerdir=$packages/etc:/etc,upperdir=/run/etc,workdir=/run/work" /etc
          (
            cd /var
            mount -t tmpfs tmpfs /var
            # The jars, the JDK and the checkout may be there.
            for kept in "$HOME" "${program[0]%/bin/java}" "$CHECKOUT"; do
              [[ $kept = /var/?* ]] || continue
              mkdir -p "$kept"
              mount --no-canonicalize --rbind "${kept#/var/}" "$kept"
            done
          )
          mkdir -p /var/lib
          ln -s /run /var/run
          getent group kvm || echo kvm:x:64054: >>/etc/group
          getent group libvirt-qemu || echo libvirt-qemu:x:64055: >>/etc/group
          getent passwd libvirt-qemu || echo libvirt-qemu:x:64055:64055::/:/bin/false >>/etc/passwd
          printf '%s\\n' 'security_driver = "none"' 'cgroup_controllers = []' >/etc/libvirt/qemu.conf
          echo 'auth_unix_rw = "none"' >/etc/libvirt/libvirtd.conf
          # With a /dev/kvm that only root may open, libvirt probes QEMU many times in each command.
          install -m 0 /dev/null /run/no-kvm
          [ ! -e /dev/kvm ] || mount --bind /run/no-kvm /dev/kvm
          export PATH=/usr/sbin:/usr/bin
          libvirtd &
          until [ -e /run/libvirt/libvirt-sock ]; do kill -0 $!; sleep 0.1; done
          definition() { virsh dumpxml --inactive web1; }
          """
          + StoredFiles.BRIDGED_HOST;

  private static final String DOMAIN =
      """
      <domain type='qemu'>
        <name>web1</name>
        <memory unit='MiB'>128</memory>
        <os><type arch='x86_64' machine='q35'>hvm</type></os>
        <features><acpi/></features>
        <devices>
          <interface type='bridge'>
            <mac address='52:54:00:00:00:01'/><source bridge='vmbr0'/><model type='virtio'/>
            <driver queues='2'/><mtu size='1400'/>
          </interface>
          <interface type='bridge'>
            <mac address='52:54:00:00:00:02'/><source bridge='vmbr0'/><model type='virtio'/>
          </interface>
        </devices>
      </domain>
      """;

  private AttachedDomain() {}

  /// Writes the definition before and after `braid attach`, the copy that the command keeps, and
  /// the node's saved changes and status. A domain with a single interface is attached differently.
  static void record(Path folder, int interfaces) throws Exception {
    Files.writeString(
        Files.createDirectories(folder).resolve("node.yaml"),
        """
        node: alpha
        nics: {lan: {packet: eth1}}
        bonds: {all: {members: ["*"]}}
        control: /run/node.sock
        state: state.json
        """);
    String second = "<interface type='bridge'>\\s*<mac address='52:54:00:00:00:02'/>.*\\s*.*";
    Files.writeString(
        folder.resolve("before.xml"), interfaces == 2 ? DOMAIN : DOMAIN.replaceFirst(second, ""));
    ScriptedHost.run(
        folder,
        HOST
            + """
            virsh define before.xml
            definition >before.xml
            braid attach web1 --force --mac 52:54:00:00:00:01 --allow 02:00:00:00:00:09
            if grep -q 52:54:00:00:00:02 before.xml; then
              braid attach web1 --force --mac 52:54:00:00:00:02 --ssi
            fi
            definition >attached.xml
            cp -r /var/lib/braid-attach .
            braid status -o json >status.json
            """);
  }
}
